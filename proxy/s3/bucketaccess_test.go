package s3

import (
	"strings"
	"testing"
)

func TestBucketPolicyWarnsOfADenyThatCannotMatch(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	const document = `{"Statement":{"Effect":"Deny","Principal":{"AWS":"arn:aws:iam::123456789012:root"},"Action":"s3:*","Resource":"arn:aws:s3:::bucket/*"}}`
	got := w.do("PUT", "/bucket?policy", document)
	if !strings.Contains(got.header.Get("Ais-Warning"), "123456789012") {
		t.Errorf("got %v and %s, want a warning that names the principal", got.header, got.body)
	}
}
