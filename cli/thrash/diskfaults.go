package thrash

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact"
)

const (
	burstChanges = 80               // writes and deletes that a disk fault makes, so that it has data to harm under any load
	newestCount  = 60               // records of a disk that count as its newest
	trafficMax   = 10 * time.Second // for a disk fault's own writes, and again for its reads
)

// diskFaults are the kinds that a diskFault carries out.
func diskFaults() []string {
	return []string{nemesisUnplug, nemesisUnplugRot, nemesisRevert, nemesisTruncate, nemesisReplace}
}

// diskFault is one fault of a disk. It harms only the disks of one node, and runs under scheduler.alone, so another
// node has every acknowledged write.
type diskFault struct {
	*scheduler
	chance chance
	node   *member
	dir    string
	began  time.Time
	random *rand.Rand // chooses the variant
}

// errNoRecords says that a fault found nothing to damage. The fault has been undone, and does not count.
var errNoRecords = errors.New("the disk has no new records")

// onDisk prepares a fault of one disk. A node that does not recover from it is a violation.
func (s *scheduler) onDisk(c chance, fault func(f *diskFault, load, whole context.Context) error) func(load, whole context.Context) {
	return s.alone(c, func(load, whole context.Context, c chance, m *member) error {
		f := &diskFault{scheduler: s, chance: c, node: m, began: time.Now(), random: rand.New(rand.NewPCG(uint64(c.other), uint64(c.node)))}
		i := f.random.IntN(s.Disks)
		if s.Disks > 1 && slices.Contains(s.Nemeses, nemesisFull) { // the first disk is a mount point, which cannot be renamed
			i = max(i, 1)
		}
		f.dir = m.disk(i)
		if s.Disks > 1 {
			if err := s.otherDiskServes(whole, m, f.dir); err != nil {
				return err
			}
		}
		err := fault(f, load, whole)
		if err != nil && !errors.Is(err, errNoRecords) && whole.Err() == nil {
			s.ledger.violation(&Violation{Kind: Unhealed, Message: fmt.Sprintf("%s of %s: %v", c.nemesis, f.dir, err)})
		}
		return err
	})
}

// unplug takes a disk away until the node reports it lost, and brings it back: to the running node, while the node is
// down after a crash, or after the node has restarted without it. With nemesisUnplugRot, the newest records of the disks
// that stood in are damaged first.
func (f *diskFault) unplug(load, whole context.Context) error {
	held, crash, late := f.random.IntN(4) > 0, f.random.IntN(4) > 0, f.random.IntN(4) == 0
	f.event("drops out (backfill held: %t)", held)
	err := f.holdingBackfill(whole, held, func() (err error) {
		aside := f.dir + ".aside"
		if err := os.Rename(f.dir, aside); err != nil {
			return err
		}
		err = f.awaitDisk(whole, "lost", func(d api.Mountpath) bool { return d.State == api.StateLost })
		f.write(load, whole)
		if crash {
			f.crash(whole)
		}
		if f.chance.nemesis == nemesisUnplugRot && err == nil {
			err = f.rotOtherDisks()
		}
		if crash && late {
			err = errors.Join(err, f.restart(whole, f.node))
		}
		f.event("returns")
		err = errors.Join(err, os.RemoveAll(f.dir), os.Rename(aside, f.dir)) // a restart leaves an empty mount point
		if crash && !late {
			err = errors.Join(err, f.restart(whole, f.node))
		}
		return f.finish(whole, err)
	})
	if f.chance.nemesis == nemesisUnplugRot && err == nil {
		return f.inspect(whole, f.node) // tolerance does not reflect damage that has not been found
	}
	return err
}

func (f *diskFault) rotOtherDisks() error {
	disks, err := filepath.Glob(filepath.Join(f.node.dir, "*", ".ais"))
	if err != nil {
		return err
	}
	total := 0
	for _, dir := range disks {
		if dir = filepath.Dir(dir); dir == f.dir+".aside" {
			continue
		}
		records, err := newestRecords(dir, f.began, newestCount)
		if err != nil {
			return err
		}
		damaged, err := rotRecords(disk.OS(), records, f.random)
		if err != nil {
			return err
		}
		total += damaged
	}
	if total == 0 {
		return errNoRecords
	}
	f.event("is away, and %d new records on the other disks rot", total)
	return nil
}

