package target

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/replica"
)

// Layer is a version of a key that has a number instead of a generated id. A higher number is a newer version, and
// a write replaces the version of its number. Layer 0 is the null version. Block devices store chunks in this way.
type Layer struct {
	Number uint64
	Size   int64
}

// TopLayer is at least the number of any layer.
const TopLayer = math.MaxUint64

// layerVersion returns an id above every version stamp, because the null version is ordered by its stamp.
func layerVersion(number uint64) ais.VersionID {
	if number == 0 {
		return ais.NullVersion
	}
	return ais.VersionID(ais.MakeStamp(math.MaxUint16, math.MaxUint64, 0, number))
}

func layerNumber(v ais.VersionID) uint64 { return ais.Stamp(v).Counter() }

// Held is a locked key at its home, whose versions are layers. It may be changed once.
type Held struct {
	t       *Target
	o       *operation
	found   *finding
	changed bool // commit has ended the operation
}

// Hold calls use with a key locked. Every write of the key that any home began earlier is then on all replicas, or has
// been discarded. No later home serves the slot before use returns or this node's lease ends, so the caller checks
// the lease afterwards. If use returns Corrupt, the damage is repaired from another replica and use is called again.
//
// An error of kind Exhausted from Hold itself means that an earlier write of the key still waits for space on a replica.
func (t *Target) Hold(ctx context.Context, b *ais.Bucket, name string, use func(*Held) error) error {
	if err := t.enter(b.ID); err != nil {
		return err
	}
	defer t.leave(b.ID)
	for repaired := false; ; repaired = true {
		o, err := t.operate(b, name)
		if err != nil {
			return err
		}
		if err = t.holdOnce(ctx, o, use); err == nil || repaired || !t.healed(ctx, o, err) {
			return err
		}
	}
}

func (t *Target) holdOnce(ctx context.Context, o *operation, use func(*Held) error) error {
	o.need.all = true // a key has one layer for each snapshot at most
	tx, found, err := t.hold(ctx, o)
	if err != nil {
		if o.s.WaitsForSpace(o.key()) {
			return ais.Errorf(ais.Exhausted, "an earlier write is waiting for space on a replica")
		}
		return err
	}
	defer tx.End()
	h := &Held{t: t, o: o, found: found}
	switch adopted, e := t.spreadUncommitted(ctx, o); {
	case e != nil:
		err = notDone(e)
	case adopted && found != nil:
		err = ais.Errorf(ais.StaleMap, "%q has changed on another replica", o.name)
	default:
		err = use(h)
	}
	if !h.changed {
		t.drop(o)
	}
	return err
}

// spreadUncommitted completes get-from-neighbor at a backfilling home. That asks one in-sync replica, but another may
// hold an interrupted write, which the end of the backfill would make visible after a client has read the older value.
// It reports whether this home has adopted a record.
func (t *Target) spreadUncommitted(ctx context.Context, o *operation) (adopted bool, err error) {
	tn, since, backfilling := o.s.Backfilling(o.copies)
	l := looking{t: t, since: since}
	st := tn.Standing()
	if !backfilling || len(st.Group()) < 3 {
		return false, nil
	}
	mounts := t.disks.Replicas(o.s.ID(), o.copies)
	for _, id := range st.Group() {
		if id == t.opt.Self {
			continue
		}
		call, cancel := context.WithTimeout(ctx, lookPatience)
		held, err := t.opt.Peers.Look(call, id, &replica.Look{Map: st.Map.Version(), Slot: o.s.ID(), Copies: uint8(o.copies), Bucket: o.bucket.ID, Name: o.name})
		cancel()
		if err != nil {
			return false, err
		}
		if held.Word.Map != st.Map.Version() {
			return false, ais.Errorf(ais.Unavailable, "node %s uses map version %d", id, held.Word.Map)
		}
		for _, it := range held.Items {
			if !held.Word.Whole || !held.Word.Stable.Less(it.Modified) || l.ownTenure(&it) {
				continue
			}
			pulled, err := t.spreadFrom(ctx, o, tn, mounts, id, it)
			if adopted = adopted || pulled; err != nil {
				return false, err
			}
		}
	}
	return adopted, nil
}

