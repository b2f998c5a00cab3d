package s3

import (
	"errors"
	"io"
	"net/url"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/postform"
	"github.com/valyala/fasthttp"
)

// postObject stores the file of a form that a browser posts. Who made the form has signed a policy document in it,
// which says what may be filled in; a form without one is anonymous.
//
// Once the form is found good, its fields take the place of the request's headers, and it goes the way of a PUT: so a
// form can say of an object whatever a PUT can.
func (r *request) postObject() error {
	if r.address.bucket == "WriteGetObjectResponse" {
		return failWith(codeNotImplemented, "Object Lambda is not implemented.")
	}
	if err := r.checkUnderstood(); err != nil {
		return err
	}
	f, err := postform.Read(r.header(headerContentType), httpserver.RequestBody(r.ctx))
	if err != nil {
		return formFailure(err)
	}
	r.h.AuditForm(r.ctx, f)
	if r.identity, err = r.formIdentity(f); err != nil {
		return err
	}
	if r.bucket, err = r.lookup(r.address.bucket); err != nil {
		return err
	}
	r.address.key = f.Key()
	if err := r.formAllowed(f); err != nil {
		return err
	}
	if r.address.key == "" {
		return missingField("key")
	}
	if err := checkKey(r.address.key); err != nil {
		return err
	}
	r.address.key = r.h.storedKey(r.address)
	if err := r.fieldsAsHeaders(f); err != nil {
		return err
	}
	if err := r.judge(); err != nil {
		return err
	}
	if err := r.putObject(); err != nil {
		return err
	}
	r.answerForm(f)
	return nil
}

// formFailure says what is wrong with a form in the words of AWS.
func formFailure(err error) error {
	fault, ok := errors.AsType[postform.Fault](err)
	if !ok {
		return err
	}
	switch fault {
	case postform.NotForm:
		return &failure{code: codePreconditionFailed, err: err, detail: []ais.Pair{
			{Name: "Condition", Value: "Bucket POST must be of the enclosure-type multipart/form-data"}}}
	case postform.TooLong:
		return &failure{code: codeFieldsTooLong, err: err, detail: []ais.Pair{{Name: "MaxPostPreDataLengthBytes", Value: itoa(postform.FieldsMax)}}}
	case postform.NoFile:
		return failArgument("POST requires exactly one file upload per request.", "file", "0")
	}
	return &failure{code: codeMalformedPost, err: err}
}

func missingField(name string) error {
	return failArgument("Bucket POST must contain a field named '"+name+"'.  If it is specified, please check the order of the fields.", name, "")
}

// formIdentity finds out who made the form; nobody, if it has none of the fields that would say so.
func (r *request) formIdentity(f *postform.Form) (auth.Identity, error) {
	s := auth.FormSignature{Now: r.now()}
	fields := []struct {
		name string
		into *string
	}{{"policy", &s.Policy}, {"x-amz-signature", &s.Signature}, {"x-amz-credential", &s.Credential}, {"x-amz-date", &s.Date}, {"x-amz-algorithm", new(string)}}
	if _, old := f.Field("AWSAccessKeyId"); old {
		fields = append(fields[:1], struct {
			name string
			into *string
		}{"signature", &s.OldSignature})
		s.AccessKey, _ = f.Field("AWSAccessKeyId")
	}
	s.Token, _ = f.Field("x-amz-security-token")
	missing, found := "", false
	for _, field := range fields {
		value, ok := f.Field(field.name)
		if ok {
			*field.into, found = value, true
		} else if missing == "" {
			missing = field.name
		}
	}
	switch {
	case !found && s.AccessKey == "":
		return auth.Identity{}, nil
	case missing != "":
		return auth.Identity{}, missingField(missing)
	}
	if algorithm, ok := f.Field("x-amz-algorithm"); ok && s.AccessKey == "" && algorithm != "AWS4-HMAC-SHA256" {
		return auth.Identity{}, failArgument("Only AWS4-HMAC-SHA256 is supported", "X-Amz-Algorithm", algorithm)
	}
	id, err := r.h.config.Verifier.AuthenticateForm(&s)
	if auth.ReasonOf(err) == auth.ExpiredPresign {
		return id, policyExpired()
	}
	if err != nil {
		return id, authFailure(err)
	}
	return id, nil
}

// formAllowed holds the form to the policy document that was signed with it.
func (r *request) formAllowed(f *postform.Form) error {
	r.upload = formFile{from: f.File, most: ais.PartMax}
	if r.identity.AccessKey == "" {
		return nil
	}
	text, _ := f.Field("policy")
	p, err := parsePostPolicy(text)
	if err != nil {
		return err
	}
	if err := p.check(r.address.bucket, r.address.key, f.Fields, r.now()); err != nil {
		return err
	}
	r.upload.least, r.upload.most = p.least, min(p.most, ais.PartMax)
	return nil
}

