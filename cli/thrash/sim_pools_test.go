//go:build simulation

package thrash

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/node"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/test/simulated"
	"github.com/ais/ais/xact"
)

// allowsPools reports whether one main disk on each node is enough for all policies and for the data.
func (c shape) allowsPools() bool { return c.nodes >= 3 && c.filled == 0 }

func (b *bay) pool() string {
	if b.capacity {
		return api.PoolCapacity
	}
	return api.PoolMain
}

// formPools gives a new server of a pooled cluster its main disk, which is the last. Several capacity disks are
// large enough for ten times the main pool. A single one is not, so that it is cheap to fill.
func (s *server) formPools() {
	if !s.world.shape.pooled || s.gateway {
		return
	}
	for _, b := range s.bays {
		b.capacity = true
		if len(s.bays) > 1 {
			b.Disk = simulated.NewDisk(b.Dir(), 4*diskBytes)
			s.machine.Plug(b.Disk)
		}
	}
	s.addBay()
}

// listPools moves the capacity disks to their own setting, unless the node would then make up a main mountpath.
func (s *server) listPools(c *node.Config) {
	var main, capacity []string
	for _, dir := range c.Mountpaths {
		if s.bayAt(dir).capacity {
			capacity = append(capacity, dir)
		} else {
			main = append(main, dir)
		}
	}
	if len(main) > 0 {
		c.Mountpaths = main
		c.CapacityMountpaths = capacity
	}
}

func (s *server) bayAt(dir string) *bay {
	return s.bays[slices.IndexFunc(s.bays, func(b *bay) bool { return b.Dir() == dir })]
}

// changeOf returns the request for a mountpath.
func (s *server) changeOf(verb api.MountpathVerb, name string) api.MountpathChange {
	change := api.MountpathChange{Path: name}
	if verb == api.AttachMountpath || verb == api.PoolMountpath {
		change.Pool = s.bayAt(name).pool()
	}
	return change
}

type poolOf struct{ *bay }

// changePool moves a disk to the other pool, and back in the end.
func (f *fault) changePool() bool {
	if !f.shape.allowsPools() || len(f.server.bays) < 2 || len(f.exposure.damaged) > 0 || !f.take(poolOf{f.bay}) {
		return false
	}
	f.undo = func() {
		f.exposure.changes++
		f.bay.capacity = !f.bay.capacity
		f.admin.putInService(f.server, f.bay)
	}
	f.undo()
	f.beside(f.server).maybeCrash() // a crash would replace what this fault holds
	return true
}

// checkPools requires that no capacity disk of a healthy cluster has slots, and no main disk beside them has shards.
func (w *world) checkPools() {
	if !w.shape.pooled {
		return
	}
	w.await("the data is in its pools", recoverMax, func() error {
		var err error
		for _, s := range w.targets() {
			for _, b := range s.bays {
				err = errors.Join(err, s.checkPool(b))
			}
		}
		return err
	})
}

func (s *server) checkPool(b *bay) error {
	if !b.capacity {
		if shards := shardsOn(b); len(shards) > 0 {
			return fmt.Errorf("%s%s has the shards %v", s.name(), b.Dir(), shards)
		}
		return nil
	}
	m, err := s.world.admin.mountpath(s, b)
	if err == nil && m.Leaving > 0 {
		err = fmt.Errorf("%s%s has %d slots", s.name(), b.Dir(), m.Leaving)
	}
	return err
}

// metric reads one series from the admin port.
func (s *server) metric(series string) (float64, error) {
	request, err := http.NewRequestWithContext(s.world.ctx, http.MethodGet, "http://"+s.config().Admin+"/metrics", nil)
	must(err)
	request.Header.Set("Authorization", "Bearer "+s.config().MetricsToken)
	reply, err := s.world.client.http.Do(request)
	if err != nil {
		return 0, err
	}
	text, err := io.ReadAll(reply.Body)
	if err := errors.Join(err, reply.Body.Close()); err != nil {
		return 0, err
	}
	_, rest, _ := strings.Cut(string(text), "\n"+series+" ")
	value, _, _ := strings.Cut(rest, "\n")
	return strconv.ParseFloat(value, 64)
}

// runJob returns the refusal of a job, or waits until it has completed.
func (w *world) runJob(start api.XactionStart) error {
	start.Key = fmt.Sprint(w.now())
	job, err := w.admin.startJob(start)
	if err != nil {
		return err
	}
	id := job.ID
	w.await("a job completes", recoverMax, func() error {
		return w.admin.do(func(ctx context.Context, c *api.Client) error {
			now, err := c.Xaction(ctx, id)
			if err != nil || now.State == "completed" {
				return err
			}
			id = cmp.Or(now.DuplicateOf, id) // a pending job may still become a duplicate
			return fmt.Errorf("%s is %s: %s", now.Kind, now.State, now.Error)
		})
	})
	return nil
}

