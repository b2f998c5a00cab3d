package target

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
)

// UsageSource selects the slots that a target counts. The numbers are used between nodes.
type UsageSource uint8

const (
	// UsageHomed counts the slots of which the target is the home and has an in-sync copy. It is exact, and reads no index rows.
	UsageHomed UsageSource = 0
	// UsageInSync counts those of the given slots of which the target has an in-sync copy.
	UsageInSync UsageSource = 1
	// UsageBackfilling counts what the target has so far of those given slots of which it is the home. They stay missing, unless it
	// also held them under the settled map.
	UsageBackfilling UsageSource = 2
	// UsageFormer counts those of the given slots that the target held under the settled map, and of which it is not the home.
	UsageFormer UsageSource = 3
)

// UsageQuery asks a target for its share of some buckets.
type UsageQuery struct {
	Map     ais.MapVersion
	Copies  int // of all Buckets
	Buckets []ais.BucketID
	Source  UsageSource
	Slots   *ais.SlotSet // not for UsageHomed
}

// UsageShare answers a UsageQuery.
type UsageShare struct {
	Buckets []ais.BucketUsage // in the order of the query
	Missing ais.SlotSet       // the slots, of those given or homed, that another target has to count
}

// Usage counts some slots of some buckets.
func (t *Target) Usage(ctx context.Context, q *UsageQuery) (*UsageShare, error) {
	if q.Copies < 1 || q.Copies > ais.CopiesMax || q.Source > UsageFormer || q.Source != UsageHomed && q.Slots == nil {
		return nil, ais.Errorf(ais.Invalid, "malformed usage query")
	}
	if err := t.awaitMap(ctx, q.Map); err != nil {
		return nil, err
	}
	c := &usageCount{t: t, q: q, share: UsageShare{Buckets: make([]ais.BucketUsage, len(q.Buckets))}}
	count := func() error { return c.given(ctx) }
	if q.Source == UsageHomed {
		count = c.homed
	}
	if err := count(); err != nil {
		return nil, err
	}
	if now := t.cluster.Load().Version(); now != q.Map {
		return nil, ais.Errorf(ais.StaleMap, "usage was requested under map %d, this target has map %d", q.Map, now)
	}
	return &c.share, t.opt.Lease()
}

// usageCount is one call of Usage.
type usageCount struct {
	t     *Target
	q     *UsageQuery
	share UsageShare
}

func (c *usageCount) homed() error {
	h, err := c.t.homes(c.q.Map)
	if err != nil {
		return err
	}
	c.share.Missing = *h.lacking(c.t, c.q.Copies)
	c.t.disks.Pin()
	defer c.t.disks.Unpin()
	leads, err := h.leads(c.t, c.q.Copies)
	if err != nil {
		return err
	}
	for st, slots := range leads {
		if c.share.Missing.Count() > 0 {
			slots = new(*slots)
			for slot := range c.share.Missing.All() {
				slots.Remove(slot)
			}
		}
		if slots.Count() == 0 {
			continue
		}
		if err := c.add(st, slots, st.RunningUsage); err != nil {
			return err
		}
	}
	return nil
}

// given reads a row for each bucket and slot, and keeps nothing for the next call. So it ends when its caller gives up.
func (c *usageCount) given(ctx context.Context) error {
	m := c.t.cluster.Load()
	counted := c.choose(m)
	c.t.disks.Pin()
	defer c.t.disks.Unpin()
	on := map[*volume.Store]*ais.SlotSet{}
	for slot := range counted.All() {
		st, err := c.t.disks.Lead(slot, c.q.Copies)
		if err != nil {
			c.share.Missing.Add(slot)
			continue
		}
		if on[st] == nil {
			on[st] = &ais.SlotSet{}
		}
		on[st].Add(slot)
	}
	for st, slots := range on {
		read := func(bucket ais.BucketID, slots *ais.SlotSet) (ais.Usage, error) {
			if ctx.Err() != nil {
				return ais.Usage{}, ais.Errorf(ais.Canceled, "count usage: %w", context.Cause(ctx))
			}
			return st.Usage(bucket, slots)
		}
		if err := c.add(st, slots, read); err != nil {
			return err
		}
	}
	return nil
}

// choose returns the given slots that are to be counted, and notes those that stay missing.
func (c *usageCount) choose(m *cmap.Map) *ais.SlotSet {
	inSync := &ais.SlotSet{}
	words := c.t.speaksFor(m, c.q.Copies).of(c.t, c.q.Slots, inSync)
	settled := *inSync
	for _, w := range words {
		if w.Word.Groups[0] {
			settled.Add(w.Slot)
		}
	}
	counted := &ais.SlotSet{}
	for slot := range c.q.Slots.All() {
		home, _ := m.Home(slot)
		count := inSync.Has(slot)
		switch c.q.Source {
		case UsageBackfilling:
			count = home == c.t.opt.Self
		case UsageFormer:
			count = home != c.t.opt.Self && settled.Has(slot)
		}
		if count {
			counted.Add(slot)
		}
		if !count || !settled.Has(slot) {
			c.share.Missing.Add(slot)
		}
	}
	return counted
}

func (c *usageCount) add(st *volume.Store, slots *ais.SlotSet, read func(ais.BucketID, *ais.SlotSet) (ais.Usage, error)) error {
	for i, bucket := range c.q.Buckets {
		u, err := read(bucket, slots)
		if err != nil {
			return err
		}
		sum := &c.share.Buckets[i]
		if sum.Add(u); complete(st, bucket) != nil {
			sum.Approximate, sum.Incomplete = true, true
		}
	}
	return nil
}
