package auth

import (
	"bytes"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais/internal/syntax"
)

const (
	algorithm = "AWS4-HMAC-SHA256"
	service   = "s3"
	// tokenService is the service that gives temporary credentials, at the root of the same port.
	tokenService = "sts"
	userService  = "iam" // manages users, at the same place
	terminator   = "aws4_request"
	dateLen      = len(dateLayout)
	dateLayout   = "20060102T150405Z"

	signedNamesMax = 128 // names in a list of signed headers, so that no header bomb costs much
)

// scope is a credential taken apart: access key/date/region/service/aws4_request.
type scope struct {
	credential []byte // whole
	accessKey  []byte
	date       []byte
	region     []byte
	service    []byte
	terminator []byte
}

const malformedCredential = `the Credential is mal-formed; expecting "<YOUR-AKID>/YYYYMMDD/REGION/SERVICE/aws4_request".`

// parseCredential cuts from the right, so that an access key may have a '/' in it.
func parseCredential(credential []byte) (c scope, ok bool) {
	c.credential = credential
	rest := credential
	for _, field := range []*[]byte{&c.terminator, &c.service, &c.region, &c.date} {
		i := bytes.LastIndexByte(rest, '/')
		if i < 0 {
			return c, false
		}
		*field, rest = rest[i+1:], rest[:i]
	}
	c.accessKey = rest
	return c, len(rest) > 0
}

// signature is what an Authorization header or a presigned query says.
type signature struct {
	scope         scope
	date          []byte // 20060102T150405Z
	signedHeaders []byte // names separated by ';'
	signature     []byte // hexadecimal
	malformed     Reason // the reason to give where one of these is wrong
	except        string // query parameter that is not signed
	token         []byte // of temporary credentials; nil if there is none
}

// header verifies a SigV4 Authorization header.
func (v *Verifier) header(s *scratch, req *Request) (id Identity, p Payload, err error) {
	sig := signature{malformed: MalformedHeader}
	if err := sig.parseAuthorization(s.authorization); err != nil {
		return id, p, err
	}
	var day [dateLen]byte
	if sig.date = s.amzDate; sig.date == nil {
		if sig.date, err = isoDate(day[:0], s.date); err != nil {
			return id, p, err
		}
	} else if len(sig.date) != dateLen {
		if sig.date, err = isoDate(day[:0], sig.date); err != nil {
			return id, p, err
		}
	}
	signedAt, ok := parseDate(sig.date)
	if !ok {
		return id, p, refuse(MissingSecurityHeader, "x-amz-date is %.40q: want a time like 20060102T150405Z", sig.date)
	}
	if err := v.checkScope(&sig, req); err != nil {
		return id, p, err
	}
	if skew := req.Now.Unix() - signedAt; skew > int64(v.config.SkewMax/time.Second) || -skew > int64(v.config.SkewMax/time.Second) {
		return id, p, refuse(ClockSkew, "the request was signed at %s, but the server's time is %s: the difference is too large",
			sig.date, req.Now.UTC().Format(dateLayout))
	}
	contentSHA := s.contentSHA
	if contentSHA == nil {
		contentSHA, p = undeclared(req)
	} else if p, err = parsePayload(contentSHA); err != nil {
		return id, p, err
	}
	if req.Body == nil && req.ContentLength == 0 && p.Mode == PayloadHashed && p.SHA256 != sha256.Sum256(nil) {
		return id, p, mismatch(contentSHA, EmptySHA256) // an operation without a body would not look
	}
	sig.token = s.securityToken
	key, id, err := v.verify(s, req, &sig, contentSHA)
	if err != nil {
		return id, p, err
	}
	if err := p.frame(s.decodedLength, s.trailer); err != nil {
		return id, p, err
	}
	if p.Chunked() {
		p.chain.key = key
		copy(p.chain.date[:], sig.date)
		copy(p.chain.seed[:], sig.signature)
	}
	id.Kind = Header
	return id, p, nil
}

// undeclared gives what was signed of the body where x-amz-content-sha256 is absent. S3 clients send
// it always; general SigV4 signers, curl 7 among them, do not, and sign the hash of the body instead.
//   - Where the front has the body, its hash is compared.
//   - Else nothing may be in the body: that is what GET, HEAD, DELETE and the like sign.
//   - But curl signs an upload (-T), too, as if nothing were in it. So a PUT is taken for one whose
//     body is not signed. Nobody can make such a request of one that has the header, as that would
//     have to be signed; see doc.go.
func undeclared(req *Request) (contentSHA []byte, p Payload) {
	p = Payload{Mode: PayloadHashed, SHA256: sha256.Sum256(req.Body), DecodedLength: -1}
	contentSHA = hex.AppendEncode(nil, p.SHA256[:])
	if req.Body == nil && string(req.Method) == http.MethodPut {
		p = Payload{DecodedLength: -1}
	}
	return contentSHA, p
}