func (w *world) encode() error {
	return w.runJob(api.XactionStart{Kind: xact.EC, Bucket: w.bucket})
}

// awaitNote waits until the status has a note with some words.
func (w *world) awaitNote(words string) {
	w.await("the status says "+words, idleMax, func() error {
		c, err := w.admin.status()
		if err == nil && !strings.Contains(strings.Join(c.Notes, "\n"), words) {
			err = fmt.Errorf("it says %q", c.Notes)
		}
		return err
	})
}

// loseMainDisk destroys the only main disk of a node. Full redundancy must return without a new one, and no shard may be
// rebuilt.
func (f *fault) loseMainDisk() bool {
	defer f.pauseClients()()
	f.awaitHealth()
	f.await("the bucket is erasure-coded", 0, f.encode)
	f.checkPools()
	f.bay = f.server.bays[f.shape.disks]
	f.await("a capacity disk has only shards, and ok-to-stop allows the loss of the main disk", idleMax, func() error {
		capacity := f.server.bays[0]
		if len(shardsOn(capacity)) == 0 || len(payloads(capacity)) > 0 {
			return fmt.Errorf("it has %d shards and %d values", len(shardsOn(capacity)), len(payloads(capacity)))
		}
		if !f.wipeDisk() {
			return errors.New("the loss is not allowed")
		}
		return nil
	})
	f.awaitNote("has no main disk in service")
	f.await("the slots are restored", recoverMax, f.repairDone)
	f.checkContent()
	f.plugIn()
	f.undo = nil
	f.awaitHealth()
	f.checkPools()
	f.await("no shard was rebuilt", 0, f.noShardRebuilt)
	return true
}

func (w *world) noShardRebuilt() error {
	for _, s := range w.targets() {
		count, err := s.metric("ais_coded_shards_mended_total")
		if err != nil || count > 0 {
			return errors.Join(fmt.Errorf("%s has rebuilt %v", s.name(), count), err)
		}
	}
	return nil
}

// lackCapacityDisks leaves a node too few capacity disks for the code. ais must say so, refuse an ec job, and keep its tolerance.
func (f *fault) lackCapacityDisks() bool {
	defer f.pauseClients()()
	f.awaitHealth()
	f.await("the bucket is erasure-coded", 0, f.encode)
	f.bay.capacity = false
	f.admin.putInService(f.server, f.bay)
	f.awaitNote("too few capacity disks")
	f.changeKeys(0, simulatedKeys)
	f.awaitHealth()
	f.await("erasure coding is refused, and the tolerance stays", 0, func() error {
		if err := f.encode(); !ais.IsKind(err, ais.Precondition) {
			return errors.Join(errors.New("the job was not refused"), err)
		}
		c, err := f.admin.status()
		if err == nil && c.Buckets[0].Tolerance.Disks < c.Buckets[0].Tolerance.PromisedDisks {
			err = fmt.Errorf("the tolerance is %+v", c.Buckets[0].Tolerance)
		}
		return err
	})
	f.bay.capacity = true
	f.admin.putInService(f.server, f.bay)
	return true
}

const floodBytes = 120 << 10 // stored in one record, and so replicated at first

// flood writes as many MiB as its variant says, at once and without a refusal. With variant 0 it writes until both pools
// are full. Deletes must then make room in both.
func (f *fault) flood() bool {
	defer f.pauseClients()()
	f.await("ec.idle is long", formMax, func() error { return f.admin.configure("ec.idle", "1h", "ec.set_size", "1GiB") })
	f.createBucket(bulkBucket, f.shape.policy)
	f.awaitHealth()
	stored, err := f.writeZeros(cmp.Or(f.action.variant, 2000) << 20 / floodBytes)
	f.say("%d MiB are stored: %v", stored*floodBytes>>20, err)
	f.await("the load ends as it should", 0, func() error {
		if f.action.variant == 0 && err != nil && strings.Contains(err.Error(), "507") {
			return nil
		}
		if f.action.variant == 0 {
			return errors.Join(errors.New("no write got 507"), err)
		}
		return err
	})
	f.await("the objects are deleted", 0, func() error {
		return cmp.Or(flow.Map(stored+floodClients, floodClients, func(i int) error {
			_, err := f.send(&call{method: http.MethodDelete, path: fmt.Sprint("/", bulkBucket, "/", i)})
			return err
		})...)
	})
	f.await("writes succeed", idleMax, f.tryWrites)
	return true
}

