package target

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"io"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
)

// inState returns a change that sets the archive state of a version with the given content.
func inState(state ais.ArchiveState, data []byte) func(*ais.Object) (ais.Attributes, error) {
	return func(o *ais.Object) (ais.Attributes, error) {
		a := o.Attributes
		a.Archive = &ais.Archive{State: state, Class: "GLACIER", Locator: "there", SHA256: sha256.Sum256(data)}
		return a, nil
	}
}

func partsOf(t *testing.T, r *rig, b *ais.Bucket, o *ais.Object) []ais.PartInfo {
	t.Helper()
	reader, err := r.Open(t.Context(), b, o.Name, &o.Version)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = reader.Close() }()
	if o.PartCount == 0 {
		return nil
	}
	return reader.(interface{ Parts() []ais.PartInfo }).Parts()
}

func archivedVersions(t *testing.T, r *rig, b *ais.Bucket, state ais.ArchiveState) (all []ais.VersionID) {
	t.Helper()
	for q := (ais.ListRequest{Bucket: b, Versions: true, Tags: ais.ArchiveFilter(state), Limit: 2}); ; {
		page, err := r.List(t.Context(), &q)
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range page.Entries {
			all = append(all, e.Version)
		}
		if !page.Truncated {
			return all
		}
		q.After, q.AfterVersion = page.Next, &page.NextVersion
	}
}

func TestReleaseAndStage(t *testing.T) { synctest.Test(t, releaseAndStage) }

func releaseAndStage(t *testing.T) {
	r := runningRig(t)
	ctx, b := t.Context(), &ais.Bucket{ID: 1, Versioning: ais.VersioningEnabled}
	contents := [][]byte{[]byte("null"), noise(1, ais.ExtentMax*3/2), append(bytes.Repeat([]byte("a"), ais.PartMin), "bbbbb"...)}
	objects := []*ais.Object{r.put(&ais.Bucket{ID: 1}, "x", contents[0]), r.put(b, "x", contents[1]), nil}
	u := r.createUpload(b, "x")
	r.putPart(b, u, 1, ais.PartMin, 'a')
	r.putPart(b, u, 3, 5, 'b')
	var err error
	if objects[2], err = r.Complete(ctx, completion(b, u, [2]byte{1, 'a'}, [2]byte{3, 'b'})); err != nil {
		t.Fatal(err)
	}
	r.put(b, "y", []byte("not archived"))
	parts, newestFirst := partsOf(t, r, b, objects[2]), []ais.VersionID{objects[2].Version, objects[1].Version, ais.NullVersion}
	amend := func(i int, state ais.ArchiveState, content io.Reader) error {
		_, err := r.Amend(ctx, &ais.AmendRequest{Bucket: b, Name: "x", Version: &objects[i].Version, Change: inState(state, contents[i]), Content: content})
		return err
	}
	check := func(state ais.ArchiveState, rebuild bool) {
		t.Helper()
		r.end()
		for _, m := range r.disks.Disks() {
			if rebuild {
				if err := r.mem.Rename(m.Path.Dir+"/.ais/index", m.Path.Dir+"/"+rand.Text()); err != nil {
					t.Fatal(err)
				}
			}
		}
		r.start()
		for i, want := range objects {
			o, err := r.Stat(ctx, b, "x", &want.Version)
			if err != nil || o.Size != want.Size || o.Attributes.ETag != want.Attributes.ETag || o.ModifiedUnix != want.ModifiedUnix || o.PartCount != want.PartCount {
				t.Fatalf("%s: got %+v, %v, want %+v", state, o, err, want)
			}
			got, err := r.read(b, "x", &want.Version)
			if state == ais.ArchiveReleased {
				wantError(t, "read a stub", err, ais.Precondition, ais.NounArchived)
			} else if err != nil || !bytes.Equal(got, contents[i]) {
				t.Errorf("version %d: got %d bytes, %v", i, len(got), err)
			}
		}
		if got := partsOf(t, r, b, objects[2]); !reflect.DeepEqual(got, parts) {
			t.Errorf("%s: got the parts %+v, want %+v", state, got, parts)
		}
		for filter, want := range map[ais.ArchiveState][]ais.VersionID{0: newestFirst, state: newestFirst, ais.ArchivePending: nil} {
			if got := archivedVersions(t, r, b, filter); !slices.Equal(got, want) {
				t.Errorf("%s: the list of state %d is %v, want %v", state, filter, got, want)
			}
		}
		r.exact()
	}

	_, err = r.Amend(ctx, &ais.AmendRequest{Bucket: b, Name: "x", Change: func(o *ais.Object) (ais.Attributes, error) {
		return ais.Attributes{Archive: &ais.Archive{State: ais.ArchiveReleased}}, nil
	}})
	wantError(t, "release without a verified copy", err, ais.Precondition, ais.NounArchived)
	for _, rebuild := range []bool{false, true} {
		for i, data := range contents {
			if err := amend(i, ais.ArchiveReleased, nil); err != nil {
				t.Fatal(err)
			}
			wantError(t, "end a stub without content", amend(i, ais.ArchiveRestored, nil), ais.Precondition, ais.NounArchived)
			wantError(t, "stage other bytes", amend(i, ais.ArchiveRestored, bytes.NewReader(make([]byte, len(data)))), ais.Invalid, ais.NounPayload)
			wantError(t, "stage too much", amend(i, ais.ArchiveRestored, bytes.NewReader(append(slices.Clone(data), 0))), ais.Invalid, ais.NounPayload)
			wantError(t, "stage too little", amend(i, ais.ArchiveRestored, bytes.NewReader(data[1:])), ais.Invalid, ais.NounBody)
		}
		check(ais.ArchiveReleased, rebuild)
		synctest.Wait()                               // the reaper removes dead extents in the background
		if live := r.live(); live > ais.ExtentMax/4 { // the stores have records of their own
			t.Errorf("%d bytes are live after the release", live)
		}
		for i, data := range contents {
			if err := amend(i, ais.ArchiveRestored, bytes.NewReader(data)); err != nil {
				t.Fatal(err)
			}
		}
		r.exact()
		check(ais.ArchiveRestored, rebuild)
	}

	source, err := r.Stat(ctx, b, "x", nil)
	if err != nil {
		t.Fatal(err)
	}
	q := putRequest(b, "copy", contents[0])
	q.Seal = func() (ais.Attributes, error) { return source.Attributes, nil }
	if copied, err := r.Put(ctx, q); err != nil || copied.Attributes.Archive != nil {
		t.Errorf("a copy: got %+v, %v, want no archive state", copied, err)
	}
}

