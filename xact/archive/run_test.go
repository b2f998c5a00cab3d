package archive

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	steps "github.com/ais/ais/internal/lifecycle/archivestate"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact/job"
)

func TestABadObjectIsNamedAndHoldsUpNoOther(t *testing.T) {
	for cause, spoil := range map[string]func(r *rig, part string){
		"AccessDenied":   func(r *rig, part string) { r.fault(part, refuse(http.StatusForbidden, "AccessDenied")) },
		"InternalError":  func(r *rig, part string) { r.fault(part, refuse(http.StatusInternalServerError, "InternalError")) },
		"too few shards": func(r *rig, _ string) { r.local["first/bad"] = ais.Errorf(ais.Unavailable, "too few shards") },
	} {
		r := newRig(t)
		k, before := archiving(r.needs, quickRests()), time.Now()
		spoil(r, r.add("first/bad", ais.ArchivePending))
		r.add("first/good", ais.ArchivePending)
		got := r.Run(k, automatic(), "")
		if a := r.state("first/bad"); !strings.Contains(got.Error, `"first/bad"`) || !strings.Contains(got.Error, cause) || !strings.Contains(a.Error, cause) {
			t.Errorf("%s: the job says %q, and the version %q", cause, got.Error, a.Error)
		}
		r.want(ais.ArchivePending, "first/bad")
		r.want(ais.ArchiveReleased, "first/good")
		if len(k.Detect(r.Env, before)) != 0 || len(k.Detect(r.Env, time.Now().Add(time.Hour))) != 1 {
			t.Errorf("%s: want no work while the object rests, and work afterwards", cause)
		}
		if r.add("first/later", ais.ArchivePending); len(k.Detect(r.Env, before)) != 1 {
			t.Errorf("%s: a new object waits for the bad one", cause)
		}
		delete(r.objects, "first/bad")
		if got := r.Run(k, automatic(), ""); got.Stage != job.Done {
			t.Errorf("%s: after the delete: %s", cause, got.Error)
		}
		r.want(ais.ArchiveReleased, "first/later")
	}
}

func TestMoreBadObjectsThanRestsHoldUpNoOther(t *testing.T) {
	r := newRig(t)
	for i := range restsMax + 20 {
		name := fmt.Sprint("first/bad-", i)
		r.add(name, ais.ArchivePending)
		r.local[name] = ais.Errorf(ais.Corrupt, "damaged")
	}
	r.add("first/good", ais.ArchivePending)
	rests := newRests()
	if got := r.Run(archiving(r.needs, rests), automatic(), ""); !strings.Contains(got.Error, "damaged") || len(rests.all) > restsMax+1 {
		t.Errorf("got %q, and %d rests", got.Error, len(rests.all))
	}
	r.want(ais.ArchiveReleased, "first/good")
}

func TestAFrozenRemoteHoldsUpNoOther(t *testing.T) {
	for _, requested := range []bool{false, true} {
		r, x := newRig(t), automatic()
		if requested {
			x = jobtest.On(r.bucket("first").ID)
		}
		for i := range 2 * workers {
			r.add(fmt.Sprint("first/", i), ais.ArchiveRestoring)
		}
		arrived := r.freeze("/first/")
		r.start(staging(r.needs, quickRests()), x)
		<-arrived
		r.add("second/key", ais.ArchiveRestoring)
		r.awaitState("second/key", ais.ArchiveRestored)
	}
}

func TestAFailingRemoteRestsAlone(t *testing.T) {
	r := newRig(t)
	k, before := NewStage(r.needs), time.Now()
	r.add("first/key", ais.ArchiveRestoring)
	r.fault("/first/", refuse(http.StatusForbidden, "InvalidAccessKeyId"))
	if got := r.Run(k, automatic(), ""); !strings.Contains(got.Error, "does not know the access key") || len(k.Detect(r.Env, before)) != 0 {
		t.Errorf("got %q, want the cause, and then a rest", got.Error)
	}
	if r.add("second/key", ais.ArchiveRestoring); !k.Paced || len(k.Detect(r.Env, before)) != 1 {
		t.Error("the other remote rests too")
	}
	r.fault("/first/", nil)
	if got := r.Run(k, jobtest.On(0), ""); got.Stage != job.Done {
		t.Error(got.Error)
	}
	r.want(ais.ArchiveRestored, "first/key", "second/key")
}