// revert restores one disk from a snapshot. The state directory and the other disks stay as they are.
func (f *diskFault) revert(load, whole context.Context) (err error) {
	data, saved := filepath.Join(f.dir, ".ais"), f.node.dir+".snapshot"
	defer func() { err = errors.Join(err, os.RemoveAll(saved)) }()
	f.event("has a snapshot taken")
	if err := f.frozen(whole, f.node, func() error { return copyTree(whole, data, saved) }); err != nil {
		return err
	}
	f.write(load, whole)
	if err := f.crashProtected(whole); err != nil {
		return err
	}
	f.event("is restored from its snapshot")
	return f.finish(whole, errors.Join(os.RemoveAll(data), copyTree(whole, saved, data), f.restart(whole, f.node)))
}

// truncate crashes a node, and removes the last records of one disk, as a write cache that ignores flushes does.
func (f *diskFault) truncate(load, whole context.Context) error {
	f.write(load, whole)
	if err := f.crashProtected(whole); err != nil {
		return err
	}
	records, err := newestRecords(f.dir, f.began, 1+f.random.IntN(newestCount))
	if err == nil && len(records) == 0 {
		err = errNoRecords
	}
	if err == nil {
		f.event("loses its last %d records", len(records))
		err = dropRecords(disk.OS(), records, f.random.IntN(2) == 0)
	}
	if err := f.finish(whole, errors.Join(err, f.restart(whole, f.node))); err != nil {
		return err
	}
	return f.inspect(whole, f.node)
}

// replace destroys a disk, under the running node or in a crash, and replaces it as docs/guides/disks.md describes.
func (f *diskFault) replace(load, whole context.Context) error {
	crash, dead := f.random.IntN(2) == 0, f.dir+".dead"
	if crash {
		f.crash(whole)
	}
	f.event("dies")
	err := os.Rename(f.dir, dead)
	if crash {
		err = errors.Join(err, f.restart(whole, f.node))
	}
	if err != nil {
		return err
	}
	f.write(load, whole)
	f.read(whole)
	if err := f.awaitDisk(whole, "lost with no slot missed", func(d api.Mountpath) bool { return d.State == api.StateLost && d.Missed == 0 }); err != nil {
		return err
	}
	if err := f.disk(whole, f.node, api.DetachMountpath, f.dir); err != nil {
		return err
	}
	if err := errors.Join(os.RemoveAll(dead), os.RemoveAll(f.dir), os.Mkdir(f.dir, 0o700)); err != nil {
		return err
	}
	f.event("is replaced")
	return f.finish(whole, f.disk(whole, f.node, api.AttachMountpath, f.dir))
}

func (f *diskFault) event(format string, args ...any) {
	f.ledger.event("%s: %s of %s %s", f.chance.nemesis, filepath.Base(f.dir), f.node.name(), fmt.Sprintf(format, args...))
}

func (f *diskFault) crash(ctx context.Context) {
	f.ledger.event("kill -9 %s", f.node.name())
	f.fleet.end(ctx, f.node, syscall.SIGKILL, time.Minute)
}

// crashProtected kills the node once the cluster reports that it survives that. In half of the cases the clients pause
// and a new map settles first, so that every write that the disk is about to lose is older than the settled map.
func (f *diskFault) crashProtected(ctx context.Context) error {
	var after int64
	if f.random.IntN(2) == 0 {
		f.idle.Lock()
		defer f.idle.Unlock()
		f.ledger.event("the clients pause until a new map has settled")
		if err := f.until(ctx, wholeMax, "the map", func(c *api.Cluster) error { after = c.Map.Version; return nil }); err != nil {
			return err
		}
		if err := f.startRebalance(ctx); err != nil {
			return err
		}
	}
	err := f.until(ctx, wholeMax, "full redundancy", func(c *api.Cluster) error {
		if c.Map.Version <= after {
			return fmt.Errorf("the map still has version %d", c.Map.Version)
		}
		return errors.Join(f.protected(c), allAlive(c, len(f.fleet.members())))
	})
	if err == nil {
		f.crash(ctx)
	}
	return err
}

