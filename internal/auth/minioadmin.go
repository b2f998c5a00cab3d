package auth

import (
	"bytes"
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
