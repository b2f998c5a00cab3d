package convert

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact/job"
)

// recoder rewrites all slots that it is asked for, except one that may be stuck.
type recoder struct {
	done  ais.SlotSet
	asked int
	stuck ais.Slot // if not 0
}

func (c *recoder) Rewrite(_ context.Context, _ *ais.Bucket, slots *ais.SlotSet) (r job.Rewritten, err error) {
	c.asked += slots.Count()
	for slot := range slots.All() {
		if c.stuck != 0 && slot == c.stuck {
			err = ais.Errorf(ais.Unavailable, "a replica is away")
			continue
		}
		c.done.Add(slot)
		r.Done.Add(slot)
	}
	return r, err
}

func (*recoder) Unpack(context.Context, ais.BucketID, ais.Policy) (int64, bool, error) {
	return 0, false, nil
}

func TestAChangeEndsOnlyWhenEverySlotIsRewritten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, c := jobtest.New(t, 1), &recoder{stuck: checkpointSlots + 5}
		k, b := New(Needs{Recoder: c}), *r.CreateBucket("photos", nil)
		isDue := func() bool { return len(k.Due(r.Env.State.View(), time.Now())) > 0 }
		if isDue() {
			t.Fatal("a new bucket gets a job")
		}
		b.Policy = "copies=3"
		r.Apply(control.BucketUpdate{Bucket: b})
		first := r.Run(k, jobtest.On(b.ID), "")
		if first.Stage != job.Broken || !isDue() {
			t.Fatalf("got %+v, want a failed run and a pending change", first)
		}
		c.stuck, c.asked = 0, 0
		got := r.Run(k, jobtest.On(b.ID), first.At)
		if got.Stage != job.Done || isDue() || c.done.Count() != ais.Slots || c.asked != ais.Slots-checkpointSlots {
			t.Errorf("got %+v with %d slots done, %d in this run; want all, resumed at the checkpoint", got, c.done.Count(), c.asked)
		}
	})
}

func TestTheCheckpointOfAnotherChangeIsIgnored(t *testing.T) {
	r, c := jobtest.New(t, 1), &recoder{}
	b := *r.CreateBucket("photos", nil)
	b.Policy = "copies=3"
	r.Apply(control.BucketUpdate{Bucket: b})
	if got := r.Run(New(Needs{Recoder: c}), jobtest.On(b.ID), fmt.Sprint("1:", checkpointSlots)); got.Stage != job.Done || c.done.Count() != ais.Slots {
		t.Errorf("got %+v with %d slots done, want all", got, c.done.Count())
	}
}
