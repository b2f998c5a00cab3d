package s3

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"crypto/subtle"
	"io"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/proxy/iam"
)

// Temporary credentials, in the dialect of AWS STS, which is spoken at the root of the same port.

const (
	sessionLife    = time.Hour // unless the request says another
	sessionLifeMin = 15 * time.Minute
	sessionLifeMax = 12 * time.Hour
	sessionNameMax = 64

	sessionNameDefault = "session"

	namespaceSTS = "https://sts.amazonaws.com/doc/2011-06-15/"
)

// formMax bounds a request to STS or IAM. It has room for as long a policy as S3 takes, with every byte percent-encoded.
const formMax = 3*policyBodyMax + 16<<10

// readForm reads the body of a request to STS. It must be there before the signature is verified: clients of STS
// sign its hash and do not send it.
func (r *request) readForm() error {
	body, err := io.ReadAll(io.LimitReader(httpserver.RequestBody(r.ctx), formMax+1))
	if err != nil {
		return err
	}
	if len(body) > formMax {
		r.form = []byte{} // the error gets the document that clients of STS and IAM can read
		return failWith(codeEntityTooLarge, "The request has more than 256 KiB. Remove the indentation from its policy document.")
	}
	if !bytes.Contains(body, []byte("Action=")) && !r.args.Has("Action") {
		return r.h.router.notAllowed(r.op.method, r.op.on, "") // it is not for STS
	}
	r.form = body
	if form, _ := r.parseForm(); iam.Claims(form) { // tokenService refuses a malformed form
		iam.Announce(r.ctx, form)
	}
	return nil
}

// formInQuery reports whether the query has the parameters of a request to STS. MinIO's Python client and
// Rust's object_store put them there.
func (r *request) formInQuery() bool { return r.form != nil && r.args.Has("Action") }

// parseForm returns the parameters of a request to STS. Some clients send each of them in both places.
func (r *request) parseForm() (url.Values, error) {
	form, err := url.ParseQuery(string(r.form))
	if err != nil || !r.formInQuery() {
		return form, err
	}
	query, err := url.ParseQuery(string(r.query))
	for name, values := range query {
		if !slices.Equal(form[name], values) {
			form[name] = append(form[name], values...)
		}
	}
	return form, err
}

// tokenService answers POST /: AssumeRole, GetSessionToken, GetCallerIdentity, the actions of federation.go, and IAM.
func (r *request) tokenService() error {
	form, err := r.parseForm()
	action := form.Get("Action")
	federated := action == assumeWithToken || action == assumeWithPassword
	if r.identity.User == nil && !federated {
		return fail(codeAccessDenied)
	}
	if sum := sha256.Sum256(r.form); r.payload.Mode == auth.PayloadHashed && subtle.ConstantTimeCompare(sum[:], r.payload.SHA256[:]) != 1 {
		return fail(codeContentSHA256Mismatch)
	}
	if err != nil {
		return failWith(codeInvalidRequest, "The request body is not a valid form.")
	}
	if iam.Claims(form) {
		r.h.config.IAM(iam.Call{HTTP: r.ctx, Form: form, Identity: r.identity, Caller: r.caller})
		return nil
	}
	r.auditAction(action)
	if federated {
		return r.assumeFederated(action, form)
	}
	switch action {
	case "AssumeRole":
		return r.assumeRole(form)
	case "GetSessionToken":
		return r.newSession(action, sessionNameDefault, "", form)
	case "GetCallerIdentity":
		u := r.identity.User
		b := r.openResult(action)
		b = appendElement(b, "Arn", r.callerARN())
		b = appendElement(b, "UserId", u.ID)
		b = appendElement(b, "Account", access.Account)
		r.sendResult(b, action)
		return nil
	default:
		return failWith(codeInvalidRequest, "Could not find operation "+strconv.QuoteToASCII(action)+": the supported operations are AssumeRole, AssumeRoleWithWebIdentity, AssumeRoleWithLDAPIdentity, GetSessionToken and GetCallerIdentity.")
	}
}