// parseAuthorization reads "AWS4-HMAC-SHA256 Credential=…, SignedHeaders=…, Signature=…": each field
// once, in any order, spaces around commas free.
func (sig *signature) parseAuthorization(value []byte) error {
	rest := value[len(algorithm):]
	var credential []byte
	fields := 0
	for len(rest) > 0 {
		var field []byte
		if i := bytes.IndexByte(rest, ','); i >= 0 {
			field, rest = rest[:i], rest[i+1:]
		} else {
			field, rest = rest, nil
		}
		field = trimSpace(field)
		name, text, named := bytes.Cut(field, []byte{'='})
		if !named {
			return refuse(MalformedHeader, "the authorization component %.80q is malformed.", field)
		}
		fields++
		var into *[]byte
		switch string(name) {
		case "Credential":
			into = &credential
		case "SignedHeaders":
			into = &sig.signedHeaders
		case "Signature":
			into = &sig.signature
		default:
			continue
		}
		if *into != nil || len(text) == 0 {
			return refuse(MalformedHeader, "the Authorization header must give %s once", name)
		}
		*into = text
	}
	switch {
	case fields != 3:
		return refuse(MalformedHeader, "the authorization header requires three components: Credential, SignedHeaders, and Signature.")
	case credential == nil:
		return refuse(MalformedHeader, "missing Credential.")
	case sig.signedHeaders == nil:
		return refuse(MalformedHeader, "missing SignedHeaders.")
	case sig.signature == nil:
		return refuse(MalformedHeader, "missing Signature.")
	}
	var ok bool
	if sig.scope, ok = parseCredential(credential); !ok {
		return refuse(MalformedHeader, malformedCredential)
	}
	return nil
}

// checkScope holds the credential's scope to the date of the signature and to what this server is.
func (v *Verifier) checkScope(sig *signature, req *Request) error {
	c, where := &sig.scope, "" // the words are those of AWS, by which clients learn the region
	if sig.malformed == MalformedQuery {
		where = "Error parsing the X-Amz-Credential parameter; "
	}
	switch {
	case string(c.terminator) != terminator && bytes.IndexByte(c.accessKey, '/') >= 0:
		return refuse(sig.malformed, "%s%s", where, malformedCredential) // it was cut where it has no joint
	case string(c.terminator) != terminator:
		return refuse(sig.malformed, "%sincorrect terminal %.40q. This endpoint uses %q.", where, c.terminator, terminator)
	case (string(c.service) == tokenService || string(c.service) == userService) && string(req.Method) == http.MethodPost && string(req.RawPath) == "/":
		return v.checkDay(sig) // clients of STS guess at a region
	case string(c.service) != service:
		return refuse(sig.malformed, "%sincorrect service %.40q. This endpoint belongs to %q.", where, c.service, service)
	case len(c.region) == 0 && v.isMinIOAdmin(req):
	case v.listsAllBuckets(req):
	case string(c.region) != v.config.Region && !v.config.AnyRegion && !v.isREST(req):
		// There are clients that begin with a guess, and learn the region from the answer.
		return refuseWith(sig.malformed, []string{"Region", v.config.Region}, "%sthe region \"%.40s\" is wrong; expecting \"%s\"", where, c.region, v.config.Region)
	}
	return v.checkDay(sig)
}

func (v *Verifier) checkDay(sig *signature) error {
	if _, err := time.Parse("20060102", string(sig.scope.date)); err != nil {
		where := ""
		if sig.malformed == MalformedQuery {
			where = "Error parsing the X-Amz-Credential parameter; "
		}
		return refuse(sig.malformed, `%sincorrect date format %.40q. This date in the credential must be in the format "yyyyMMdd".`, where, sig.scope.date)
	}
	if !bytes.Equal(sig.scope.date, sig.date[:8]) {
		return refuse(sig.malformed, "Invalid credential date %.40q. This date is not the same as X-Amz-Date: %q.", sig.scope.date, sig.date[:8])
	}
	return nil
}

