package miniodrive

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/md5"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
)

// releases name the files in testdata that hold a part of a drive of that release of MinIO. The .meta files are of the last.
var releases = []string{"2023-08-23", "2024-02-06", "2025-01-20"}

func ok(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t testing.TB, path ...string) []byte {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(path...))
	ok(t, err)
	return b
}

func write(t testing.TB, dir, name string, content []byte) {
	t.Helper()
	ok(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
	ok(t, os.WriteFile(filepath.Join(dir, name), content, 0o644))
}

func filesOf(t testing.TB, release string) map[string][]byte {
	unzipped, err := gzip.NewReader(bytes.NewReader(read(t, "testdata", release+".tar.gz")))
	ok(t, err)
	files := map[string][]byte{}
	for archive := tar.NewReader(unzipped); ; {
		h, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return files
		}
		ok(t, err)
		files[h.Name], err = io.ReadAll(archive)
		ok(t, err)
	}
}

func unpack(t testing.TB, release string) string {
	dir := t.TempDir()
	for name, content := range filesOf(t, release) {
		write(t, dir, name, content)
	}
	return dir
}

func open(t testing.TB, dir string) *Drive {
	t.Helper()
	d, err := Open(dir)
	ok(t, err)
	t.Cleanup(func() { ok(t, d.Close()) })
	return d
}

func keysOf(t testing.TB, c *Cursor) (keys []string) {
	t.Helper()
	for {
		o, err := c.Next()
		ok(t, err)
		if o == nil {
			return keys
		}
		keys = append(keys, o.Key)
	}
}

func contentOf(d *Drive, o *Object, v *Version) (string, error) {
	var b strings.Builder
	err := d.WriteRange(&b, o, v, 0, v.Size)
	return b.String(), err
}

func TestReleases(t *testing.T) {
	for _, release := range releases {
		t.Run(release, func(t *testing.T) {
			d := open(t, unpack(t, release))
			want := []string{"a b+c%20é", `back\slash`, "d/xl.meta", "d2/xl.meta/z", "dir/", "dir/a", "dir/sub/", "dirdata/", "empty", "inline", "multi1",
				"nl\nx", "report", "report/q1", "summed", "summed1", "summed256", "x/"}
			if got := keysOf(t, d.List("plain", "", "")); !slices.Equal(got, want) {
				t.Errorf("got keys %q, want %q", got, want)
			}
			for _, key := range want {
				o, err := d.Object("plain", key)
				ok(t, err)
				v := o.Version("")
				content, err := contentOf(d, o, v)
				ok(t, err)
				sum := md5.Sum([]byte(content))
				etag := fmt.Sprintf("%x", sum)
				if key == "multi1" {
					etag = fmt.Sprintf("%x-1", md5.Sum(sum[:]))
				}
				if v.ETag != etag || v.ID != NullVersion || (v.Checksum.Value != nil) != strings.HasPrefix(key, "summed") {
					t.Errorf("%q: got %+v, want a null version with the ETag %s", key, v, etag)
				}
			}
			checkVersions(t, d)
			checkSurvey(t, d)
		})
	}
}

func checkVersions(t *testing.T, d *Drive) {
	for key, want := range map[string]string{"vers/k": "three marker two null:null", "vers/s": "null:marker one"} {
		bucket, key, _ := strings.Cut(key, "/")
		o, err := d.Object(bucket, key)
		ok(t, err)
		var got []string
		for _, v := range o.Versions {
			text, err := contentOf(d, o, o.Version(v.ID))
			ok(t, err)
			if v.Marker {
				text = "marker"
			}
			if v.ID == NullVersion {
				text = "null:" + text
			}
			got = append(got, text)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %q", key, got, want)
		}
	}
	for key, want := range map[string][]string{"plain/inline": {"a=b&c=d%20e", "{x-amz-meta-color red}", "{cache-control no-cache}"},
		"locked/l": {"{x-amz-object-lock-mode COMPLIANCE}", "{x-amz-object-lock-legal-hold ON}", "2040-01-01T"}} {
		bucket, key, _ := strings.Cut(key, "/")
		o, err := d.Object(bucket, key)
		ok(t, err)
		wantParts(t, fmt.Sprint(o.Versions[0].Tags, o.Versions[0].Headers), want...)
	}
}

func wantParts(t *testing.T, got string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(got, part) {
			t.Errorf("got %s, want it to have %s", got, part)
		}
	}
}

