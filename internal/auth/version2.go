package auth

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha1"
	"encoding/base64"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The parameters of a link that is signed with Signature Version 2.
const (
	queryKeyV2       = "AWSAccessKeyId"
	queryExpiresV2   = "Expires"
	querySignatureV2 = "Signature"
)

// SignedInVersion2 reports whether Signature Version 2 covers a query parameter. It must cover every parameter that
// selects an operation, or the holder of a link could turn it into another request.
func SignedInVersion2(name string) bool {
	switch name {
	case "accelerate", "acl", "analytics", "attributes", "cors", "delete", "encryption", "events", "intelligent-tiering", "inventory",
		"legal-hold", "lifecycle", "location", "logging", "metrics", "notification", "object-lock", "ownershipControls", "partNumber",
		"policy", "policyStatus", "publicAccessBlock", "renameObject", "replication", "requestPayment", "restore", "retention", "select",
		"select-type", "session", "tagging", "torrent", "uploadId", "uploads", "versionId", "versioning", "versions", "website":
		return true
	}
	return strings.HasPrefix(name, "response-")
}

// verifyVersion2 follows "Signing and authenticating REST requests (AWS signature version 2)" in the Amazon S3 API reference.
func (v *Verifier) verifyVersion2(s *scratch, req *Request, kind Kind) (id Identity, p Payload, err error) {
	// REST and STS take their arguments from parts of the request that Version 2 does not sign.
	if !v.config.Version2 || v.isREST(req) || req.Body != nil {
		return id, p, oldSignature()
	}
	query := url.Values{}
	for _, parameter := range s.query.list {
		name, _ := decode(parameter.name)
		value, _ := decode(parameter.value)
		query.Add(string(name), string(value))
	}
	fields, err := s.fieldsV2(query)
	if err != nil {
		return id, p, err
	}
	var accessKey, given, date string
	if kind == Presigned {
		accessKey, given, date = query.Get(queryKeyV2), query.Get(querySignatureV2), query.Get(queryExpiresV2)
		err = checkExpiryV2(date, given, req.Now)
	} else {
		accessKey, given, date, err = v.headerV2(s, req.Now)
	}
	if err != nil {
		return id, p, err
	}
	cred, session, err := v.credential(accessKey, trimSpace([]byte(fields["x-amz-security-token"])), nil, req.Now)
	if err != nil {
		return id, p, err
	}

	text := string(req.Method) + "\n" + fields["content-md5"] + "\n" + fields["content-type"] + "\n" + date + "\n"
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if strings.HasPrefix(name, "x-amz-") {
			text += name + ":" + fields[name] + "\n"
		}
	}
	if !slices.ContainsFunc(v.resourcesV2(req, query), func(resource string) bool { return signedV2(cred.Secret, text+resource, given) }) {
		return id, p, refuseWith(SignatureMismatch, []string{"AWSAccessKeyId", accessKey, "SignatureProvided", given},
			"the signature does not match: check the secret key, and send the Content-Type that was signed")
	}
	id = Identity{Kind: kind, AccessKey: accessKey, Root: cred.Root, User: cred.User, Version2: true}
	if session != nil {
		id.Session = &session.shown
	}
	_, p, err = v.anonymous(s, req) // the body is framed as in an unsigned request
	return id, p, err
}

func signedV2(secret, text, given string) bool {
	m := hmac.New(sha1.New, []byte(secret))
	m.Write([]byte(text))
	return hmac.Equal([]byte(base64.StdEncoding.EncodeToString(m.Sum(nil))), []byte(given))
}

func checkExpiryV2(expires, signature string, now time.Time) error {
	at, err := strconv.ParseInt(expires, 10, 64)
	if err != nil || signature == "" {
		return refuse(AccessDenied, "a Version 2 link needs AWSAccessKeyId, Signature, and Expires in seconds since 1970")
	}
	if now.Unix() > at {
		return refuse(ExpiredPresign, "the link expired at %s", time.Unix(at, 0).UTC().Format(time.RFC3339))
	}
	return nil
}

