package s3

import (
	"bytes"
	"crypto/md5"
	"encoding/base64"

	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/seal"
)

// customerKey is a key that the client gives with each request (SSE-C). Nobody keeps it.
type customerKey struct {
	key *seal.Key
	md5 string // as the client gave it, and as it is told again
}

// customerHeaders are the headers by which a customer's key comes.
type customerHeaders struct{ algorithm, key, md5 string }

// ownKey is the key of the object that a request writes or reads, sourceKey that of the source of a copy.
func ownKey() customerHeaders {
	return customerHeaders{headerCustomerAlgorithm, headerCustomerKey, headerCustomerMD5}
}

func sourceKey() customerHeaders {
	return customerHeaders{headerCopyCustomerAlgorithm, headerCopyCustomerKey, headerCopyCustomerMD5}
}

// mentionsEncryption reports whether the request may say anything of encryption. It is asked of every read, and costs next to nothing.
func (r *request) mentionsEncryption() bool {

	for name := range r.fields.All() {
		if bytes.HasPrefix(name, []byte(headerEncryption)) || len(name) >= len(headerCopyCustomerKey) {
			return true
		}
	}
	return false
}

// said gives a header of the request, or the parameter that a signer has made of it; present tells one that is
// empty from none.
func (r *request) said(name string) (value []byte, present bool) {
	if all := r.fields.PeekAll(name); len(all) > 0 { // Peek gives nil for some headers that are empty
		return all[0], true
	}
	return nil, false
}

// readCustomerKey reads a customer's key; nil where there is none.
func (r *request) readCustomerKey(h customerHeaders) (*customerKey, error) {
	if !r.mentionsEncryption() {
		return nil, nil
	}
	algorithm, hasAlgorithm := r.said(h.algorithm)
	key, hasKey := r.said(h.key)
	sum, hasSum := r.said(h.md5)
	if !hasAlgorithm && !hasKey && !hasSum {
		return nil, nil
	}
	const must = "Requests specifying Server Side Encryption with Customer provided keys must "
	bad := func(message string) error { return failArgument(message, "x-amz-server-side-encryption", "null") }
	if httpserver.ChannelOf(r.ctx) < r.h.config.CustomerKeys {
		return nil, failWith(codeInvalidRequest, must+"be made over a secure connection.")
	}
	switch {
	case len(algorithm) == 0:
		return nil, bad(must + "provide a valid encryption algorithm.")
	case string(algorithm) != algorithmAES:
		return nil, &failure{code: codeInvalidEncryptionAlgorithm}
	case len(key) == 0:
		return nil, bad(must + "provide an appropriate secret key.")
	case len(sum) == 0:
		return nil, bad(must + "provide the client calculated MD5 of the secret key.")
	}
	raw := make([]byte, base64.StdEncoding.DecodedLen(len(key)))
	n, err := base64.StdEncoding.Decode(raw, key)
	if err != nil {
		return nil, bad("The secret key was invalid for the specified algorithm.")
	}
	got := md5.Sum(raw[:n])
	if base64.StdEncoding.EncodeToString(got[:]) != string(sum) {
		return nil, bad("The calculated MD5 hash of the key did not match the hash that was provided.")
	}
	if n != seal.KeySize {
		return nil, bad("The secret key was invalid for the specified algorithm.")
	}
	sealing, err := seal.New(raw[:n])
	if err != nil {
		return nil, err
	}
	return &customerKey{key: sealing, md5: string(sum)}, nil
}
