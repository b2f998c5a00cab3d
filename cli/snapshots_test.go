package cli

import (
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
)

func TestTheListOfSnapshotsOffersNoS3NameThatIsHidden(t *testing.T) {
	all := []api.BucketSnapshot{{Name: "one", S3Bucket: "docs--one", Hidden: true}, {Name: "two", S3Bucket: "docs--two"}}
	var out strings.Builder
	if err := snapshotTable(testGlobals(), "docs", all, nil, false).print(&out, true); err != nil {
		t.Fatal(err)
	}
	if got := out.String(); strings.Contains(got, "docs--one") || !strings.Contains(got, "(hidden)") || !strings.Contains(got, "docs--two") {
		t.Errorf("got %q, want only the S3 name of docs@two", got)
	}
}
