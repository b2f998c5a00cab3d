//go:build simulation

package thrash_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/disk"
)

type household struct {
	name             string
	nodes, disksEach int
	policy           string
	idle             time.Duration // a cluster takes far longer to simulate
}

func eachHousehold(t *testing.T, test func(*testing.T, *home, household)) {
	for _, c := range []household{
		{"one-disk", 1, 1, "copies=1", 65 * time.Minute},
		{"coded", 1, 3, "ec=2+1", 65 * time.Minute},
		{"cluster", 3, 1, "copies=2", 3 * time.Minute},
	} {
		t.Run(c.name, func(t *testing.T) {
			atHome(t, c.nodes, c.disksEach, c.policy, func(t *testing.T, h *home) { test(t, h, c) })
		})
	}
}

func TestSimulatedIdleDisksGetNoIO(t *testing.T) {
	eachHousehold(t, func(t *testing.T, h *home, c household) {
		h.set("ec.idle", "5s")
		h.set("ec.set_size", "1MiB")
		h.set("ec.arrival_size", "192KiB")
		for i := range 30 {
			check(t, h.put(fmt.Sprint(i%20), 1<<(i%21)))
		}
		check(t, h.put("large", 3<<20))
		check(t, h.Delete(t.Context(), "photos", "0", ""))
		pass(3 * time.Minute) // for the purge of the tombstone
		h.fallAsleep()
		if coded := slices.ContainsFunc(strings.Split(h.scrape(), "\n"), hasShards); coded != strings.HasPrefix(c.policy, "ec") {
			t.Errorf("there are shards: %v, with %s", coded, c.policy)
		}
		for range c.idle / time.Minute {
			h.scrape()
			_, err := h.Cluster(t.Context())
			check(t, err)
			pass(time.Minute)
		}
		if ops, _ := h.take(); len(ops) > 0 {
			t.Errorf("idle for %v: got %s", c.idle, describe(ops))
		}

		h.set("mountpath.sleep", "0")
		pass(30 * time.Second)
		h.take()
		pass(10 * time.Second)
		for _, s := range h.spindles {
			if ops, _ := s.take(); len(ops) == 0 {
				t.Errorf("%s gets no probes, although mountpath.sleep is off", s.dir)
			}
		}
	})
}

func hasShards(metric string) bool {
	return strings.HasPrefix(metric, "ais_mountpath_shards{") && !strings.HasSuffix(metric, " 0")
}

func TestSimulatedSpinUpFailsNoRequest(t *testing.T) {
	eachHousehold(t, func(t *testing.T, h *home, _ household) {
		ctx := t.Context()
		before, err := h.Cluster(ctx)
		check(t, err)
		for _, request := range []struct {
			name string
			send func() error
		}{
			{"small PUT", func() error { return h.put("small", 100) }},
			{"large PUT", func() error { return h.put("large", 9<<20) }},
			{"GET", func() error { return h.get("large") }},
			{"DELETE", func() error { return h.Delete(ctx, "photos", "small", "") }},
			{"new bucket", func() error { _, err := h.CreateBucket(ctx, client.BucketCreate{Name: "films"}); return err }},
			{"removal of a bucket", func() error { return h.DeleteBucket(ctx, "films", false) }},
		} {
			h.fallAsleep()
			began := time.Now()
			if err := request.send(); err != nil {
				t.Errorf("%s: %v", request.name, err)
			}
			t.Logf("%s: %v", request.name, time.Since(began))
			if _, spinUps := h.take(); spinUps == 0 {
				t.Errorf("%s has needed no disk", request.name)
			}
		}
		pass(time.Minute)
		if strings.Contains(h.scrape(), "ais_mountpath_verdicts_total{") {
			t.Error("a disk was paused, disabled or found slow")
		}
		after, err := h.Cluster(ctx)
		check(t, err)
		if after.Map.Version != before.Map.Version {
			t.Errorf("the cluster map has changed from version %d to %d", before.Map.Version, after.Map.Version)
		}
	})
}