func checkSurvey(t *testing.T, d *Drive) {
	s, err := d.Survey(t.Context(), nil)
	ok(t, err)
	var got []string
	for _, b := range s.Buckets {
		got = append(got, fmt.Sprint(b.Name, " ", b.Versions, b.Markers, len(b.Settings)))
	}
	delete(s.Variables, "MINIO_COMPRESSION_ENABLE") // one of the drives has it
	if want := []string{"locked 2 0 2", "plain 18 0 4", "vers 5 2 1"}; !slices.Equal(got, want) || s.DamagedCount > 0 || len(s.Variables) > 0 || len(s.Configured) > 0 {
		t.Errorf("got buckets %q, damage %v and configuration %+v, want only %q", got, s.Damaged, s.Config, want)
	}
	wantParts(t, string(s.Buckets[1].Settings["quota"]), "1073741824")
	wantParts(t, string(s.Users["users.json"]), `"alice":{"secretKey":"alicesecret","status":"enabled"}`, `"status":"disabled"`)
	wantParts(t, string(s.Users["policies.json"]), `"reader":{"Version":"2012-10-17"`, `"readwrite":`)
	wantParts(t, string(s.Users["groups.json"]), `"members":["alice","bob"]`)
	wantParts(t, string(s.Users["user_mappings.json"]), `"policy":"reader"`)
	wantParts(t, string(s.Users["group_mappings.json"]), `"policy":"readwrite"`)
	wantParts(t, string(s.Users["svcaccts.json"]), `"parent":"rootroot"`, `"sessionPolicy":"eyJ`, `"expiration":"2027-06-01T00:00:00Z"`)
}

func TestRefusals(t *testing.T) {
	const bob = usersFolder + "/users/bob/identity.json/xl.meta"
	for _, c := range []struct {
		file    string
		content []byte
		want    string
	}{
		{formatFile, []byte(`{"format":"fs"}`), `the format "fs"`},
		{formatFile, []byte(`{"format":"xl","xl":{"version":"3","sets":[["a","b"],["c","d"]]}}`), "one of a set of 4 drives"},
		{formatFile, []byte(`{"format":"xl-single","xl":{"version":"4"}}`), `version "4"`},
		{formatFile, nil, "damaged"},
		{"plain/o/xl.meta", read(t, "testdata/encrypted.meta"), `"plain/o" is encrypted`},
		{"plain/o/xl.meta", read(t, "testdata/tiered.meta"), `"plain/o" is in a remote tier`},
		{"plain/o/xl.meta", []byte("XL2 \x01\x00\x04\x00 and so on"), "a format that ais does not read"},
		{"plain/o/xl.json", nil, "a format that ais does not read"},
		{bob, read(t, "testdata/encrypted-user.meta"), "users and configuration are encrypted"},
		{bob, nil, "users/bob/identity.json"},
		{settingsFolder + "/plain/.metadata.bin/xl.meta", nil, "the settings of bucket plain is damaged"},
	} {
		dir := unpack(t, releases[2])
		write(t, dir, c.file, c.content)
		d, err := Open(dir)
		if err == nil {
			_, err = d.Survey(t.Context(), nil)
			ok(t, d.Close())
		}
		wantParts(t, fmt.Sprint(err), c.want, "ais import old")
	}
}

func TestVersionsThatAwaitRemovalAreDeleted(t *testing.T) {
	text := read(t, "testdata/purged.meta")
	if o, err := decodeObject(bytes.NewReader(text), int64(len(text))); err != nil || len(o.Versions) > 0 {
		t.Errorf("deleted before a replica knew: got %+v, error %v, want no version", o, err)
	}
	freed := Version{Marker: true}
	freed.readSystemField("x-minio-internal-free-version", nil)
	if !freed.deleted {
		t.Error("the trace of a version in a tier counts as a delete marker")
	}
}

func TestEveryDamagedByteIsFound(t *testing.T) {
	dir := unpack(t, releases[2])
	d := open(t, dir)
	good := read(t, dir, "plain/inline/xl.meta")
	o, err := d.Object("plain", "inline")
	ok(t, err)
	want := o.digest
	for i := range good {
		flipped := slices.Clone(good)
		flipped[i] ^= 1
		for _, damaged := range [][]byte{flipped, good[:i]} {
			write(t, dir, "plain/inline/xl.meta", damaged)
			var content string
			if o, err = d.Object("plain", "inline"); err == nil {
				content, err = contentOf(d, o, o.Version(""))
			}
			if !ais.IsKind(err, ais.Corrupt) && (content != "hello" || o.digest != want) {
				t.Fatalf("byte %d: got %q, error %v, want damage or the same object", i, content, err)
			}
		}
	}
}

func TestLinksAreNamedAndNotFollowed(t *testing.T) {
	dir, outside := unpack(t, releases[2]), unpack(t, releases[2])
	ok(t, os.Mkdir(filepath.Join(dir, "plain/file"), 0o755))
	for link, target := range map[string]string{"linked": "plain", "plain/folder": "plain/dir", "plain/file/xl.meta": "plain/inline/xl.meta"} {
		ok(t, os.Symlink(filepath.Join(outside, target), filepath.Join(dir, link)))
	}
	write(t, dir, "plain/notes.txt", nil)
	d := open(t, dir)
	s, err := d.Survey(t.Context(), nil)
	ok(t, err)
	var got []string
	for _, damage := range s.Damaged {
		got = append(got, damage.Key)
	}
	if want := []string{"linked", "plain/file", "plain/folder"}; !slices.Equal(got, want) || s.Buckets[1].Stray != "notes.txt" {
		t.Errorf("got %q and the stray file %q, want %q and notes.txt", got, s.Buckets[1].Stray, want)
	}
	for _, path := range []string{"linked/inline", "plain/folder/a", "plain/file", "plain/../vers/k", ".minio.sys/config/config.json"} {
		bucket, key, _ := strings.Cut(path, "/")
		if _, err := d.Object(bucket, key); err == nil {
			t.Errorf("%s was read", path)
		}
	}
}

