package target

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/slots"
)

const (
	rewriteWorkers = 32              // slots rewritten concurrently, so that their writes share syncs
	rewritePage    = 256             // items listed at a time
	rewriteTurn    = 2 * time.Second // Rewrite starts no further item after this time
)

// Rewritten is the progress of one call of Rewrite.
type Rewritten struct {
	Done           ais.SlotSet // slots that have no record of an earlier era left
	Objects, Bytes int64
}

// Rewrite moves a bucket's records into its last era by writing them again. It works on those of the slots that this
// target serves as an in-sync home, and returns after a few seconds. The result is valid even with an error.
func (t *Target) Rewrite(ctx context.Context, b *ais.Bucket, slots *ais.SlotSet) (*Rewritten, error) {
	h := t.opt.Histories()[b.ID]
	if h == nil {
		return &Rewritten{}, ais.Errorf(ais.Precondition, "the policy of bucket %q has not changed", b.Name)
	}
	r := rewriting{t: t, bucket: b, era: h.Last(), until: time.Now().Add(rewriteTurn), coded: h.Recode}
	_ = flow.Each(ctx, rewriteWorkers, slices.Collect(slots.All()), func(ctx context.Context, slot ais.Slot) error {
		done, err := r.slot(ctx, t.slots.At(slot))
		r.mu.Lock()
		defer r.mu.Unlock()
		if done {
			r.result.Done.Add(slot)
		}
		if r.err == nil {
			r.err = err
		}
		return nil // a damaged object does not stop the other slots
	})
	return &r.result, r.err
}

type rewriting struct {
	t      *Target
	bucket *ais.Bucket
	era    ais.CopyEra
	until  time.Time
	coded  bool // the records may be in coded sets, so even fewer copies take more space

	mu     sync.Mutex
	result Rewritten
	err    error
}

// source returns the store whose index has all of the bucket's older records in a slot, or nil, and the home's tenure.
func (r *rewriting) source(s *slots.Slot) (*volume.Store, ais.Stamp) {
	return s.StoreBefore(r.era.Since, r.bucket.ID, r.t.opt.Copies(r.bucket.ID))
}

func (r *rewriting) slot(ctx context.Context, s *slots.Slot) (done bool, err error) {
	for time.Now().Before(r.until) {
		lead, since := r.source(s)
		if lead == nil {
			return false, nil
		}
		items, err := lead.ItemsBefore(s.ID(), r.bucket.ID, r.era.Since, rewritePage)
		if err != nil {
			return false, err
		}
		if len(items) == 0 {
			leadNow, sinceNow := r.source(s)
			return leadNow == lead && sinceNow == since, nil
		}
		for i := 0; i < len(items) && time.Now().Before(r.until); i++ {
			if err := r.item(ctx, &items[i]); err != nil {
				return false, ais.Errorf(ais.KindOf(err), "rewrite %q: %w", items[i].Name, err)
			}
		}
	}
	return false, nil
}

func (r *rewriting) item(ctx context.Context, it *volume.Item) error {
	t := r.t
	if err := t.budget.Wait(disktime.With(ctx, disktime.Move)); err != nil {
		return err
	}
	o, err := t.operate(r.bucket, it.Name)
	if err != nil {
		return err
	}
	if r.era.Copies > int(it.Copies) || r.coded {
		if err := o.lead.MayGrow(it.Size); err != nil {
			return err
		}
	}
	if err := r.sendExtents(ctx, o, it); err != nil {
		t.healed(ctx, o, err) // for the next attempt
		return err
	}
	o.need.all = true // no look follows, unless the slot has ceased to be in sync just now
	tx, _, err := t.hold(ctx, o)
	if err != nil {
		return err
	}
	defer tx.End()
	p, err := tx.PrepareRewrite(ctx, *it)
	if err != nil || p == nil {
		t.drop(o)
		t.healed(ctx, o, err)
		return err
	}
	stored := volume.CopiedBytes(nil, p.Records()[0], it.Size)
	if err := t.commit(ctx, o, o.lead, p, func() {}); err != nil {
		return err
	}
	t.budget.Spend(min(it.Size, ais.InlineMax))
	r.mu.Lock()
	defer r.mu.Unlock()
	if it.Kind == volume.ItemEntry {
		r.result.Objects++
	}
	r.result.Bytes += stored
	return nil
}

// sendExtents gives the additional replicas a large payload before the key is locked.
func (r *rewriting) sendExtents(ctx context.Context, o *operation, it *volume.Item) error {
	if it.Size <= ais.InlineMax && it.Kind != volume.ItemPart || r.era.Copies <= int(it.Copies) {
		return nil
	}
	records, err := o.lead.ReadItem(ctx, *it, false)
	if err != nil || len(records) == 0 {
		return err
	}
	writes, err := volume.CommitWrites(records[0])
	if err != nil {
		return err
	}
	_, have := r.t.receivers(o, int(it.Copies))
	tn, all := r.t.receivers(o, r.era.Copies)
	for _, to := range all {
		if slices.Contains(have, to) && len(tn.Standing().Group()) == r.era.Copies { // or a node has more local copies
			continue
		}
		x := transfer{t: r.t, slot: o.s.ID(), tn: tn, from: o.lead, to: to, references: true, sent: func(n int) error {
			r.t.budget.Spend(int64(n))
			return r.t.budget.Wait(disktime.With(ctx, disktime.Move))
		}}
		if err := x.send(ctx, writes); err != nil {
			return err
		}
	}
	return nil
}

// Unpack copies the records of one data shard that does not match the bucket's policy back into local volumes. It
// returns their size, and false if there is no such shard.
func (t *Target) Unpack(ctx context.Context, bucket ais.BucketID, policy ais.Policy) (bytes int64, found bool, err error) {
	return volume.UnpackNext(ctx, t.disks.Stores(), bucket, policy)
}
