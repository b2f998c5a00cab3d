package auth

import (
	"crypto/hmac"
	"time"
)

// FormSignature is how a form that a browser posts says who made it: he has signed its policy document. What the
// policy allows is for others to hold the form to.
type FormSignature struct {
	Policy string // in base64, as it was sent
	// Of Signature Version 4: the fields x-amz-credential, x-amz-date, x-amz-signature.
	Credential, Date, Signature string
	Token                       string // x-amz-security-token, if the credentials are temporary
	// Of version 2: AWSAccessKeyId and signature. Pages made with it are still about.
	AccessKey, OldSignature string
	Now                     time.Time
}

// formLife is how long a form of version 4 is good, whatever its policy says: as long as any signature of that version.
const formLife = 7 * 24 * time.Hour

// AuthenticateForm says who signed a form. A form that nobody signed must not be brought here.
func (v *Verifier) AuthenticateForm(f *FormSignature) (Identity, error) {
	if f.AccessKey != "" {
		return v.oldForm(f)
	}
	sig := signature{malformed: MalformedForm, date: []byte(f.Date)}
	var ok bool
	credential := []string{"ArgumentName", "x-amz-credential", "ArgumentValue", f.Credential}
	if sig.scope, ok = parseCredential([]byte(f.Credential)); !ok {
		return Identity{}, refuseWith(MalformedForm, credential, malformedCredential)
	}
	signedAt, ok := parseDate(sig.date)
	if !ok {
		return Identity{}, refuseWith(MalformedForm, []string{"ArgumentName", "X-Amz-Date", "ArgumentValue", f.Date}, "X-Amz-Date must be formated via ISO8601 Long format")
	}
	if err := v.checkScope(&sig, &Request{}); err != nil {
		return Identity{}, refuseWith(MalformedForm, credential, "%s", err)
	}
	id, cred, err := v.formKey(string(sig.scope.accessKey), f)
	if err != nil {
		return Identity{}, err
	}
	key := newSigningKey(id.AccessKey, cred.Secret, string(sig.scope.date), string(sig.scope.region), string(sig.scope.service))
	want := key.sign([]byte(hmacRoom + f.Policy))
	if !hmac.Equal(want[:], []byte(f.Signature)) {
		return Identity{}, f.mismatch(id.AccessKey, f.Signature)
	}
	now := f.Now.Unix()
	if signedAt-now > int64(v.config.SkewMax.Seconds()) {
		return Identity{}, refuse(EarlyPresign, "the form is not valid yet: it was signed for %s", f.Date)
	}
	if now-signedAt > int64(formLife.Seconds()) {
		return Identity{}, refuse(ExpiredPresign, "the form has expired: it was signed at %s", f.Date)
	}
	return id, nil
}

// formKey finds the key that a form is signed with, and whose it is.
func (v *Verifier) formKey(accessKey string, f *FormSignature) (Identity, Credential, error) {
	var token []byte
	if f.Token != "" {
		token = []byte(f.Token)
	}
	cred, session, err := v.credential(accessKey, token, nil, f.Now)
	if err != nil {
		return Identity{}, cred, err
	}
	id := Identity{Kind: Form, AccessKey: accessKey, Root: cred.Root, User: cred.User}
	if session != nil {
		id.Session = &session.shown
	}
	return id, cred, nil
}

// oldForm verifies a signature of version 2: HMAC-SHA1 of the policy.
func (v *Verifier) oldForm(f *FormSignature) (Identity, error) {
	if v.config.NoVersion2Forms {
		return Identity{}, oldSignature()
	}
	id, cred, err := v.formKey(f.AccessKey, f)
	if err != nil {
		return Identity{}, err
	}
	id.Version2 = true
	if !signedV2(cred.Secret, f.Policy, f.OldSignature) {
		return Identity{}, f.mismatch(id.AccessKey, f.OldSignature)
	}
	return id, nil
}

func (f *FormSignature) mismatch(accessKey, signature string) error {
	return refuseWith(SignatureMismatch, []string{"AWSAccessKeyId", accessKey, "StringToSign", f.Policy, "SignatureProvided", signature},
		"the signature of the policy computed here does not match the one sent")
}
