package target

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/target/erasure"
	"github.com/ais/ais/target/packing"
)

// storeSmall writes an object for each of the first keys.
func (c *spaceCycle) storeSmall(objects int) {
	for i, key := range c.keys[:objects] {
		c.stored[key] = c.bytes[i : i+100_000]
		c.must(c.atHome(key, func(ctx context.Context, t *Target) error {
			_, err := t.Put(ctx, putRequest(c.b, key, c.stored[key]))
			return err
		}))
	}
	c.sleep(stableEvery)
}

func (c *spaceCycle) codedRecords() (n int64) {
	for _, node := range c.running() {
		for _, st := range node.target.Stores() {
			n += st.Stats().Packed
		}
	}
	return n
}

func TestCommittingASetFlushesNoIndex(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newSpaceCycle(t, "ec=2+1")
		defer c.end()
		c.storeSmall(8)
		id, _ := c.Newest().Home(c.slot(c.keys[0]))
		home := c.nodes[id].target
		set := c.coder(id).NewSet(2, 1)
		plan, err := home.Packer().Plan(c.ctx, packing.Request{Run: "run", Bucket: c.b.ID, Set: set, Size: 4 << 20, All: true})
		c.must(err)
		c.must(c.coder(id).Encode(c.ctx, erasure.Plan{Set: set, Home: id, Size: plan.Size}, nil))
		var tables atomic.Int32
		for _, node := range c.running() {
			node.mem.SetHook(func(op disk.Op) error {
				if op.Kind == disk.OpCreate && strings.HasSuffix(op.Name, ".sst") {
					tables.Add(1)
				}
				return nil
			})
		}
		c.must(home.Packer().Commit(c.ctx, set))
		if got := tables.Load(); got != 0 {
			t.Errorf("%d index tables were written, want none", got)
		}
		nodes := c.running()
		for _, node := range nodes {
			node.crash(disk.LoseAll)
		}
		for _, node := range nodes {
			c.revive(node.id)
		}
		c.settled()
		c.rest()
		if got, want := c.codedRecords(), 2*int64(plan.Records); got != want {
			t.Errorf("after a power loss %d replicas point into the set, want %d", got, want)
		}
		c.verify("after a power loss")
	})
}

func TestCodingIsDueOnlyForTheBucketsOwnRecords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newSpaceCycle(t, "ec=2+1")
		defer c.end()
		c.storeSmall(24)
		due := func(bucket ais.BucketID) (volumes int) {
			for _, node := range c.running() {
				for _, st := range node.target.Stores() {
					c.must(st.SealOpen(c.ctx, false))
				}
				node.target.Packer().Packable(bucket, packing.AllClosed) // the first call has the records listed
				synctest.Wait()
				n, _ := node.target.Packer().Packable(bucket, packing.AllClosed)
				volumes += n
			}
			return volumes
		}
		if own, empty := due(c.b.ID), due(c.b.ID+100); own == 0 || empty != 0 {
			t.Errorf("%d volumes are due for the bucket with the objects, and %d for an empty one", own, empty)
		}
		longestIdle := func(bucket ais.BucketID) (longest time.Duration) {
			for _, node := range c.running() {
				longest = max(longest, node.target.Packer().LongestIdle(bucket, packing.AllClosed))
			}
			return longest
		}
		before := longestIdle(c.b.ID)
		<-time.After(time.Second)
		if own, empty := longestIdle(c.b.ID), longestIdle(c.b.ID+100); own != before+time.Second || empty != 0 {
			t.Errorf("a second after %v, the objects have waited for %v, and an empty bucket for %v", before, own, empty)
		}
	})
}

