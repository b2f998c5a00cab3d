package archive

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact/job"
)

func (r *rig) set(name control.Name, value string) {
	r.Apply(control.ConfigSet{Values: map[string]string{string(name): value}})
}

func TestAnInspectionFindsDamage(t *testing.T) {
	r := newRig(t)
	k := NewInspect(r.needs)
	r.set(control.InspectArchiveSample, "0%")
	for _, key := range []string{"altered", "good", "missing", "short"} {
		r.add("first/"+key, ais.ArchiveReleased)
	}
	r.fault(r.add("first/unreadable", ais.ArchiveReleased), refuse(http.StatusInternalServerError, "InternalError"))
	r.fault(r.add("first/denied", ais.ArchiveReleased), refuse(http.StatusForbidden, "AccessDenied"))
	r.spoil("first/altered", "FIRST/ALTERED")
	r.spoil("first/missing", "")
	r.spoil("first/short", "f")
	if got := r.Run(k, automatic(), ""); got.Left != 4 || r.reads != 0 {
		t.Errorf("got %+v after %d downloads, want 4 objects named and none", got, r.reads)
	}
	r.want(ais.ArchiveFailed, "first/missing", "first/short", "first/unreadable")
	r.want(ais.ArchiveReleased, "first/good", "first/altered", "first/denied")

	r.spoil("first/missing", "first/missing")
	if got := r.Run(k, jobtest.On(0, parameterAll, "true"), ""); !strings.Contains(got.Error, `"first/altered": the archived copy on remote "first" reads back with another SHA-256`) {
		t.Errorf("got %q", got.Error)
	}
	r.want(ais.ArchiveFailed, "first/altered", "first/short")
	r.want(ais.ArchiveReleased, "first/missing")
	if notes := Notes(t.Context(), r.Env.State.View(), r, time.Now()); len(notes) != 1 || !strings.Contains(notes[0], "(3): see 'ais archive ls first") {
		t.Errorf("got the notes %q", notes)
	}
}

func TestAnInspectionUploadsARestoredObjectAgain(t *testing.T) {
	r := newRig(t)
	part := r.add("first/key", ais.ArchiveRestored)
	before := r.state("first/key")
	r.spoil("first/key", "")
	r.local["first/key"] = ais.Errorf(ais.Corrupt, "unreadable")
	if got := r.Run(NewInspect(r.needs), automatic(), ""); got.Left != 1 || new(r.state("first/key")).Verified() {
		t.Errorf("got %+v, want the object named, and without a verified copy", got)
	}
	clear(r.local)
	got, after := r.Run(NewInspect(r.needs), automatic(), ""), r.state("first/key")
	if before.Locator = after.Locator; got.Stage != job.Done || after != before || r.copies["/first/d/"+after.Locator+part] != "first/key" {
		t.Errorf("got %q, %+v and the copies %q", got.Error, after, r.copies)
	}
}

func TestARemoteThatIsAwayIsNoDamage(t *testing.T) {
	for _, fault := range []http.HandlerFunc{http.NotFound, refuse(http.StatusServiceUnavailable, "InternalError"), refuse(http.StatusNotFound, "NoSuchBucket")} {
		r := newRig(t)
		r.add("first/key", ais.ArchiveReleased)
		r.add("second/key", ais.ArchiveReleased)
		r.fault("/first/", fault)
		if got := r.Run(NewInspect(r.needs), jobtest.On(0), ""); !strings.Contains(got.Error, "was not inspected") || got.Progress.Objects != 1 {
			t.Errorf("got %+v", got)
		}
		r.spoil("second/key", "")
		r.start(NewInspect(r.needs), automatic())
		r.awaitState("second/key", ais.ArchiveFailed)
		r.want(ais.ArchiveReleased, "first/key")
	}
}

func TestConsecutiveInspectionsReadEveryCopyOnce(t *testing.T) {
	r := newRig(t)
	r.set(control.InspectArchiveSample, "25%")
	for i := range 40 {
		r.add(fmt.Sprint("first/", i), ais.ArchiveReleased)
	}
	for pass := range 4 {
		if got := r.Run(NewInspect(r.needs), automatic(parameterPass, fmt.Sprint(7+pass)), ""); got.Progress.Objects != 40 {
			t.Errorf("got %+v", got)
		}
	}
	if r.reads != 40 {
		t.Errorf("got %d downloads of 40 copies", r.reads)
	}
}

