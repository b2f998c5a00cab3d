package auth

import (
	"bytes"
	"net/http"
	"time"
)

// Secret returns the secret with which usable credentials sign. token is that of temporary credentials, or nil.
func (v *Verifier) Secret(accessKey string, token []byte, now time.Time) (string, error) {
	cred, _, err := v.credential(accessKey, token, nil, now)
	return cred.Secret, err
}

// isMinIOAdmin reports whether a request may be for MinIO's admin API, whose clients sign for an empty region.
func (v *Verifier) isMinIOAdmin(req *Request) bool {
	return bytes.HasPrefix(req.RawPath, []byte("/minio/admin/v")) && v.hostBucket(req) == ""
}

// listsAllBuckets reports whether a request is a ListBuckets without parameters, which MinIO serves for any region. With
// max-buckets it is how the clients of ais learn the region, from the refusal.
func (v *Verifier) listsAllBuckets(req *Request) bool {
	plain := len(req.RawQuery) == 0 || string(req.RawQuery) == "x-id=ListBuckets"
	return plain && string(req.Method) == http.MethodGet && string(req.RawPath) == "/" && v.hostBucket(req) == ""
}