// A slot's new home has seen its records before, and has left them to the old one.
func TestNewHomeCodesWhatTheOldOneHasLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newSpaceCycle(t, "ec=2+1")
		defer c.end()
		c.storeSmall(48) // a disk that gets only two of them does not close its volume
		old, _ := c.Newest().Home(c.slot(c.keys[0]))
		for _, node := range c.running() {
			if node.id != old {
				c.coder(node.id).pack(c.ctx, c.b.ID, c.policy)
			}
		}
		c.stopNode(old)
		c.rest()
		planned := 0
		for _, node := range c.running() {
			plan, err := node.target.Packer().Plan(c.ctx, packing.Request{Run: "next", Bucket: c.b.ID, Set: ais.MakeSetID(1, 2, 1), Size: 4 << 20, All: true})
			c.must(err)
			planned += plan.Records
		}
		if planned == 0 {
			t.Error("no new home plans the records")
		}
	})
}

func TestPartsOfAnUploadShareASync(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 0)
		r.start()
		defer r.end()
		b := &ais.Bucket{ID: 1}
		u := r.createUpload(b, "big")
		const parts = 8
		var received, ended sync.WaitGroup
		commit := make(chan struct{})
		received.Add(parts)
		for n := range parts {
			request := partRequest(b, u, n+1, 100, 'x')
			seal := request.Seal
			request.Seal = func() (ais.ETag, ais.Checksum, error) {
				received.Done()
				<-commit
				return seal()
			}
			ended.Go(func() {
				_, err := r.PutPart(t.Context(), request)
				if err != nil {
					t.Error(err)
				}
			})
		}
		received.Wait()
		synctest.Wait()
		var syncs atomic.Int32
		firstSync := make(chan struct{})
		r.mem.SetHook(func(op disk.Op) error {
			if op.Kind == disk.OpSync && strings.HasSuffix(op.Name, ".vol") {
				syncs.Add(1)
				<-firstSync
			}
			return nil
		})
		close(commit)
		synctest.Wait()
		close(firstSync)
		ended.Wait()
		r.mem.SetHook(nil)
		if got := syncs.Load(); got > 2 {
			t.Errorf("%d parts took %d syncs, want at most 2", parts, got)
		}
	})
}

func TestUrgentCodingGoesOnDuringABackfill(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newSpaceCycle(t, "ec=2+1")
		defer c.end()
		c.storeSmall(48)
		c.fill(false)
		c.kill(3)
		c.setState(cmap.Out, 3)
		c.sleep(townLife)
		home := c.nodes[1].target
		for _, st := range home.Stores() {
			c.must(st.SealOpen(c.ctx, false))
		}
		request := packing.Request{Run: "run", Bucket: c.b.ID, Set: ais.MakeSetID(1, 1, 1), Size: 4 << 20}
		if _, err := home.Packer().Plan(c.ctx, request); !ais.IsKind(err, ais.StaleMap) {
			t.Fatalf("an ordinary job got %v, want it to wait", err)
		}
		request.Idle = packing.AllClosed
		planned := 0
		for more := true; more; home.Packer().Drop(request.Set) {
			plan, err := home.Packer().Plan(c.ctx, request)
			c.must(err)
			planned += plan.Records
			more = plan.Size > 0
		}
		if due, _ := home.Packer().Packable(c.b.ID, packing.AllClosed); planned == 0 || due == 0 {
			t.Errorf("%d records were planned, and %d volumes stay due for the other slots; want some of each", planned, due)
		}
	})
}

func TestARetryDropsThePlanOfItsJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newSpaceCycle(t, "ec=2+1")
		defer c.end()
		c.storeSmall(8)
		id, _ := c.Newest().Home(c.slot(c.keys[0]))
		home := c.nodes[id].target
		for i, run := range []string{"job/1/", "other/1/", "job/2/"} {
			_, err := home.Packer().Plan(c.ctx, packing.Request{Run: run, Bucket: c.b.ID, Set: ais.MakeSetID(uint64(i), 2, 1), Size: 4 << 20, All: true})
			c.must(err)
		}
		for i, want := range []bool{false, true, true} {
			if err := home.Packer().ReadPlanned(ais.MakeSetID(uint64(i), 2, 1), 0, nil, 0); (err == nil) != want {
				t.Errorf("plan %d: got %v, want it kept: %t", i, err, want)
			}
		}
	})
}