// verify looks up the key and compares the signature. payloadHash is the last line of the canonical
// request.
func (v *Verifier) verify(s *scratch, req *Request, sig *signature, payloadHash []byte) (*signingKey, Identity, error) {
	key := v.cache.get(sig.scope.credential)
	cached := key != nil
	accessKey := ""
	if cached {
		accessKey = key.accessKey
	} else {
		accessKey = string(sig.scope.accessKey)
	}
	cred, session, err := v.credential(accessKey, sig.token, key, req.Now)
	if err != nil {
		return nil, Identity{}, err
	}
	if !cached || key.secret != cred.Secret || key.session != session {
		cached = false
		key = newSigningKey(accessKey, cred.Secret, string(sig.scope.date), string(sig.scope.region), string(sig.scope.service))
		key.session = session
	}
	s.query.sort()
	if err := s.markSigned(sig.signedHeaders); err != nil {
		return nil, Identity{}, err
	}
	match, err := s.matches(req, sig, payloadHash, key)
	if err != nil {
		return nil, Identity{}, err
	}
	if !match {
		hint := ""
		if sig.except == "" && s.contentSHA == nil {
			hint = "; x-amz-content-sha256 is missing, so the body was assumed to be empty"
		}
		return nil, Identity{}, refuseWith(SignatureMismatch,
			[]string{"AWSAccessKeyId", accessKey, "StringToSign", string(s.text[len(hmacRoom):]), "SignatureProvided", string(sig.signature)},
			"the signature computed here does not match the one sent: check the secret key and how the request was signed%s", hint)
	}
	if !cached {
		v.cache.put(sig.scope.credential, key)
	}
	id := Identity{AccessKey: key.accessKey, Root: cred.Root, User: cred.User}
	if session != nil {
		id.Session = &session.shown
	}
	return key, id, nil
}

// matches compares the signature with that of the request: in canonical form, then with the path as
// it was sent, then with the query as it was sent, too. The forms name the same bytes.
func (s *scratch) matches(req *Request, sig *signature, payloadHash []byte, key *signingKey) (bool, error) {
	var err error
	if s.path, err = appendCanonicalPath(s.path[:0], req.RawPath); err != nil {
		return false, err
	}
	s.sorted = s.query.appendTo(s.sorted[:0], sig.except)
	match, err := s.compare(req, s.path, s.sorted, sig, payloadHash, key)
	if err == nil && !match && !bytes.Equal(s.path, req.RawPath) {
		match, err = s.compare(req, req.RawPath, s.sorted, sig, payloadHash, key)
	}
	if err == nil && !match && sig.except == "" && !bytes.Equal(s.sorted, req.RawQuery) {
		match, err = s.compare(req, req.RawPath, req.RawQuery, sig, payloadHash, key)
	}
	if err == nil && !match && s.foldSpace() {
		return s.matches(req, sig, payloadHash, key)
	}
	return match, err
}

// foldSpace turns each run of white space in the signed headers into one space, and reports whether any has changed.
// botocore and minio-go sign that form, while the AWS SDK for Go leaves tabs as they are.
func (s *scratch) foldSpace() (changed bool) {
	for i := range s.headers {
		if h := &s.headers[i]; h.signed {
			folded := bytes.Join(bytes.Fields(h.value), []byte{' '})
			h.value, changed = folded, changed || !bytes.Equal(folded, h.value)
		}
	}
	return changed
}

func (s *scratch) compare(req *Request, path, query []byte, sig *signature, payloadHash []byte, key *signingKey) (bool, error) {
	want, err := s.sign(req, path, query, sig, payloadHash, key)
	return err == nil && subtle.ConstantTimeCompare(want[:], sig.signature) == 1, err
}

// sign builds the canonical request and the string to sign, and gives the signature in hexadecimal.
// path and query go in as they are.
func (s *scratch) sign(req *Request, path, query []byte, sig *signature, payloadHash []byte, key *signingKey) ([64]byte, error) {
	b := append(s.text[:0], req.Method...)
	b = append(b, '\n')
	b = append(b, path...)
	b = append(b, '\n')
	b = append(b, query...)
	b = append(b, '\n')
	b, err := s.appendHeaders(b, req, sig.signedHeaders)
	if err != nil {
		return [64]byte{}, err
	}
	b = append(b, '\n')
	b = append(b, sig.signedHeaders...)
	b = append(b, '\n')
	b = append(b, payloadHash...)
	digest := sha256.Sum256(b)

	b = append(b[:0], hmacRoom...)
	b = append(b, algorithm+"\n"...)
	b = append(b, sig.date...)
	b = append(b, '\n')
	b = append(b, key.scope...)
	b = append(b, '\n')
	b = hex.AppendEncode(b, digest[:])
	s.text = b
	return key.sign(b), nil
}