const floodClients = 8

// writeZeros stores objects in rounds, up to the first round with an error. It returns how many were stored before that.
func (w *world) writeZeros(count int) (stored int, err error) {
	zeros := make([]byte, floodBytes)
	for ; stored < count; stored += floodClients {
		w.progress.Add(1)
		err = cmp.Or(flow.Map(floodClients, floodClients, func(i int) error {
			_, err := w.send(&call{method: http.MethodPut, path: fmt.Sprint("/", bulkBucket, "/", stored+i), body: zeros})
			return err
		})...)
		if err != nil {
			break
		}
	}
	return stored, err
}

// overflow writes large objects, parts, and as many MiB of small objects as its variant says, while an earlier step
// keeps a node or a disk away. No write may be refused, and all must survive another disk.
func (f *fault) overflow() bool {
	defer f.pauseClients()()
	f.await("sets are large", formMax, func() error { return f.admin.configure("ec.set_size", "1GiB") })
	f.createBucket(bulkBucket, f.shape.policy)
	f.await("writes succeed", idleMax, f.tryWrites)
	for _, write := range []func() error{f.writeLarge, f.writePart} {
		before := f.shardsInPools()
		f.await("a large body is stored", 0, write)
		f.await("it is erasure-coded at once", 0, func() error {
			if !slices.ContainsFunc(f.shardsInPools(), func(v ais.VolumeID) bool { return !slices.Contains(before, v) }) {
				return errors.New("there is no new shard")
			}
			return nil
		})
	}
	f.await("the small objects are stored", 0, func() error {
		_, err := f.writeZeros(f.action.variant << 20 / floodBytes)
		return err
	})
	f.await("another bucket has room", 0, f.tryWrites)
	f.await("the new objects survive a disk", idleMax, func() error {
		c, err := f.admin.status()
		if err != nil {
			return err
		}
		for _, b := range c.Buckets {
			if b.Bucket == bulkBucket && b.Tolerance.Disks > 0 {
				return nil
			}
		}
		return fmt.Errorf("the status says %q", c.Notes)
	})
	return true
}

const largePath = "/" + bulkBucket + "/large"

func largeBody() []byte { return bytes.Repeat([]byte("interim"), 200_000) }

func (w *world) writeLarge() error {
	_, err := w.send(&call{method: http.MethodPut, path: largePath, body: largeBody()})
	return err
}

func (w *world) writePart() error {
	r, err := w.send(&call{method: http.MethodPost, path: largePath, query: "uploads="})
	if err != nil {
		return err
	}
	_, rest, _ := strings.Cut(string(r.body), "<UploadId>")
	upload, _, _ := strings.Cut(rest, "<")
	_, err = w.send(&call{method: http.MethodPut, path: largePath, query: "partNumber=1&uploadId=" + upload, body: largeBody()})
	return err
}

func (w *world) shardsInPools() (all []ais.VolumeID) {
	for _, s := range w.targets() {
		for _, b := range s.bays {
			for _, name := range shardsOn(b) {
				id, err := strconv.ParseUint(strings.TrimSuffix(path.Base(name), ".shard"), 16, 64)
				must(err)
				all = append(all, ais.VolumeID(id))
			}
		}
	}
	return all
}

// awaitFullForm requires that what overflow has written gets the code of its policy without an operator.
func (f *fault) awaitFullForm() bool {
	defer f.pauseClients()()
	f.await("all sets have the code of the policy", recoverMax, func() error {
		for _, v := range f.shardsInPools() {
			set, _ := v.Shard()
			data, parity, _ := set.Shape()
			if code := fmt.Sprintf("ec=%d+%d", data, parity); code != f.shape.policy {
				return fmt.Errorf("set %s has %s", set, code)
			}
		}
		return nil
	})
	f.awaitHealth()
	f.await("the large object is unchanged", 0, func() error {
		r, err := f.send(&call{method: http.MethodGet, path: largePath})
		if err == nil && !bytes.Equal(r.body, largeBody()) {
			return errors.New("it has other bytes")
		}
		return err
	})
	f.await("the bucket is deleted", idleMax, func() error {
		return f.admin.doWithin(time.Minute, func(ctx context.Context, c *api.Client) error { return c.DeleteBucket(ctx, bulkBucket, true) })
	})
	return true
}