func (r *rig) cancel(bucket, key string) {
	b := r.bucket(bucket)
	if _, err := r.Amend(r.t.Context(), &ais.AmendRequest{Bucket: b, Name: key, Change: steps.Cancel(b).Change}); err != nil {
		r.t.Error(err)
	}
}

func TestAHangingRestoreHoldsUpNoOtherAndCanBeCanceled(t *testing.T) {
	r := newRig(t)
	arrived := r.freeze(r.add("first/hangs", ais.ArchiveRestoring))
	before := r.state("first/hangs")
	ended := r.start(staging(r.needs, quickRests()), automatic())
	<-arrived
	r.add("first/later", ais.ArchiveRestoring)
	r.awaitState("first/later", ais.ArchiveRestored)
	r.cancel("first", "hangs")
	before.State = ais.ArchiveReleased
	if got := <-ended; got.Stage != job.Done || r.state("first/hangs") != before {
		t.Errorf("got %q and %+v, want %+v", got.Error, r.state("first/hangs"), before)
	}
}

func TestARestoreThatIsCanceledAtItsEndStaysCanceled(t *testing.T) {
	r := newRig(t)
	r.fault(r.add("first/key", ais.ArchiveRestoring), func(w http.ResponseWriter, q *http.Request) {
		r.cancel("first", "key")
		http.ServeContent(w, q, "", time.Unix(1e9, 0), strings.NewReader("first/key"))
	})
	if got := r.Run(NewStage(r.needs), automatic(), ""); got.Stage != job.Done {
		t.Error(got.Error)
	}
	r.want(ais.ArchiveReleased, "first/key")
}

func TestAnUnreadableCopyEndsItsRestore(t *testing.T) {
	r := newRig(t)
	r.fault(r.add("first/bad", ais.ArchiveRestoring), refuse(http.StatusInternalServerError, "InternalError"))
	r.add("first/good", ais.ArchiveRestoring)
	if got := r.Run(NewStage(r.needs), automatic(), ""); !strings.Contains(got.Error, `"first/bad"`) || !strings.Contains(got.Error, "InternalError") {
		t.Errorf("got %q", got.Error)
	}
	r.want(ais.ArchiveFailed, "first/bad")
	r.want(ais.ArchiveRestored, "first/good")
}

func TestTheCleanupDeletesOnlyCopiesAndPassesWhatFails(t *testing.T) {
	r := newRig(t)
	r.freeze("/first/")
	r.add("second/used", ais.ArchiveReleased)
	r.fault(r.add("second/locked", ais.ArchiveReleased), refuse(http.StatusForbidden, "AccessDenied"))
	for i := range 8 {
		r.add(fmt.Sprint("second/unused", i), ais.ArchiveReleased)
	}
	r.objects = map[string]ais.Object{"second/used": r.objects["second/used"]}
	locator := strings.Repeat("A", 26)
	strangers := []string{"report.null.YQ.data", "below/" + locator + ".null.YQ.data", locator + ".null.YQ.data.bak"}
	for _, key := range strangers {
		r.copies["/second/d/"+key] = "x"
	}
	r.start(NewClean(r.needs), control.Xaction{ID: "job"})
	r.await("the unused copies are gone", func() bool {
		for _, content := range r.copies {
			if strings.Contains(content, "unused") {
				return false
			}
		}
		return true
	})
	s := &store{}
	s.at.Prefix = "d"
	for _, key := range strangers {
		if _, ours := s.parse("d/" + key); ours {
			t.Errorf("%s is taken for a copy", key)
		}
	}
}

func TestObjectsThatDoNotFitHoldUpNoOther(t *testing.T) {
	r := newRig(t)
	for i := range 2 * workers {
		r.fault(r.add(fmt.Sprint("first/large-", i), ais.ArchivePending), refuse(http.StatusInsufficientStorage, "XMinioStorageFull"))
	}
	r.add("first/small", ais.ArchivePending)
	k := archiving(r.needs, quickRests())
	for range 2 { // each run has several tries, and each try reaches at least one more object
		if got := r.Run(k, jobtest.On(0), ""); !strings.Contains(got.Error, `"large-`) || !strings.Contains(got.Error, "is full") {
			t.Errorf("got %q, want the object and the cause", got.Error)
		}
	}
	r.want(ais.ArchiveReleased, "first/small")
}