// spreadFrom copies a record of another replica to all replicas, unless a newer one is here.
func (t *Target) spreadFrom(ctx context.Context, o *operation, tn *tenure, mounts []*mount, from ais.NodeID, it volume.Item) (pulled bool, err error) {
	have, err := ownItem(mounts, &it)
	if err != nil || have != nil && it.Modified.Less(have.Modified) {
		return false, err
	}
	ctx = space.Raise(ctx, space.Reclaim)
	if err := o.s.BeginRepair(); err != nil {
		return false, err
	}
	defer t.slots.Watermarks.Moved(o.s.ID(), o.copies)
	defer o.s.EndRepair()
	ctx, cancel := context.WithTimeout(ctx, bringPatience)
	defer cancel()
	if pulled = have == nil || have.Modified != it.Modified; pulled {
		if _, err := t.neighbors.Pull(ctx, from, o.s.ID(), []volume.Item{it}, mounts, false); err != nil {
			return false, err
		}
	}
	return pulled, t.spread(ctx, o.s.ID(), tn, mounts, &it)
}

// Settled reports whether no node outside the replica set can hold a record of the key. Otherwise the absence of a
// layer is not final: only a write or a tombstone overrides such a record.
func (h *Held) Settled() bool { return h.o.s.Settled(h.o.copies) }

// InSync reports whether this home has every acknowledged write of the slot.
func (h *Held) InSync() bool { return h.t.disks.InSync(h.o.s.ID(), h.o.copies) }

// Top returns the newest layer, and false if the key has none.
func (h *Held) Top() (Layer, bool, error) {
	if h.found != nil {
		layers, err := h.Layers()
		if err != nil || len(layers) == 0 {
			return Layer{}, false, err
		}
		return layers[0], true, nil
	}
	current, err := h.o.tx.Current()
	if err != nil || current == nil {
		return Layer{}, false, err
	}
	return Layer{layerNumber(current.Version), current.Size}, true, nil
}

// Layers returns all layers, newest first.
func (h *Held) Layers() (layers []Layer, err error) {
	if h.found != nil {
		for i := range h.found.rows {
			it := &h.found.rows[i].item
			layers = append(layers, Layer{layerNumber(it.Version), it.Size})
		}
		return layers, nil
	}
	items, err := h.o.lead.NameItems(h.o.bucket.ID, h.o.name)
	for i := range items {
		if it := &items[i]; it.Kind == volume.ItemEntry {
			layers = append(layers, Layer{layerNumber(it.Version), it.Size})
		}
	}
	slices.SortFunc(layers, func(a, b Layer) int { return cmp.Compare(b.Number, a.Number) })
	return layers, err
}

// Read passes the verified content of the newest layer up to a number to use, which must not keep it. Without such a
// layer use is not called.
func (h *Held) Read(ctx context.Context, atMost uint64, use func([]byte)) error {
	var version *ais.VersionID
	if atMost != TopLayer || h.found != nil {
		top, ok, err := h.Top()
		if err != nil || !ok {
			return err
		}
		if top.Number > atMost {
			layers, err := h.Layers()
			i := slices.IndexFunc(layers, func(l Layer) bool { return l.Number <= atMost })
			if err != nil || i < 0 {
				return err
			}
			top = layers[i]
		}
		version = new(layerVersion(top.Number))
	}
	err := h.read(ctx, version, use)
	if version == nil && ais.IsKind(err, ais.NotFound) && ais.NounOf(err) == ais.NounObject {
		return nil
	}
	return err
}

func (h *Held) read(ctx context.Context, v *ais.VersionID, use func([]byte)) error {
	if h.found != nil {
		if i, err := h.found.row(v); err != nil || h.found.rows[i].record != nil {
			r, err := h.found.open(ctx, h.t, v)
			if err != nil {
				return err
			}
			use(r.Inline())
			return r.Close()
		}
	}
	err := h.o.lead.ReadInline(h.o.bucket.ID, h.o.name, v, use)
	if !ais.IsKind(err, ais.Corrupt) {
		return err
	}
	r, err := h.t.openIntact(ctx, h.o, v, err)
	if err != nil {
		return err
	}
	use(r.Inline())
	return r.Close()
}

// Put stores a layer of at most ais.InlineMax bytes on all replicas. After an error the layer may still be stored, but
// not after the next Hold of the key has succeeded.
func (h *Held) Put(ctx context.Context, number uint64, content []byte) error {
	p, err := h.o.tx.PrepareVersion(layerVersion(number), content, h.t.opt.Latest().UnixMilli())
	return h.commit(ctx, p, err)
}

// Delete stores a tombstone for a layer, even if the key does not have that layer.
func (h *Held) Delete(ctx context.Context, number uint64) error {
	p, _, err := h.o.tx.PrepareDelete(layerVersion(number), true, h.t.opt.Latest().UnixMilli())
	return h.commit(ctx, p, err)
}

func (h *Held) commit(ctx context.Context, p *volume.Pending, err error) error {
	if err != nil {
		return notDone(err)
	}
	h.changed = true
	return h.t.commit(ctx, h.o, h.o.lead, p, func() {})
}
