package archivestate

import (
	"errors"
	"testing"
	"time"

	"github.com/ais/ais"
)

func bucketWith(archive string) *ais.Bucket {
	return &ais.Bucket{Name: "b", Properties: map[string]string{ais.PropertyArchive: archive}}
}

// version applies steps as the store would.
type version struct {
	t *testing.T
	ais.Object
}

func (v *version) do(step Step, want ais.ArchiveState) {
	v.t.Helper()
	a, err := step.Change(&v.Object)
	if err != nil && !errors.Is(err, ErrUnchanged) {
		v.t.Fatal(err)
	}
	var got ais.ArchiveState
	if v.Attributes = a; a.Archive != nil {
		got = a.Archive.State
	}
	if got != want {
		v.t.Fatalf("got the state %s, want %s", got, want)
	}
}

func (v *version) refuses(why string, step Step) {
	v.t.Helper()
	if _, err := step.Change(&v.Object); !Overtaken(err) {
		v.t.Errorf("%s: got %v, want a refusal", why, err)
	}
}

func TestSteps(t *testing.T) {
	b, sum, now := bucketWith("far/cold/d"), [32]byte{1}, time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)
	closing := bucketWith("far/cold/d")
	closing.Properties[ais.PropertyArchiveClosing] = "true"
	v := &version{t, ais.Object{Name: "k", Size: 1}}

	v.refuses("no archive", Request(bucketWith(""), Glacier))
	v.refuses("resident", Restore(1, now))
	v.refuses("not requested", Begin(b, "first"))
	v.do(Request(b, DeepArchive), ais.ArchivePending)
	v.do(Begin(b, "first"), ais.ArchivePending)
	v.refuses("not verified", Release(b, "first"))
	v.do(Begin(b, "second"), ais.ArchivePending)
	v.refuses("an earlier attempt", Copied(b, "first", sum))
	v.refuses("overwritten", Copied(b, "second", sum).Of(&ais.Object{Created: ais.Stamp{1}}))
	v.do(Copied(b, "second", sum), ais.ArchiveCopied)
	v.refuses("closing", Release(closing, "second"))
	v.refuses("another archive", Release(bucketWith("far/cold/e"), "second"))
	v.do(Release(b, "second"), ais.ArchiveReleased)
	if v.Attributes.StorageClass != DeepArchive {
		t.Errorf("got the class %q", v.Attributes.StorageClass)
	}
	v.refuses("a stub", Copied(bucketWith(ais.ArchiveExternal), "third", sum))
	v.do(Request(b, Glacier), ais.ArchiveReleased)

	v.do(Restore(2, now), ais.ArchiveRestoring)
	v.refuses("closing", Cancel(closing))
	v.do(Cancel(b), ais.ArchiveReleased)
	v.do(Cancel(b), ais.ArchiveReleased)
	v.refuses("canceled", Awaited)
	v.do(Fail("second", "gone"), ais.ArchiveFailed)
	v.do(Intact("first"), ais.ArchiveFailed)
	v.do(Intact("second"), ais.ArchiveReleased)
	v.refuses("a stub has no bytes to upload", Renew(b, "third"))
	v.do(Restore(2, now), ais.ArchiveRestoring)
	v.do(Fail("second", "gone"), ais.ArchiveFailed)
	v.do(Cancel(b), ais.ArchiveFailed)
	v.do(Recall, ais.ArchiveFailed)
	v.do(Restore(2, now), ais.ArchiveRestoring)
	v.do(Note("denied"), ais.ArchiveRestoring)
	v.do(Cancel(b), ais.ArchiveFailed)
	v.do(Restore(2, now), ais.ArchiveRestoring)
	v.do(Staged(func() time.Time { return now.AddDate(0, 0, 1) }), ais.ArchiveRestored)
	v.refuses("finished", Cancel(b))
	v.do(Renew(b, "third"), ais.ArchiveRestored)
	v.refuses("the new copy is not verified", Release(b, "third"))
	v.refuses("an earlier attempt", Renewed("second", sum))
	v.do(Renewed("third", sum), ais.ArchiveRestored)
	end := time.Date(2030, 1, 5, 0, 0, 0, 0, time.UTC) // the days count from the staging
	v.do(Expire(b, end.Add(-time.Second)), ais.ArchiveRestored)
	v.do(Expire(b, end), ais.ArchivePending) // its copy is verified again
	v.do(Restore(1, end), ais.ArchiveRestored)
	v.do(Expire(b, end), ais.ArchiveRestored)
	if v.do(Recall, 0); v.Attributes.StorageClass != "" {
		t.Errorf("a resident version has the class %q", v.Attributes.StorageClass)
	}

	agent := bucketWith(ais.ArchiveExternal)
	v.do(Copied(agent, "tape", sum).Then(Release(agent, "tape")), ais.ArchiveReleased)
	v.do(Staged(func() time.Time { return now }), ais.ArchiveRestored)
	v.do(Expire(agent, end), ais.ArchiveReleased)
}
