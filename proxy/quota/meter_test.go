package quota

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/target"
	"github.com/ais/ais/test/nodetest"
)

// oneObjectPerSlot answers as a target that is in sync for all its slots.
func oneObjectPerSlot(n *nodetest.Node, q *target.UsageQuery) *target.UsageShare {
	share, objects := &target.UsageShare{}, int64(0)
	for i := range ais.Slots {
		slot := ais.Slot(i)
		group := n.State.Map().Group(slot, q.Copies)
		switch self := n.State.Self(); {
		case q.Source == target.UsageHomed && group[0] == self:
			objects++
		case q.Source == target.UsageHomed || !q.Slots.Has(slot):
		case q.Source == target.UsageInSync && group[len(group)-1] == self:
			objects++
		default:
			share.Missing.Add(slot)
		}
	}
	for range q.Buckets {
		share.Buckets = append(share.Buckets, ais.BucketUsage{Usage: ais.Usage{Objects: objects, Versions: 2 * objects,
			DeleteMarkers: 3 * objects, Bytes: 4 * objects, UploadBytes: 5 * objects}})
	}
	return share
}

func TestMeter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := nodetest.New(t, 3)
		var calls atomic.Int64
		var meters []*Meter
		for _, n := range c.Nodes {
			m := &Meter{State: n.State, Network: n.Network.ByID(), Own: func(_ context.Context, q *target.UsageQuery) (*target.UsageShare, error) {
				calls.Add(1)
				return oneObjectPerSlot(n, q), nil
			}}
			n.State.Handle(n.Mux, m.Route())
			meters = append(meters, m)
		}
		c.Start()
		two := c.CreateBucket("two", nil)
		one := c.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "one", Policy: "copies=1"}}).Bucket
		whole := ais.Usage{Objects: ais.Slots, Versions: 2 * ais.Slots, DeleteMarkers: 3 * ais.Slots, Bytes: 4 * ais.Slots, UploadBytes: 5 * ais.Slots}

		got, err := meters[0].Usage(t.Context(), []*ais.Bucket{two, one, two})
		if want := (ais.BucketUsage{Usage: whole}); err != nil || got[0] != want || got[1] != want || got[2] != want || calls.Load() != 6 {
			t.Errorf("a quiet cluster: got %+v, %v in %d calls, want %+v in one call per target and copy count", got, err, calls.Load(), want)
		}
		c.Cut(c.Nodes[0], c.Nodes[2])
		if got, err = meters[0].Usage(t.Context(), []*ais.Bucket{two, one}); err != nil {
			t.Fatal(err)
		}
		if want := (ais.BucketUsage{Usage: whole, Approximate: true}); got[0] != want {
			t.Errorf("two copies, a target is cut off: got %+v, want %+v", got[0], want)
		}
		if u := got[1]; !u.Approximate || !u.Incomplete || u.Objects == 0 || u.Objects >= ais.Slots {
			t.Errorf("one copy, a target is cut off: got %+v, want a part, marked incomplete", u)
		}
	})
}