// TestStageOfAnOverwrittenStub overwrites the key while the content arrives.
func TestStageOfAnOverwrittenStub(t *testing.T) {
	r := runningRig(t)
	b, old, newer := &ais.Bucket{ID: 1}, []byte("old"), []byte("new")
	release := func(data []byte) {
		r.put(b, "x", data)
		if _, err := r.Amend(t.Context(), &ais.AmendRequest{Bucket: b, Name: "x", Change: inState(ais.ArchiveReleased, data)}); err != nil {
			t.Fatal(err)
		}
	}
	release(old)
	overwrite := readerFunc(func([]byte) (int, error) { release(newer); return 0, io.EOF })
	_, err := r.Amend(t.Context(), &ais.AmendRequest{Bucket: b, Name: "x", Change: inState(ais.ArchiveRestored, old),
		Content: io.MultiReader(overwrite, bytes.NewReader(old))})
	wantError(t, "stage", err, ais.Precondition, ais.NounArchived)
}

// TestStubsAtANewHome lists and stages a stub at a home that has not been backfilled.
func TestStubsAtANewHome(t *testing.T) {
	tell(t, 3, 2, townKeys(1), func(s *teller) {
		data := content("large", 2*adoptMost)
		do := func(what string, step func(context.Context, *Target) error) {
			if _, err := s.c.write(s.b, "k0", step); err != nil {
				s.t.Fatalf("%s: %v", what, err)
			}
		}
		s.putSized("k0", "large", len(data))
		do("release", func(ctx context.Context, t *Target) error {
			_, err := t.Amend(ctx, &ais.AmendRequest{Bucket: s.b, Name: "k0", Change: inState(ais.ArchiveRestoring, data)})
			return err
		})
		s.fill(false)
		s.joinAsHome("k0")
		for state, want := range map[ais.ArchiveState]int{ais.ArchiveRestoring: 1, ais.ArchivePending: 0} {
			do("list", func(ctx context.Context, t *Target) error {
				page, err := t.list(ctx, t.cluster.Load().Version(), &ais.ListRequest{Bucket: s.b, Versions: true, Tags: ais.ArchiveFilter(state), Limit: 10})
				if err == nil && (len(page.Entries) != want || want > 0 && page.Entries[0].Size != int64(len(data))) {
					s.t.Errorf("%s: got %+v, want %d entries", state, page.Entries, want)
				}
				return err
			})
		}
		do("stage", func(ctx context.Context, t *Target) error {
			_, err := t.Amend(ctx, &ais.AmendRequest{Bucket: s.b, Name: "k0", Change: inState(ais.ArchiveRestored, data), Content: bytes.NewReader(data)})
			return err
		})
		s.fill(true)
		s.settled()
		s.leaveInOrder(s.home("k0"))
		s.want("k0", "large")
	})
}