// headerV2 reads "AWS key:signature" and checks the request's time. date is the Date line of the string to sign.
func (v *Verifier) headerV2(s *scratch, now time.Time) (accessKey, signature, date string, err error) {
	value := strings.TrimSpace(strings.TrimPrefix(string(s.authorization), "AWS"))
	colon := strings.LastIndexByte(value, ':')
	if colon < 1 {
		return "", "", "", refuse(UnknownScheme, "malformed Authorization header: want AWS AccessKeyId:Signature")
	}
	stated := s.amzDate
	if stated == nil {
		stated, date = s.date, string(s.date)
	}
	iso, err := isoDate(nil, stated)
	if err != nil {
		return "", "", "", err
	}
	signedAt, ok := parseDate(iso)
	if !ok {
		return "", "", "", refuse(MissingSecurityHeader, "the request's date is before 1970")
	}
	if now.Sub(time.Unix(signedAt, 0)).Abs() > v.config.SkewMax {
		return "", "", "", refuse(ClockSkew, "the request was signed at %s and the server's time is %s", iso, now.UTC().Format(dateLayout))
	}
	return value[:colon], value[colon+1:], date, nil
}

// fieldsV2 returns the signed headers by lower-case name, including those that were moved into the query.
func (s *scratch) fieldsV2(query url.Values) (map[string]string, error) {
	signed := func(name string) bool {
		return name == "content-md5" || name == "content-type" || strings.HasPrefix(name, "x-amz-")
	}
	fields := map[string]string{}
	for _, h := range s.headers {
		name, value := string(h.name), string(trimSpace(h.value))
		if earlier, ok := fields[name]; ok {
			value = earlier + "," + value
		}
		if signed(name) {
			fields[name] = value
		}
	}
	for name, values := range query {
		value := strings.Join(values, ",")
		// A separator inside a value would let one parameter pass for two in the string to sign.
		if SignedInVersion2(name) && hidesParameter(value) {
			return nil, refuse(MalformedQuery, "the value of %s is ambiguous", name)
		}
		if name = strings.ToLower(name); !signed(name) {
			continue
		}
		if earlier, ok := fields[name]; ok && earlier != value || !isToken([]byte(name)) || strings.Contains(value, "\n") {
			return nil, refuse(SignatureMismatch, "%.80q is malformed or has two values", name)
		}
		fields[name] = value
	}
	return fields, nil
}

func hidesParameter(value string) bool {
	return slices.ContainsFunc(strings.Split(value, "&")[1:], func(rest string) bool {
		name, _, _ := strings.Cut(rest, "=")
		return SignedInVersion2(name)
	})
}

// resourcesV2 returns the spellings of the canonical resource. Clients sign a bucket with or without a final slash.
func (v *Verifier) resourcesV2(req *Request, query url.Values) (resources []string) {
	suffix, separator := "", "?"
	for _, name := range slices.Sorted(maps.Keys(query)) {
		if !SignedInVersion2(name) {
			continue
		}
		for _, value := range query[name] {
			if suffix, separator = suffix+separator+name, "&"; value != "" {
				suffix += "=" + value
			}
		}
	}
	path := string(req.RawPath)
	if bucket := v.hostBucket(req); bucket != "" {
		path = "/" + bucket + path
	}
	paths := []string{path}
	if bucket, key, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/"); bucket != "" && key == "" {
		paths = []string{"/" + bucket, "/" + bucket + "/"}
	}
	first, _, _ := strings.Cut(string(req.RawQuery), "&")
	for _, path := range paths {
		resources = append(resources, path+suffix)
		if first == "list-type=2" || SignedInVersion2(first) && !strings.HasPrefix(first, "response-") {
			resources = append(resources, path+"?"+first+suffix) // botocore counts the operation's subresource as part of the path
		}
	}
	return resources
}

// hostBucket returns the bucket of a virtual-host request, or "".
func (v *Verifier) hostBucket(req *Request) string {
	host := strings.ToLower(string(req.Host))
	if i := strings.LastIndexByte(host, ':'); i >= 0 && !strings.Contains(host[i:], "]") {
		host = host[:i]
	}
	for _, domain := range v.config.Domains {
		if bucket, ok := strings.CutSuffix(host, "."+strings.ToLower(strings.Trim(domain, "."))); ok && bucket != "" {
			return bucket
		}
	}
	return ""
}

// isREST reports whether a request is for the REST API, which has no region.
func (v *Verifier) isREST(req *Request) bool {
	return bytes.HasPrefix(req.RawPath, []byte("/v1/")) && v.hostBucket(req) == ""
}