// nextName cuts one name off a list separated by ';'.
func nextName(list []byte) (name, rest []byte) {
	if i := bytes.IndexByte(list, ';'); i >= 0 {
		return list[:i], list[i+1:]
	}
	return list, nil
}

// markSigned marks the header lines that the list names, and refuses the request if host or any
// x-amz- header is not among them: whatever the store acts on must be what the client signed.
func (s *scratch) markSigned(list []byte) error {
	host, names, signed := false, 0, 0
	for name, rest := nextName(list); ; name, rest = nextName(rest) {
		if string(name) == "host" {
			host = true
		}
		for i := range s.headers {
			if h := &s.headers[i]; bytes.Equal(h.name, name) {
				h.signed = true
				signed++
			}
		}
		if names++; names > signedNamesMax || signed > len(s.headers) {
			return refuse(UnsignedHeader, "the list of signed headers has more than %d names, or one of them twice", signedNamesMax)
		}
		if len(rest) == 0 {
			break
		}
	}
	if !host {
		return refuse(UnsignedHeader, "the header host must be signed")
	}
	var unsigned []string
	for i := range s.headers {
		if h := &s.headers[i]; !h.signed && bytes.HasPrefix(h.name, []byte("x-amz-")) {
			unsigned = append(unsigned, string(h.name))
		}
	}
	if unsigned != nil {
		slices.Sort(unsigned)
		return refuseWith(UnsignedHeader, []string{"HeadersNotSigned", strings.Join(unsigned, ", ")}, "There were headers present in the request which were not signed")
	}
	return nil
}

// appendHeaders appends "name:value\n" for every name of the list.
func (s *scratch) appendHeaders(b []byte, req *Request, list []byte) ([]byte, error) {
	for name, rest := nextName(list); ; name, rest = nextName(rest) {
		b = append(b, name...)
		b = append(b, ':')
		found := 0
		if string(name) == "host" && len(req.Host) > 0 {
			b = append(b, req.Host...)
			found++
		} else {
			for i := range s.headers {
				if h := &s.headers[i]; bytes.Equal(h.name, name) {
					if found > 0 {
						b = append(b, ',')
					}
					b = appendHeaderValue(b, h.value)
					found++
				}
			}
		}
		if found == 0 && string(name) == "content-length" && req.ContentLength >= 0 {
			b = strconv.AppendInt(b, req.ContentLength, 10)
			found++
		}
		if found == 0 && string(name) == "expect" { // a proxy such as nginx has answered and removed it
			b = append(b, "100-continue"...)
			found++
		}
		// The HTTP server does not tell an empty Content-Type from none.
		if found == 0 && string(name) != "content-type" {
			return b, refuse(SignatureMismatch, "the signed header %.80q is not in the request", name)
		}
		b = append(b, '\n')
		if len(rest) == 0 {
			return b, nil
		}
	}
}

// parseDate reads 20060102T150405Z as Unix seconds.
func parseDate(b []byte) (int64, bool) {
	if len(b) != dateLen || b[8] != 'T' || b[15] != 'Z' {
		return 0, false
	}
	number := func(from, to int) (n int) {
		for _, c := range b[from:to] {
			if c < '0' || c > '9' {
				return -1
			}
			n = n*10 + int(c-'0')
		}
		return n
	}
	year, month, day := number(0, 4), number(4, 6), number(6, 8)
	hour, minute, second := number(9, 11), number(11, 13), number(13, 15)
	if year < 1970 || month < 1 || month > 12 || day < 1 || day > 31 ||
		hour < 0 || hour > 23 || minute < 0 || minute > 59 || second < 0 || second > 60 {
		return 0, false
	}
	return time.Date(year, time.Month(month), day, hour, minute, second, 0, time.UTC).Unix(), true
}

// isoDate rewrites the Date header, which some clients send instead of x-amz-date.
func isoDate(dst, date []byte) ([]byte, error) {
	if date == nil {
		return nil, refuse(MissingSecurityHeader, "a signed request needs x-amz-date or Date")
	}
	if _, ok := parseDate(date); ok {
		return date, nil
	}
	t, ok := syntax.Date(string(date))
	if !ok {
		return nil, refuse(MissingSecurityHeader, "the date %.60q cannot be read", date)
	}
	return t.UTC().AppendFormat(dst, dateLayout), nil
}
