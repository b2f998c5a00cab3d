package bench

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"hash"
	"strings"
	"sync"
	"time"
)

// payloadHash says that the body is not part of the signature: hashing it would cost the client more
// than sending it.
const payloadHash = "UNSIGNED-PAYLOAD"

// signer makes the headers of AWS Signature Version 4 for requests without a signed body.
// Any number of goroutines may use it.
type signer struct {
	access, secret, region, host string

	seconds sync.Pool // of *second
}

// second holds what all signatures of one second have in common.
type second struct {
	unix      int64
	source    string    // of a copy
	mac       hash.Hash // keyed with the day's signing key
	canonical string    // the canonical request after its query
	toSign    string    // the string to sign before its digest
	headers   string    // up to the signature
	scratch   []byte
}

// newSecond signs the header x-amz-copy-source too, unless source is empty.
func (s *signer) newSecond(now time.Time, source string) *second {
	signed, sourceLine := "host;x-amz-content-sha256;x-amz-date", ""
	if source != "" {
		signed, sourceLine = "host;x-amz-content-sha256;x-amz-copy-source;x-amz-date", "x-amz-copy-source:"+source+"\n"
	}
	moment := now.UTC().Format("20060102T150405Z")
	day := moment[:len("20060102")]
	scope := day + "/" + s.region + "/s3/aws4_request"
	key := []byte("AWS4" + s.secret)
	for _, step := range []string{day, s.region, "s3", "aws4_request"} {
		h := hmac.New(sha256.New, key)
		h.Write([]byte(step))
		key = h.Sum(nil)
	}
	return &second{unix: now.Unix(), source: source, mac: hmac.New(sha256.New, key),
		canonical: strings.Join([]string{"", "host:" + s.host, "x-amz-content-sha256:" + payloadHash, sourceLine + "x-amz-date:" + moment, "",
			signed, payloadHash}, "\n"),
		toSign: "AWS4-HMAC-SHA256\n" + moment + "\n" + scope + "\n",
		headers: "x-amz-content-sha256: " + payloadHash + "\r\nx-amz-date: " + moment + "\r\n" +
			"Authorization: AWS4-HMAC-SHA256 Credential=" + s.access + "/" + scope + ", SignedHeaders=" + signed + ", Signature="}
}

// appendHeaders appends the headers that authenticate a request, each ending in CRLF. Path and query
// are as sent: escaped, the query's parameters in order.
func (s *signer) appendHeaders(b []byte, now time.Time, method, path, query, source string) []byte {
	if s.access == "" {
		return b
	}
	x, _ := s.seconds.Get().(*second)
	if x == nil || x.unix != now.Unix() || x.source != source {
		x = s.newSecond(now, source)
	}
	defer s.seconds.Put(x)
	text := append(append(x.scratch[:0], method...), '\n')
	text = append(append(text, path...), '\n')
	text = append(append(text, query...), x.canonical...)
	digest := sha256.Sum256(text)
	text = hex.AppendEncode(append(text[:0], x.toSign...), digest[:])
	x.mac.Reset()
	x.mac.Write(text)
	x.scratch = x.mac.Sum(text[:0])
	b = hex.AppendEncode(append(b, x.headers...), x.scratch)
	return append(b, "\r\n"...)
}

// escape percent-encodes what SigV4 wants encoded: all but letters, digits and -_.~; slashes stay
// in a path, not in a query.
func escape(s string, inPath bool) string {
	const upper = "0123456789ABCDEF"
	b := make([]byte, 0, len(s)+8)
	for _, c := range []byte(s) {
		switch {
		case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z', '0' <= c && c <= '9',
			c == '-', c == '_', c == '.', c == '~', c == '/' && inPath:
			b = append(b, c)
		default:
			b = append(b, '%', upper[c>>4], upper[c&15])
		}
	}
	return string(b)
}