// callerARN names who asks: a user, or a session of one.
func (r *request) callerARN() string {
	if s := r.identity.Session; s != nil {
		return sessionARN(r.identity.User, s.Name)
	}
	return r.identity.User.ARN()
}

func sessionARN(u *access.User, name string) string {
	return "arn:aws:sts::" + access.Account + ":assumed-role/" + u.Name + "/" + name
}

// assumeRole gives credentials that may do what the asker may, and no more than a policy that comes along. There are no
// other roles: RoleArn is taken and says nothing.
func (r *request) assumeRole(form url.Values) error {
	name := cmp.Or(form.Get("RoleSessionName"), sessionNameDefault) // MinIO's SDKs send none
	if len(name) < 2 || len(name) > sessionNameMax {
		return failArgument("RoleSessionName must have 2 to 64 characters", "RoleSessionName", name)
	}
	document, err := r.sessionPolicy(form)
	if err != nil {
		return err
	}
	return r.newSession("AssumeRole", name, document, form)
}

func (r *request) newSession(action, name, document string, form url.Values) error {
	if r.identity.Session != nil {
		return failWith(codeAccessDenied, "Temporary credentials can only be requested with a user's access key.")
	}
	if err := checkSessionForm(form); err != nil {
		return err
	}
	if err := r.caller.NotDenied("sts:"+action, gate.Resource{}); err != nil {
		return err
	}
	life, err := sessionLifeOf(form)
	if err != nil {
		return err
	}
	expiry := r.now().Add(life).Truncate(time.Second)
	parent := r.identity.AccessKey
	made, err := r.h.config.Sessions(auth.SessionRequest{Parent: parent, ParentFingerprint: r.identity.User.KeyFingerprint(parent),
		Name: name, Policy: document, Expiry: expiry})
	if err != nil {
		return err
	}
	if len(made.Token) > sessionTokenMax {
		return tokenTooLarge()
	}
	b := r.openResult(action)
	if action == "AssumeRole" {
		b = appendAssumedUser(b, r.identity.User, name)
	}
	r.sendResult(appendCredentials(b, made, expiry), action)
	return nil
}

func sessionLifeOf(form url.Values) (time.Duration, error) {
	text := form.Get("DurationSeconds")
	if text == "" {
		return sessionLife, nil
	}
	n, err := strconv.ParseUint(text, 10, 31)
	life := time.Duration(n) * time.Second
	if err != nil || life < sessionLifeMin || life > sessionLifeMax {
		return 0, failArgument("DurationSeconds must be 900 to 43200", "DurationSeconds", text)
	}
	return life, nil
}

func tokenTooLarge() error {
	return failWith(codeInvalidRequest, "The session policies are too large for a token: the limit is about 4 KiB.")
}

func appendAssumedUser(b []byte, u *access.User, session string) []byte {
	b = appendOpen(b, "AssumedRoleUser")
	b = appendElement(b, "Arn", sessionARN(u, session))
	b = appendElement(b, "AssumedRoleId", u.ID+":"+session)
	return appendClose(b, "AssumedRoleUser")
}

func appendCredentials(b []byte, made auth.SessionCredential, expiry time.Time) []byte {
	b = appendOpen(b, "Credentials")
	b = appendElement(b, "AccessKeyId", made.AccessKey)
	b = appendElement(b, "SecretAccessKey", made.Secret)
	b = appendElement(b, "SessionToken", made.Token)
	b = appendElement(b, "Expiration", expiry.UTC().Format(time.RFC3339))
	return appendClose(b, "Credentials")
}

func (r *request) openResult(action string) []byte {
	b := append([]byte(xmlHeader), "<"+action+`Response xmlns="`+namespaceSTS+`">`...)
	return appendOpen(b, action+"Result")
}

func (r *request) sendResult(b []byte, action string) {
	b = appendClose(b, action+"Result")
	b = appendOpen(b, "ResponseMetadata")
	b = appendElement(b, "RequestId", string(httpserver.RequestID(r.ctx)))
	b = appendClose(b, "ResponseMetadata")
	r.sendXML(appendClose(b, action+"Response"))
}