func TestOnlyMinIOsFilesAreRemovable(t *testing.T) {
	dir := unpack(t, releases[2])
	write(t, dir, "certs/private.key", nil)
	write(t, dir, "locked/lost/id/part.1", nil) // its xl.meta is gone
	write(t, dir, "plain/inline/id/part.1", nil)
	ok(t, os.Mkdir(filepath.Join(dir, "mountpath"), 0o755))
	s, err := open(t, dir).Survey(t.Context(), nil)
	ok(t, err)
	if got, want := s.Removable(), []string{"plain", "vers"}; !slices.Equal(got, want) || s.Buckets[1].Stray != "lost/id/part.1" {
		t.Errorf("got %q and the stray file %q, want %q and the lost part", got, s.Buckets[1].Stray, want)
	}
}

func TestChangesAreSeen(t *testing.T) {
	dir := unpack(t, releases[2])
	d := open(t, dir)
	var reported int64
	before, err := d.State(t.Context(), func(keys int64) { reported = keys })
	ok(t, err)
	if reported == 0 {
		t.Error("no progress was reported")
	}
	_, err = d.Survey(t.Context(), func(int64) { write(t, dir, SystemFolder+"/tmp/upload", nil) })
	wantParts(t, fmt.Sprint(err), "has changed while")
	ok(t, os.Chtimes(filepath.Join(dir, "vers/k/xl.meta"), time.Time{}, time.Now().Add(time.Hour)))
	touched, err := d.State(t.Context(), nil)
	ok(t, err)
	if touched.Digest != before.Digest || !touched.Written.After(before.Written) {
		t.Errorf("got %v after %v, want the same digest and a later time", touched, before)
	}
	for _, folder := range []string{"plain/report/q1", usersFolder + "/users/bob", settingsFolder + "/vers"} {
		ok(t, os.RemoveAll(filepath.Join(dir, folder)))
		after, err := d.State(t.Context(), nil)
		if err != nil || after.Digest == before.Digest {
			t.Errorf("without %s: got the same digest, error %v", folder, err)
		}
		before = after
	}
}

// TestOrder lists from every place, with batches so small that each folder needs several.
func TestOrder(t *testing.T) {
	dir := unpack(t, releases[2])
	meta := read(t, dir, "plain/empty/xl.meta")
	keys := []string{"a", "a!", "a.txt", "a/", "a/a", "a/a/", "a/a/a", "a/b", "a0", "a__XLDIR__/b", "a_", "ab/c/d", "b/", "\xff"}
	for _, key := range keys {
		if stem, isFolder := strings.CutSuffix(key, "/"); isFolder {
			key = stem + folderSuffix
		}
		write(t, dir, "order/"+key+"/xl.meta", meta)
	}
	slices.Sort(keys)
	d := open(t, dir)
	places := slices.Concat(keys, []string{"", "a/a!", "ab", "ab/", "c"})
	for _, d.batch = range []int{1, 3, batchMax} {
		for _, prefix := range places {
			for _, after := range places {
				want := slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return key <= after || !strings.HasPrefix(key, prefix) })
				if got := keysOf(t, d.List("order", prefix, after)); !slices.Equal(got, want) {
					t.Fatalf("batches of %d, prefix %q, after %q: got %q, want %q", d.batch, prefix, after, got, want)
				}
			}
		}
	}
}

func TestPagesDoNotReadALargeFolderAgain(t *testing.T) {
	dir := unpack(t, releases[2])
	for i := range cachedStepsMin {
		write(t, dir, fmt.Sprint("large/", i), nil)
	}
	d := open(t, dir).Cached()
	keysOf(t, d.List("large", "", ""))
	write(t, dir, "large/late/xl.meta", read(t, dir, "plain/empty/xl.meta"))
	if got := keysOf(t, d.List("large", "", "5")); got != nil {
		t.Errorf("got %q, so the folder was read again", got)
	}
}

func TestACursorReadsSmallKeysAhead(t *testing.T) {
	dir := unpack(t, releases[2])
	meta := read(t, dir, "plain/empty/xl.meta")
	var want []string
	for i := range aheadSteps {
		want = append(want, fmt.Sprintf("%03d", i))
		write(t, dir, "wide/"+want[i]+"/xl.meta", meta)
	}
	write(t, dir, "wide/002/xl.meta", append(meta, make([]byte, aheadBytesMax)...))
	c := open(t, dir).List("wide", "", "")
	_, err := c.Next()
	ok(t, err)
	for _, key := range []string{"001", "002", want[aheadSteps-1]} {
		ok(t, os.Remove(filepath.Join(dir, "wide", key, "xl.meta")))
	}
	if got, want := keysOf(t, c), append([]string{"001"}, want[3:aheadSteps-1]...); !slices.Equal(got, want) {
		t.Errorf("got %q, want all but the large key and the distant one", got)
	}
}
