package s3

import (
	"context"
	"strings"
	"testing"

	"github.com/ais/ais"
)

func TestListingHasMetadataWithinTheCallersRights(t *testing.T) {
	const (
		tags     = "<UserTags>a+b=c%2Bd&amp;keep=yes</UserTags>"
		metadata = "<UserMetadata><content-type>text/plain</content-type><X-Amz-Meta-Made-By>a&amp;b\uFFFD</X-Amz-Meta-Made-By></UserMetadata>"
	)
	for _, c := range []struct {
		allowed, condition string
		status             int
		tags, metadata     bool
	}{
		{`"s3:*"`, ``, 200, true, true},
		{`"s3:PutObject"`, ``, 200, false, false},
		{`"s3:Get*Tagging"`, ``, 200, true, false},
		{`"s3:GetObject","s3:GetObjectVersion"`, ``, 200, false, true},
		{`"s3:Get*"`, `"s3:ExistingObjectTag/keep":"yes"`, 200, true, true},
		{`"s3:Get*"`, `"s3:ExistingObjectTag/keep":"no"`, 200, false, false},
		{`"s3:Get*"`, `"s3:prefix":"k"`, 200, false, false},
		{`"s3:GetObject","s3:GetObjectVersion","s3:DeleteObject"`, ``, 200, false, true},
		{`"s3:Get*Tagging","s3:DeleteObjectVersion"`, ``, 200, true, false},
	} {
		w := newTown(t)
		statement := `"Effect":"Allow","Resource":"*","Action":[` + c.allowed + `]`
		if c.condition != "" {
			statement += `,"Condition":{"StringEquals":{` + c.condition + `}}`
		}
		w.grant("bob", `"Effect":"Allow","Resource":"*","Action":"s3:List*"`, statement)
		w.tell(`
			alice PUT /shared = 200
			alice PUT /shared/kept X-Amz-Tagging:keep=yes&a%20b=c%2Bd Content-Type:text/plain X-Amz-Meta-Made-By:=?UTF-8?q?a&b=EF=BF=BF?= <<x = 200
			alice PUT /shared/plain <<x = 200
			bob GET /shared?metadata=true&prefix=plain = 200
		`)
		for _, kind := range []string{"list-type=1", "list-type=2", "versions"} {
			got := w.as("bob", "GET", "/shared?metadata=true&prefix=k&"+kind, "")
			if got.status != c.status || strings.Contains(got.body, tags) != c.tags || strings.Contains(got.body, metadata) != c.metadata {
				t.Errorf("%s: got %d %s, want %+v", kind, got.status, got.body, c)
			}
		}
	}
}

func TestListingHasTheTagsOfEachVersion(t *testing.T) {
	w := newTown(t)
	w.tell(`
		alice PUT /shared = 200
		alice PUT /shared?versioning <<<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration> = 200
		alice PUT /shared/key X-Amz-Tagging:n=1 <<x = 200
		alice PUT /shared/key X-Amz-Tagging:n=2 <<x = 200
		alice DELETE /shared/key = 204
		alice PUT /shared/folder/key <<x = 200
		alice GET /shared?metadata=perhaps = 400 InvalidArgument
	`)
	got := w.as("alice", "GET", "/shared?versions&metadata=true&delimiter=/", "").body
	for _, want := range []string{"<DeleteMarker>", ">n=2<", ">n=1<", "<Prefix>folder/"} {
		if !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	for value, agent := range map[string]string{"false": "mc", "true": importAgent} {
		if got := w.as("alice", "GET", "/shared?versions&metadata="+value, "", "User-Agent", agent); got.status != 200 || strings.Contains(got.body, "<User") {
			t.Errorf("metadata=%s by %s: got %s, want a plain listing", value, agent, got.body)
		}
	}
}

func TestFailedLookupDoesNotListAnObjectAsUntagged(t *testing.T) {
	for kind, status := range map[ais.Kind]int{ais.NotFound: 200, ais.Unavailable: 503} {
		w := newWorld(t, func(c *setup) {
			c.Source = func(context.Context, *ais.Bucket, string, *ais.VersionID) (ais.ObjectReader, error) {
				return nil, ais.Errorf(kind, "the lookup has failed")
			}
		})
		bucket := w.bucket("shared")
		w.put(bucket, "key", "x")
		if got := w.do("GET", "/"+bucket+"?metadata=true", ""); got.status != status || strings.Contains(got.body, "<Contents>") {
			t.Errorf("%v: got %d %s, want %d without the object", kind, got.status, got.body, status)
		}
	}
}