func TestSimulatedDiskThatNeverWakesIsPaused(t *testing.T) {
	atHome(t, 1, 3, "copies=2", func(t *testing.T, h *home) {
		h.fallAsleep()
		hung := h.spindles[2]
		hung.change(func() { hung.hangs = true })
		h.strict = false
		began := time.Now()
		for i := range 10 {
			for h.put(fmt.Sprint(i), 100) != nil && time.Since(began) < time.Minute { // as after any loss of a disk, a write may get 503
				pass(time.Second)
			}
		}
		if took := time.Since(began); took >= time.Minute {
			t.Errorf("writes have failed for %v", took)
		}
		disks, err := h.Mountpaths(t.Context(), h.nodes[0])
		check(t, err)
		for _, m := range disks {
			if want := strings.HasPrefix(m.Path, hung.dir); m.Paused != want {
				t.Errorf("%s is paused: got %v, want %v", m.Path, m.Paused, want)
			}
		}
	})
}

func TestSimulatedOKToStopFindsADiskThatDiedAsleep(t *testing.T) {
	atHome(t, 1, 2, "copies=2", func(t *testing.T, h *home) {
		check(t, h.put("key", 100))
		query := client.StopQuery{Nodes: h.nodes, Mountpath: "/disk0/data", Destroy: true}
		for _, dead := range []bool{false, true} {
			h.fallAsleep()
			other := h.spindles[1]
			other.change(func() { other.dead = dead })
			answer, err := h.OKToStop(t.Context(), query)
			check(t, err)
			if answer.OK == dead {
				t.Errorf("the other disk is dead: %v, and the answer is %+v", dead, answer)
			}
		}
	})
}

// Each removal is refused or harmless here. What counts is that all disks were probed before its answer.
func TestSimulatedRemovalsProbeSleepingDisks(t *testing.T) {
	atHome(t, 2, 2, "copies=2", func(t *testing.T, h *home) {
		ctx, other := t.Context(), h.nodes[1]
		check(t, h.put("key", 100))
		retire := func(verb client.MountpathVerb, path string, force bool) func() {
			return func() { _, _ = h.ChangeMountpath(ctx, other, verb, client.MountpathChange{Path: path, Force: force}) }
		}
		for _, removal := range []struct {
			name string
			ask  func()
		}{
			{"ok-to-stop", func() { _, _ = h.OKToStop(ctx, client.StopQuery{Nodes: []string{other}}) }},
			{"decommission", func() { _, _ = h.ChangeNode(ctx, other, client.Decommission) }},
			{"forget", func() { _, _ = h.ForceForget(ctx, other) }},
			{"detach", retire(client.DetachMountpath, "/none", false)},
			{"disable", retire(client.DisableMountpath, "/none", false)},
			{"forced disable", retire(client.DisableMountpath, "/disk1/data", true)},
		} {
			h.fallAsleep()
			removal.ask()
			for i, s := range h.spindles {
				ops, _ := s.take()
				readBack := func(op disk.Op) bool { return op.Kind == disk.OpRead && strings.HasSuffix(op.Name, "/health") }
				if !slices.ContainsFunc(ops, readBack) {
					t.Errorf("%s has not probed disk %d: %s", removal.name, i, describe(ops))
				}
			}
		}
	})
}

func TestSimulatedInspectionOfASleepingDisk(t *testing.T) {
	const (
		period  = 40 * time.Minute
		dataMiB = 48
	)
	atHome(t, 1, 1, "copies=1", func(t *testing.T, h *home) {
		h.set("inspect.period", period.String())
		for i := range dataMiB {
			check(t, h.put(fmt.Sprint(i), 1<<20))
		}
		h.fallAsleep()
		var readBytes int64
		var spinUps, readingSeconds int
		for second := range 2 * period / time.Second {
			pass(time.Second)
			ops, ups := h.take()
			spinUps += ups
			before := readBytes
			for _, op := range ops {
				if op.Kind == disk.OpRead {
					readBytes += op.Len
				}
			}
			if readBytes-before >= 1<<20 {
				readingSeconds++
			}
			if second%60 == 0 {
				disks, err := h.Mountpaths(t.Context(), h.nodes[0])
				check(t, err)
				if age := time.Since(disks[0].Inspection.Oldest); age > period {
					t.Fatalf("the oldest data was read %v ago, want at most %v", age, period)
				}
			}
		}
		// A pass is due after half of the period. It takes 1.5 s at inspect.bandwidth, and 12 s at the slowest pace.
		passes := int(readBytes>>20) / dataMiB
		if passes < 3 || spinUps > passes || readingSeconds > 3*passes {
			t.Errorf("got %d passes in %d seconds with %d spin-ups, want 3 or more, each with 3 seconds and one spin-up at most", passes, readingSeconds, spinUps)
		}
	})
}
