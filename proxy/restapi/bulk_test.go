package restapi_test

import (
	"net/http"
	"reflect"
	"testing"

	api "github.com/ais/ais/api/client"
)

func visitFolders(t *testing.T, s *service, c *api.Client) {
	t.Helper()
	s.wantReply(t, "POST", "/v1/buckets", `{"name": "tree"}`, http.StatusCreated, "")
	for _, key := range []string{"a/1", "a/b/2", "a/b/c/3", "z"} {
		s.wantReply(t, "PUT", "/v1/objects/tree/"+key, "xy", http.StatusOK, "")
	}
	want := &api.FolderSizes{Prefix: "a/", Objects: 3, Bytes: 6, Folders: []api.FolderSize{{Prefix: "a/b/", Objects: 2, Bytes: 4}}}
	if got, err := c.FolderSizes(t.Context(), "tree", "a/"); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("sizes: got %+v, %v, want %+v", got, err, want)
	}
	x, err := c.StartBulk(t.Context(), "tree", api.Bulk{Action: "rename", Prefix: "a/", ToPrefix: "n/"})
	if err != nil {
		t.Fatal(err)
	}
	s.wantReply(t, "POST", "/v1/buckets/other/bulk/"+x.ID+"/stop", "", http.StatusNotFound, "")
	s.wantReply(t, "POST", "/v1/buckets/tree/bulk/"+x.ID+"/stop", "", http.StatusOK, "aborted")
	s.wantReply(t, "GET", "/v1/parse?size=5+MB&period=30D", "", http.StatusOK, "2592000")
	s.wantReply(t, "GET", "/v1/parse?size=lots", "", http.StatusBadRequest, "is not a size")
	s.wantReply(t, "GET", "/v1/parse?bucket=a..b", "", http.StatusBadRequest, "both sides of a dot")
	s.wantReply(t, "GET", "/v1/buckets/tree/actions?prefix=a/", "", http.StatusOK, `"s3:PutObject"`)
}
