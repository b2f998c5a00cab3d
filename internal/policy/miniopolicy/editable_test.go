package miniopolicy

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	mc "github.com/minio/minio-go/v7/pkg/policy"

	"github.com/ais/ais/internal/policy"
)

// byPrefix is what `mc anonymous set download b/open` of 2025 stores.
const byPrefix = `{"Effect":"Allow","Principal":{"AWS":["*"]},"Action":["s3:GetBucketLocation"],"Resource":["@b"]},
	{"Effect":"Allow","Principal":{"AWS":["*"]},"Action":["s3:ListBucket"],"Resource":["@b"],"Condition":{"StringEquals":{"s3:prefix":["open"]}}},
	{"Effect":"Allow","Principal":{"AWS":["*"]},"Action":["s3:GetObject"],"Resource":["@b/open*"]}`

func documentOf(statements string) []byte {
	return []byte(`{"Version":"2012-10-17","Statement":[` + strings.ReplaceAll(statements, "@", policy.ResourcePrefix) + `]}`)
}

func asMC(t *testing.T, document []byte) []mc.Statement {
	t.Helper()
	var p mc.BucketAccessPolicy
	if err := json.Unmarshal(document, &p); err != nil {
		t.Fatalf("%s: %v", document, err)
	}
	return p.Statements
}

func fromMC(t *testing.T, statements []mc.Statement) []byte {
	t.Helper()
	document, err := json.Marshal(mc.BucketAccessPolicy{Version: "2012-10-17", Statements: statements})
	if err != nil {
		t.Fatal(err)
	}
	return document
}

func TestEditableUndoesTheTranslationOfWhatMCWrites(t *testing.T) {
	t.Parallel()
	sources := [][]byte{documentOf(byPrefix)}
	for _, access := range []mc.BucketPolicy{mc.BucketPolicyReadOnly, mc.BucketPolicyWriteOnly, mc.BucketPolicyReadWrite} {
		for _, prefix := range []string{"", "some/"} {
			sources = append(sources, fromMC(t, mc.SetPolicy(nil, access, "b", prefix)))
			sources = append(sources, fromMC(t, mc.SetPolicy(asMC(t, sources[0]), access, "b", prefix)))
		}
	}
	for _, source := range sources {
		translated, losses, err := TranslateBucket(source, "b", Options{})
		if err != nil || strings.Contains(strings.Join(losses, ""), "mc anonymous") {
			t.Fatalf("%s: %q, %v", source, losses, err)
		}
		got, ok := Editable(translated)
		if !ok || !reflect.DeepEqual(asMC(t, got), asMC(t, source)) {
			t.Errorf("got %s, want %s", got, source)
		}
	}
}

func TestOnlyTranslationsAreEditable(t *testing.T) {
	t.Parallel()
	translated, _, err := TranslateBucket(documentOf(byPrefix), "b", Options{})
	if err != nil {
		t.Fatal(err)
	}
	for old, now := range map[string]string{translatedID: "mine", "Anonymous": "User", "s3:GetBucketLocation": "s3:GetBucketTagging", "Allow": "Deny"} {
		if got, ok := Editable([]byte(strings.Replace(string(translated), old, now, 1))); ok {
			t.Errorf("with %s: got %s, want the policy as it is", now, got)
		}
	}
}

func TestMCDoesNotWidenAPolicyThatItCannotEdit(t *testing.T) {
	t.Parallel()
	translated, losses, err := TranslateBucket(documentOf(byPrefix+`,{"Effect":"Deny","Principal":"*","Action":"s3:GetObject","Resource":"@b/open/x"}`), "b", Options{})
	if err != nil || !strings.Contains(strings.Join(losses, ""), "mc anonymous set-json") {
		t.Fatalf("got %q and %v, want a note", losses, err)
	}
	p, err := policy.ParseBucket(fromMC(t, mc.SetPolicy(asMC(t, translated), mc.BucketPolicyNone, "b", "open")), "b", nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, prefix := range [][]string{nil, {""}, {"closed"}, {"open"}} {
		facts := map[string][]string{"aws:principaltype": {"Anonymous"}, "s3:prefix": prefix}
		got := p.Evaluate(&policy.Request{Action: "s3:ListBucket", Resource: policy.ResourcePrefix + "b", Value: func(key string) []string { return facts[key] }})
		if (got == policy.Allow) != (len(prefix) == 1 && prefix[0] == "open") {
			t.Errorf("listing %q: got %v, want the decision of the translation", prefix, got)
		}
	}
}