// formFile is the file of a form on its way to the store, held to the length that its policy allows.
type formFile struct {
	from        io.Reader // nil: the request is no form
	read        int64
	least, most int64
}

func (f *formFile) Read(p []byte) (int, error) {
	n, err := f.from.Read(p)
	f.read += int64(n)
	switch {
	case f.read > f.most:
		return 0, &failure{code: codeEntityTooLarge, detail: []ais.Pair{{Name: "ProposedSize", Value: itoa(f.read)}, {Name: "MaxSizeAllowed", Value: itoa(f.most)}}}
	case err == io.EOF && f.read < f.least:
		return 0, &failure{code: codeEntityTooSmall, detail: []ais.Pair{{Name: "ProposedSize", Value: itoa(f.read)}, {Name: "MinSizeAllowed", Value: itoa(f.least)}}}
	}
	return n, err
}

// describes reports whether a header, or the field of a form, says something of the object that is stored with it.
func describes(name string) bool {
	switch name {
	case "x-amz-algorithm", "x-amz-credential", "x-amz-date", "x-amz-signature", "x-amz-security-token":
		return false
	case "cache-control", "expires", "content-type", "content-disposition", "content-encoding", "content-language", "content-md5":
		return true
	}
	return strings.HasPrefix(name, "x-amz-") || strings.HasPrefix(name, "x-minio-") || strings.HasPrefix(name, "if-")
}

// fieldsAsHeaders puts the fields of a form in the place of the headers by which a PUT describes its object.
func (r *request) fieldsAsHeaders(f *postform.Form) error {
	h := new(fasthttp.RequestHeader)
	h.SetNoDefaultContentType(true)
	for name, value := range r.fields.All() {
		if !describes(strings.ToLower(string(name))) || string(name) == headerExpectedOwner {
			h.AddBytesKV(name, value)
		}
	}
	r.wipeFields()
	r.fields = h
	for _, field := range f.Fields {
		name, value := strings.ToLower(field.Name), field.Value
		switch name {
		case "acl":
			name = "x-amz-acl"
		case "tagging":
			tags, err := parseTagSet([]byte(value), tagsMax)
			if err != nil {
				return err
			}
			name, value = "x-amz-tagging", encodeTags(*tags)
		}
		if !describes(name) {
			continue
		}
		header := canonical([]byte(name))
		if r.noteExtension(header, []byte(value)) {
			continue
		}
		if !headerText([]byte(name), []byte(value)) {
			return failArgument("Invalid Argument", field.Name, value)
		}
		if _, known := r.h.fields[string(header)]; !known || string(header) == headerCopySource {
			r.noteUnknown(header)
		}
		h.SetCanonical(header, []byte(value))
	}
	return r.checkUnderstood()
}

// encodeTags writes tags as x-amz-tagging has them.
func encodeTags(tags []ais.Pair) string {
	var b []byte
	for i, t := range tags {
		if i > 0 {
			b = append(b, '&')
		}
		b = appendURL(append(appendURL(b, t.Name), '='), t.Value)
	}
	return string(b)
}

// answerForm says to the browser what the form wants to be said: another page, or one of three statuses.
func (r *request) answerForm(f *postform.Form) {
	etag := ""
	for name, value := range r.ctx.Response.Header.All() {
		if string(name) == headerETag {
			etag = string(value)
		}
	}
	path, _ := httpserver.Target(r.ctx)
	location := r.origin() + strings.TrimSuffix(string(path), "/") + "/" + (&url.URL{Path: r.address.key}).EscapedPath()
	r.set(headerLocation, location)
	target, ok := f.Field("success_action_redirect")
	if !ok {
		target, _ = f.Field("redirect")
	}
	if u, err := url.Parse(target); err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Host != "" {
		query := u.RawQuery
		if query != "" {
			query += "&"
		}
		u.RawQuery = query + "bucket=" + url.QueryEscape(r.address.bucket) + "&key=" + url.QueryEscape(r.address.key) + "&etag=" + url.QueryEscape(etag)
		r.set(headerLocation, u.String())
		r.ctx.SetStatusCode(fasthttp.StatusSeeOther)
		return
	}
	switch status, _ := f.Field("success_action_status"); status {
	case "200":
	case "201":
		b := appendOpen([]byte(xmlHeader), "PostResponse")
		b = appendElement(b, "Location", location)
		b = appendElement(b, "Bucket", r.address.bucket)
		b = appendElement(b, "Key", r.address.key)
		b = appendElement(b, "ETag", etag)
		r.sendXML(appendClose(b, "PostResponse"))
		r.ctx.SetStatusCode(fasthttp.StatusCreated)
	default:
		r.noContent()
	}
}