// write changes a run of distinct keys, and lets the clients go on for the rest of the fault's span.
func (f *diskFault) write(load, whole context.Context) {
	began := time.Now()
	ctx, cancel := context.WithTimeout(whole, trafficMax)
	defer cancel()
	first := f.random.IntN(warmKeys)
	for i := 0; i < burstChanges && ctx.Err() == nil; i++ {
		h := f.names.holdPlace(hotKeys + (first+i)%warmKeys)
		if i%4 == 3 {
			f.prober.removeKey(ctx, h, Always)
		} else {
			f.prober.put(ctx, h, Always)
		}
		h.release()
	}
	_ = flow.Sleep(load, f.chance.span-time.Since(began))
}

// read reads every key in use, before a repair or an overwrite can hide a stale value.
func (f *diskFault) read(whole context.Context) {
	ctx, cancel := context.WithTimeout(whole, trafficMax)
	defer cancel()
	for place := 0; place < hotKeys+warmKeys && ctx.Err() == nil; place++ {
		h := f.names.holdPlace(place)
		f.prober.look(ctx, h, &call{method: http.MethodGet, path: f.prober.path(h.name), header: map[string]string{}}, &asked{how: "GET"}, f.prober.pickNode)
		h.release()
	}
}

// finish puts the disk into service, and reads every key once the node is back. It returns its own error, if it has
// one, in place of errNoRecords.
func (f *diskFault) finish(ctx context.Context, earlier error) error {
	if earlier != nil && !errors.Is(earlier, errNoRecords) {
		return earlier
	}
	var refusal error
	err := f.awaitDisk(ctx, "in service", func(d api.Mountpath) bool {
		if d.State == api.StateLost {
			refusal = f.operate(ctx, func(c *api.Client) error {
				_, err := c.ChangeMountpath(ctx, f.fleet.idOf(f.node), api.EnableMountpath, api.MountpathChange{Path: f.dir})
				return err
			})
		}
		return d.State == api.StateEnabled && d.Error == ""
	})
	if err != nil {
		return errors.Join(err, refusal)
	}
	if err := f.until(ctx, healMax, "all nodes are alive", func(c *api.Cluster) error { return allAlive(c, len(f.fleet.members())) }); err != nil {
		return err
	}
	f.read(ctx)
	return earlier
}

// awaitDisk waits until the node's report of the disk meets a condition.
func (f *diskFault) awaitDisk(ctx context.Context, want string, ok func(api.Mountpath) bool) error {
	return f.retry(ctx, func(ctx context.Context, c *api.Client) error {
		disks, err := c.Mountpaths(ctx, f.fleet.idOf(f.node))
		if err == nil && !slices.ContainsFunc(disks, func(d api.Mountpath) bool { return d.Path == f.dir && ok(d) }) {
			err = fmt.Errorf("the disk is not %s: %+v", want, disks)
		}
		return err
	})
}

// holdingBackfill runs do, with automatic rebalances turned off if hold is set. The backfill of a real disk takes
// hours, while here it would end before the disk returns.
func (f *diskFault) holdingBackfill(ctx context.Context, hold bool, do func() error) error {
	if !hold {
		return do()
	}
	enable := func(value string) error {
		return f.retry(ctx, func(ctx context.Context, c *api.Client) error {
			_, err := c.ChangeConfig(ctx, api.SettingsChange{"rebalance.enabled": &value})
			return err
		})
	}
	err := enable("false")
	if err == nil {
		err = do()
	}
	if err := errors.Join(enable("true"), f.startRebalance(ctx)); err != nil {
		return err
	}
	return err
}

func (f *diskFault) startRebalance(ctx context.Context) error {
	return f.retry(ctx, func(ctx context.Context, c *api.Client) error {
		_, err := c.StartXaction(ctx, api.XactionStart{Kind: xact.Rebalance})
		return err
	})
}
