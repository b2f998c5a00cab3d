package volume

import (
	"context"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

func TestRecordThatIsCodedWhileItIsDroppedStaysDropped(t *testing.T) {
	for name, drop := range map[string]func(*script) error{
		"slot": func(c *script) error {
			var slots ais.SlotSet
			slots.Add(c.s.opt.Slot(plainBucket, "a"))
			return c.s.GiveUp(c.ctx, &slots, nil, 1)
		},
		"key": func(c *script) error { return c.s.DropName(c.ctx, plainBucket, "a", c.s.opt.Clock.Stamp(), nil) },
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newScript(t)
			c.put("a", noise(1, 3000))
			c.again(false, false)
			plan := c.planAll(plainBucket)
			c.put("b", noise(2, 100)) // opens a volume

			synced := make(chan struct{})
			c.mem.SetHook(func(op disk.Op) error {
				if op.Kind == disk.OpSync && strings.HasSuffix(op.Name, ".vol") {
					<-synced
				}
				return nil
			})
			var both sync.WaitGroup
			both.Go(func() { c.must(drop(c)) })
			synctest.Wait()
			both.Go(func() { c.code(plan) })
			synctest.Wait()
			close(synced)
			both.Wait()

			c.again(true, true)
			if _, err := readObject(c.s, plainBucket, "a", nil); !ais.IsKind(err, ais.NotFound) {
				t.Errorf("%s: after an index rebuild, reading the dropped key gives %v, want NotFound", name, err)
			}
		})
	}
}

// The repetition of a write overtakes the floor. It would lose to the record that the floor then drops, and be in no index.
func TestRecordThatArrivesWhileItsSlotIsDroppedStaysDropped(t *testing.T) {
	for name, buckets := range map[string][]ais.BucketID{"slot": nil, "bucket": {plainBucket}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newScript(t)
				c.put("a", noise(1, 100))
				records := c.keepCopies("a")["a"].records

				c.wantRefusedAndGone("a", records, func(do func()) { c.duringGiveUp(c.slotOf("a"), buckets, do) })
			})
		})
	}
}

func TestDropRefusesNoRecordOfAnotherBucketOrSlot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newScript(t)
		c.put("a", noise(1, 100))
		records := c.keepCopies("a")["a"].records
		adoptAgain := func() { c.must(adopt(c.s, true, records...)) }
		c.duringGiveUp(c.slotOf("a"), []ais.BucketID{versionedBucket}, adoptAgain)
		c.duringGiveUp(slotsOf(c.s.opt.Slot(plainBucket, "a")^1), nil, adoptAgain)
		c.has("a", noise(1, 100))
	})
}

// An older record arrives behind the floor of its key, and is applied before it. It would lose to the record that the floor
// then drops, and be in no index.
func TestRecordThatArrivesWhileItsKeyIsDroppedStaysDropped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newScript(t)
		c.put("a", []byte("older"))
		records := c.keepCopies("a")["a"].records
		c.put("a", []byte("never acknowledged"))

		c.wantRefusedAndGone("a", records, func(do func()) { c.duringDropName("a", c.itemOf("a").Modified, do) })
	})
}

func TestDropOfAKeyRefusesNoNewerRecordAndNoOtherKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		src := newScript(t)
		src.put("b", []byte("other"))
		src.put("a", []byte("dropped"))
		upTo := src.itemOf("a").Modified
		dropped := src.keepCopies("a")["a"].records
		src.put("a", []byte("newer"))
		c := newScript(t)
		c.must(adopt(c.s, false, dropped...))

		c.duringDropName("a", upTo, func() {
			for _, k := range src.keepCopies("a", "b") {
				c.must(adopt(c.s, true, k.records...))
			}
		})
		c.has("a", []byte("newer"))
		c.has("b", []byte("other"))
	})
}

func (c *script) duringGiveUp(slots *ais.SlotSet, buckets []ais.BucketID, do func()) {
	c.t.Helper()
	c.duringDrop(func() error { return c.s.GiveUp(c.ctx, slots, buckets, 1) }, do)
}

func (c *script) duringDropName(name string, upTo ais.Stamp, do func()) {
	c.t.Helper()
	c.duringDrop(func() error { return c.s.DropName(c.ctx, plainBucket, name, upTo, nil) }, do)
}

// duringDrop calls do while the sync of a floor hangs. The fill lanes run meanwhile. It needs a synctest bubble.
func (c *script) duringDrop(drop func() error, do func()) {
	c.t.Helper()
	ctx, stop := context.WithCancel(c.ctx)
	var lanes sync.WaitGroup
	defer lanes.Wait()
	defer stop()
	for i := range c.s.fills {
		lanes.Go(func() { c.s.runSmallLane(ctx, &c.s.fills[i]) })
	}

	small := c.s.small.current.path
	synced := make(chan struct{})
	c.mem.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpSync && op.Name == small {
			<-synced
		}
		return nil
	})
	done := make(chan error, 1)
	go func() { done <- drop() }()
	synctest.Wait()
	do()
	synctest.Wait()
	close(synced)
	c.must(<-done)
}

// wantRefusedAndGone adopts the records of a key while it is being dropped.
func (c *script) wantRefusedAndGone(key string, records [][]byte, duringDrop func(do func())) {
	c.t.Helper()
	var refusal error
	duringDrop(func() {
		c.s.Adopt(records, AdoptOptions{Cold: true, New: true}, func(err error) { refusal = err })
	})
	if !ais.IsKind(refusal, ais.StaleMap) {
		c.t.Errorf("got %v, want kind StaleMap", refusal)
	}
	c.gone(key, "in the live index")
	c.again(true, true)
	c.gone(key, "after an index rebuild")
}
