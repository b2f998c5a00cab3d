package s3

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// withNullVersions gives each key a null version: the only one, the oldest, one in the middle, and the newest.
func withNullVersions(t *testing.T) *world {
	w := newWorld(t)
	w.bucket("bucket")
	put := func(keys ...string) {
		for _, key := range keys {
			w.expect(200, "", "PUT", "/bucket/"+key, "content")
		}
	}
	put("only", "oldest")
	w.expect(200, "", "PUT", "/bucket?versioning", enabled)
	put("oldest", "middle", "middle", "newest")
	w.expect(200, "", "PUT", "/bucket?versioning", strings.Replace(enabled, "Enabled", "Suspended", 1))
	put("middle", "newest")
	w.expect(200, "", "PUT", "/bucket?versioning", enabled)
	put("oldest", "middle")
	return w
}

func TestVersionListingContinuesAfterItsLastEntryIsDeleted(t *testing.T) {
	for size := 1; size <= 4; size++ {
		w := withNullVersions(t)
		names := func(l *xmlList) (all []string) {
			for _, v := range l.Version {
				all = append(all, v.Key+"?versionId="+v.VersionId)
			}
			return all
		}
		want := names(w.list("/bucket?versions"))
		var got []string
		for markers := ""; len(got) <= len(want); {
			l := w.list(fmt.Sprintf("/bucket?versions&max-keys=%d%s", size, markers))
			if got = append(got, names(l)...); !l.IsTruncated {
				break
			}
			if last := got[len(got)-1]; size > 1 || strings.HasSuffix(last, "null") {
				w.expect(204, "", "DELETE", "/bucket/"+last, "")
			}
			markers = "&key-marker=" + text(l.NextKeyMarker) + "&version-id-marker=" + text(l.NextVersionIdMarker)
		}
		if !slices.Equal(got, want) {
			t.Errorf("pages of %d: got %q, want %q", size, got, want)
		}
	}
}

func TestNullIsStillAMarker(t *testing.T) {
	w := withNullVersions(t)
	if l := w.list("/bucket?versions&prefix=middle&key-marker=middle&version-id-marker=null"); len(l.Version) != 2 {
		t.Errorf("got %+v, want the two older versions", l.Version)
	}
	w.expect(204, "", "DELETE", "/bucket/oldest?versionId=null", "")
	if l := w.list("/bucket?versions&key-marker=oldest&version-id-marker=null"); len(l.Version) != 1 || l.Version[0].Key != "only" {
		t.Errorf("after a deleted null version: got %+v, want the next key", l.Version)
	}
}

func TestUploadListingContinuesAfterAnyUploadIsAborted(t *testing.T) {
	for _, aborted := range []string{"none", "a", "b/1", "b/2", "b/3"} {
		w := newWorld(t)
		w.bucket("bucket")
		ids := map[string]string{}
		for _, key := range []string{"a", "b/1", "b/2", "b/3", "c"} {
			ids[key] = w.begin("/bucket/" + key)
		}
		var got []string
		for markers := ""; len(got) < 10; {
			l := w.list("/bucket?uploads&delimiter=/&max-uploads=1" + markers)
			got = append(got, l.prefixes()...)
			for _, u := range l.Upload {
				got = append(got, u.Key)
			}
			if !l.IsTruncated {
				break
			}
			if id := text(l.NextUploadIdMarker); id == ids[aborted] {
				w.expect(204, "", "DELETE", "/bucket/"+aborted+"?uploadId="+id, "")
			}
			markers = "&key-marker=" + text(l.NextKeyMarker) + "&upload-id-marker=" + text(l.NextUploadIdMarker)
		}
		// A prefix is shown once for each of its uploads, up to the aborted one.
		want := map[string]string{"b/1": "[a b/ c]", "b/2": "[a b/ b/ c]"}[aborted]
		if want == "" {
			want = "[a b/ b/ b/ c]"
		}
		if fmt.Sprint(got) != want {
			t.Errorf("with %s aborted: got %v, want %s", aborted, got, want)
		}
	}
}
