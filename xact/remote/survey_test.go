package remote

import (
	"net/http"
	"strings"
	"testing"
)

func TestASourceNeedsOnlyListAndGet(t *testing.T) {
	const versions = "<ListVersionsResult><Version><Key>a</Key><VersionId>1</VersionId></Version></ListVersionsResult>"
	const objects = "<ListBucketResult><Contents><Key>a</Key></Contents></ListBucketResult>"
	for name, c := range map[string]struct {
		denied, versions string
		want             Survey
	}{
		"all rights":          {"", versions, Survey{Versioned: true}},
		"list and get":        {"versioning versions versionId tagging object-lock", versions, Survey{NoVersions: true, NoTags: true, NoLocks: true}},
		"also of versions":    {"versioning tagging object-lock", versions, Survey{Versioned: true, NoTags: true, NoLocks: true}},
		"never had versions":  {"versioning", strings.Replace(versions, "1", "null", 1), Survey{}},
		"versions only shown": {"versionId", versions, Survey{NoVersions: true, NoLocks: true}},
		"another root":        {"", objects, Survey{NoVersions: true, NoLocks: true}},
	} {
		store := func(w http.ResponseWriter, r *http.Request) {
			reply := answer(200, "", "Last-Modified", modified)
			for parameter, h := range map[string]http.HandlerFunc{"versions": answer(200, c.versions), "list-type": answer(200, objects),
				"tagging": answer(200, "<Tagging/>"), "object-lock": refuse(404, "ObjectLockConfigurationNotFoundError", ""),
				"versioning": answer(200, "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>")} {
				if r.URL.Query().Has(parameter) {
					reply = h
				}
			}
			for parameter := range strings.FieldsSeq(c.denied) {
				if r.URL.Query().Has(parameter) {
					reply = refuse(403, "AccessDenied", "")
				}
			}
			reply(w, r)
		}
		if got, err := serve(t, store, store).Survey(t.Context(), ""); err != nil || got != c.want {
			t.Errorf("%s: got %+v, %v, want %+v", name, got, err, c.want)
		}
	}
	unknown := refuse(403, "InvalidAccessKeyId", "")
	for _, store := range []http.HandlerFunc{unknown, refuse(403, "AccessDenied", "")} {
		if _, err := serve(t, store, store).Survey(t.Context(), ""); VerdictOf(err) != Misconfigured {
			t.Errorf("without the right to list: got %v", err)
		}
	}
}
