package runner

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/lifecycle"
	"github.com/ais/ais/xact"
)

func expiring(days int, prefixes ...string) map[string]string {
	text := "<LifecycleConfiguration>"
	for i, p := range prefixes {
		text += fmt.Sprintf("<Rule><ID>%d</ID><Filter><Prefix>%s</Prefix></Filter><Status>Enabled</Status><Expiration><Days>%d</Days></Expiration></Rule>", i, p, days)
	}
	return map[string]string{lifecycle.Property: text + "</LifecycleConfiguration>"}
}

// ruled makes a bucket with count keys under each of a/, b/ and c/, and then gives it rules.
func (s *site) ruled(name string, count int, rules map[string]string) {
	b := *s.propose(control.BucketCreate{Bucket: ais.Bucket{Name: name, Policy: "copies=1"}}).Bucket
	s.keys.mu.Lock()
	for _, prefix := range []string{"a/", "b/", "c/"} {
		for i := range count {
			s.keys.stored[b.ID] = append(s.keys.stored[b.ID], fmt.Sprintf("%s%04d", prefix, i))
		}
	}
	s.keys.mu.Unlock()
	b.Properties = rules
	s.propose(control.BucketUpdate{Bucket: b})
}

func TestExpireListsOnlyRulePrefixes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 3, 0)
		s.ruled("one", 100, expiring(1, "c/", "a/00", "a/"))
		s.until("it completes", func() bool { return s.history("") == " completed" })
		if stored, listed := s.keys.count(); stored != 100 || listed != 200 || s.newest().Progress.Objects != 200 {
			t.Errorf("%d keys are left and %d were listed, want 100 and 200; job %+v", stored, listed, s.newest())
		}
	})
}

// A scan that deletes nothing for much longer than the limit for a stuck job is alive, and resumes after a restart.
func TestALongScanFinishesAndResumes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 1, 0)
		s.keys.pageTime = 10 * time.Second
		s.ruled("one", 100, expiring(36500, ""))
		s.ruled("two", 100, expiring(36500, ""))
		s.until("it is in the second bucket", func() bool { _, listed := s.keys.count(); return listed >= 450 })
		s.kill(1)
		s.start(1)
		s.until("it completes", func() bool { return s.history("") == " completed" })
		if _, listed := s.keys.count(); listed > 600+keysPerPage || listed < 600 {
			t.Errorf("%d keys were listed, want 600 and at most one page again", listed)
		}
	})
}

func TestExpireFollowsSlotsThatMove(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 3, 0)
		s.keys.pageTime = time.Second
		s.kill(3)
		s.mark(3, cmap.Down)
		s.ruled("one", 300, expiring(1, ""))
		left := func(n int) func() bool { return func() bool { stored, _ := s.keys.count(); return stored <= n } }
		s.until("a third is deleted", left(600))
		s.mark(3, cmap.Alive) // takes slots from the middle of two scans
		s.start(3)
		s.until("more is deleted", left(400))
		s.kill(1) // leaves slots behind the cursors of the others
		s.mark(1, cmap.Down)
		s.until("it completes", func() bool { return s.history("") == " completed" })
		if stored, _ := s.keys.count(); stored != 0 {
			t.Errorf("%d expired keys are left", stored)
		}
	})
}

func TestManyLifecycleBucketsTakeOneJobADay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 1, 0)
		for i := range 1100 { // more than the job table keeps
			s.propose(control.BucketCreate{Bucket: ais.Bucket{Name: fmt.Sprint("bucket-", i), Policy: "copies=1", Properties: expiring(36500, "")}})
		}
		s.ruled("first", 10, expiring(36500, ""))
		s.until("it completes", func() bool { return s.history("") == " completed" })
		idle := s.state.View().Index()
		if pause(t.Context(), 10*time.Minute); s.state.View().Index() != idle {
			t.Errorf("%d Raft entries in ten idle minutes; history:%s", s.state.View().Index()-idle, s.history(""))
		}
		s.ruled("second", 10, expiring(36500, ""))
		s.until("the change is applied", func() bool { return s.history(xact.Expire) == " completed completed" })
		if _, listed := s.keys.count(); listed != 60 {
			t.Errorf("%d keys were listed, want the 30 of each bucket once", listed)
		}
	})
}