func TestAnInspectionResumes(t *testing.T) {
	r := newRig(t)
	for _, name := range []string{"first/a", "first/b", "second/a"} {
		r.add(name, ais.ArchiveReleased)
	}
	got := r.Run(NewInspect(r.needs), automatic(), fmt.Sprintf(`{"first":{"bucket":%d,"after":"a"}}`, uint64(r.bucket("first").ID)))
	if again := r.Run(NewInspect(r.needs), automatic(), got.At); got.Progress.Objects != 2 || again.Progress.Objects != 0 {
		t.Errorf("got %+v, and then %+v", got, again)
	}
}

func TestInspectionsAreDueOnceInAPeriod(t *testing.T) {
	r, now := newRig(t), time.Now()
	r.set(control.InspectArchivePeriod, "1h")
	if len(dueInspect(r.Env.State.View(), now)) != 1 {
		t.Error("the first inspection is not due")
	}
	x := automatic(parameterPass, "3")
	x.Kind, x.Created = InspectName, now.UnixMilli()
	made := r.Apply(control.XactionCreate{Xaction: x}).Xaction
	if notes := Notes(t.Context(), r.Env.State.View(), r, now.Add(2*time.Hour)); len(notes) != 1 {
		t.Errorf("got %q, want a note about the late inspection", notes)
	}
	r.Apply(control.XactionUpdate{ID: made.ID, Revision: made.Revision, State: control.XactionFailed, Error: "damage", Time: now.UnixMilli()})
	early, late := dueInspect(r.Env.State.View(), now.Add(59*time.Minute)), dueInspect(r.Env.State.View(), now.Add(time.Hour))
	if len(early) != 0 || len(late) != 1 || late[0].Parameters[parameterPass] != "4" {
		t.Errorf("got %+v before the end of the period, and %+v after it", early, late)
	}
}

func TestAnInspectionKeepsToItsBandwidth(t *testing.T) {
	r := newRig(t)
	r.set(control.InspectArchiveBandwidth, "1MiB")
	synctest.Test(t, func(t *testing.T) {
		in, began := &inspection{env: r.Env, task: job.NewRun(new(automatic())).Task}, time.Now()
		for range 80 {
			if err := in.pace(t.Context(), 128<<10); err != nil {
				t.Fatal(err)
			}
		}
		if got := time.Since(began); got != 10*time.Second-flow.Burst {
			t.Errorf("10 MiB took %s of simulated time", got)
		}
	})
}

func TestALostArchiveBucketIsReportedUntilItIsInspected(t *testing.T) {
	r := newRig(t)
	r.add("first/key", ais.ArchiveReleased)
	r.add("second/key", ais.ArchiveReleased)
	inspect := func(id string, x control.Xaction, want int) {
		t.Helper()
		x.ID, x.Kind = id, InspectName
		made, state := r.Apply(control.XactionCreate{Xaction: x}).Xaction, control.XactionFailed
		got := r.Run(NewInspect(r.needs), x, "")
		if got.Stage == job.Done {
			state = control.XactionCompleted
		}
		made = r.Apply(control.XactionUpdate{ID: id, Revision: made.Revision, State: control.XactionRunning}).Xaction
		r.Apply(control.XactionUpdate{ID: id, Revision: made.Revision, State: state, Error: got.Error})
		if notes := Notes(t.Context(), r.Env.State.View(), r, time.Now()); len(notes) != want {
			t.Errorf("%s: got %q after %q, want %d notes", id, notes, got.Error, want)
		}
	}
	r.fault("/first/", refuse(http.StatusNotFound, "NoSuchBucket"))
	inspect("lost", automatic(), 1)
	inspect("other", jobtest.On(r.bucket("second").ID), 1)
	r.fault("/first/", nil)
	inspect("back", jobtest.On(0), 0)
}
