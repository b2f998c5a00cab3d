package target

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/volume"
)

// Bounds of what is fetched at once.
const (
	fetchBytes = 3 << 20 // of records; one is fetched however large it is
	fetchItems = 512
	scanBytes  = 1 << 20 // of records that come with the answer to a scan: all of a small slot
)

// gain is what was fetched.
type gain struct {
	objects int64 // entries with payload, or parts
	bytes   int64
}

// pull fetches items from another target and adopts them here, on all of the mounts: records, and first what they
// refer to. Those that are there no more are passed over: something newer took their place, which the caller
// gets otherwise. cold: it is a fill, which stops before clients' writes do when space runs short.
func (t *Target) pull(ctx context.Context, from ais.NodeID, slot ais.Slot, items []replica.Item, to []*mount, cold bool) (g gain, err error) {
	for len(items) > 0 {
		if err := t.pace(ctx); err != nil {
			return g, err
		}
		q := &replica.Fetch{Slot: slot, Items: items[:min(len(items), fetchItems)], Bytes: fetchBytes, References: true}
		if stepperOf(ctx).yielding() {
			q.Items, q.Bytes = q.Items[:min(len(q.Items), firstPageItems)], stepBytesBusy
		}
		reply, err := askSource(ctx, t.opt.Peers.Fetch, from, q)
		if err != nil {
			return g, err
		}
		if len(reply.Records) == 0 || len(reply.Records) > len(q.Items) {
			return g, ais.Errorf(ais.Internal, "node %s returned %d of %d records of slot %d", from, len(reply.Records), len(q.Items), slot)
		}
		got, err := t.take(ctx, from, slot, q.Items, reply.Records, to, cold)
		g.objects, g.bytes = g.objects+got.objects, g.bytes+got.bytes
		if err != nil {
			return g, err
		}
		items = items[len(reply.Records):]
	}
	return g, nil
}

// take adopts fetched records.
func (t *Target) take(ctx context.Context, from ais.NodeID, slot ais.Slot, items []replica.Item, records [][]replica.Record, to []*mount, cold bool) (gain, error) {
	in := newIntake(t, from, cold)
	in.add(ctx, slot, items, records, to)
	return in.wait(ctx)
}

// takePayload fetches the extents that records refer to and that a store lacks.
func (t *Target) takePayload(ctx context.Context, from ais.NodeID, slot ais.Slot, st *volume.Store, records []replica.Record, cold bool) error {
	missing, err := missingWrites(st, plain(records))
	if err != nil {
		return err
	}
	return t.fetchWrites(ctx, from, slot, st, missing, cold)
}

// fetchWrites fetches the extents of writes, durably.
func (t *Target) fetchWrites(ctx context.Context, from ais.NodeID, slot ais.Slot, st *volume.Store, missing []volume.WriteRange, cold bool) error {
	return bringWrites(ctx, st, missing, cold, func(w ais.WriteID, seq uint32) ([]byte, error) {
		if err := t.pace(ctx); err != nil {
			return nil, err
		}
		x, err := askSource(ctx, t.opt.Peers.FetchExtent, from, &replica.FetchExtent{Slot: slot, Write: w, Sequence: seq, References: true})
		if err != nil {
			return nil, err
		}
		t.fills.spend(int64(len(x.Record)))
		return x.Record, nil
	})
}

// bringWrites has a store take the extents of writes, or the places of those that are packed, durably.
func bringWrites(ctx context.Context, st *volume.Store, missing []volume.WriteRange, cold bool, read func(ais.WriteID, uint32) ([]byte, error)) error {
	for _, w := range missing {
		packed := references{}
		for seq := range w.Extents {
			if here, err := st.HasExtent(w.Write, seq); err != nil {
				return err
			} else if here {
				continue
			}
			x, err := read(w.Write, seq)
			if err != nil {
				return err
			}
			if volume.IsReference(x) {
				packed.add(st, 0, [][]byte{x})
				continue
			}
			if err := st.AdoptExtent(ctx, w.Write, x, cold); err != nil {
				return err
			}
		}
		if err := packed.take(ctx); err != nil {
			return err
		}
		if err := st.SyncWrite(ctx, w.Write); err != nil {
			return err
		}
	}
	return nil
}

// references are records of which a store gets the places alone, for they are packed.
type references map[referring][][]byte

type referring struct {
	to     *volume.Store
	copies uint8
}

func (r references) add(to *volume.Store, copies uint8, records [][]byte) {
	k := referring{to, copies}
	r[k] = append(r[k], records...)
}

func (r references) take(ctx context.Context) error {
	for k, records := range r {
		if err := k.to.Take(ctx, records, volume.TakeOptions{Copies: k.copies}); err != nil {
			return err
		}
	}
	return nil
}

// itemOf and volumeItem turn what a store lists into what copies tell each other, which is the same.
func itemOf(i *volume.Item) replica.Item {
	return replica.Item{Kind: replica.ItemKind(i.Kind), Copies: i.Copies, Bucket: i.Bucket, Name: i.Name, Version: i.Version,
		Upload: i.Upload, Part: i.Part, Modified: i.Modified, Created: i.Created, Size: i.Size, Hash: i.Hash}
}

func itemsOf(l []volume.Item) []replica.Item {
	out := make([]replica.Item, len(l))
	for i := range l {
		out[i] = itemOf(&l[i])
	}
	return out
}

func volumeItem(i *replica.Item) volume.Item {
	return volume.Item{Kind: volume.ItemKind(i.Kind), Copies: i.Copies, Bucket: i.Bucket, Name: i.Name, Version: i.Version,
		Upload: i.Upload, Part: i.Part, Modified: i.Modified, Created: i.Created, Size: i.Size, Hash: i.Hash}
}

// itemKey is what two items must have in common for the newer to take the place of the older.
type itemKey struct {
	bucket  ais.BucketID
	name    string
	version ais.VersionID
	upload  ais.WriteID
	part    uint32
}

func keyOf(i *replica.Item) itemKey {
	return itemKey{i.Bucket, i.Name, i.Version, i.Upload, i.Part}
}

// readRecords reads the records of an item held here; none if something newer has taken its place. With references set,
// of one that is packed it gives the place.
func (t *Target) readRecords(ctx context.Context, mounts []*mount, it *replica.Item, references bool) (from *volume.Store, records []replica.Record, err error) {
	for _, m := range mounts {
		st, e := m.serving()
		if e != nil {
			err = e
			continue
		}
		rs, e := st.ReadItem(ctx, volumeItem(it), references)
		if e != nil {
			err = e
			continue
		}
		if len(rs) > 0 {
			for _, r := range rs {
				records = append(records, r)
			}
			return st, records, nil
		}
	}
	return nil, nil, err
}

// newestOf merges what the local copies of a name, or of a slot, hold.
func newestOf(lists ...[]replica.Item) map[itemKey]*replica.Item {
	out := map[itemKey]*replica.Item{}
	for _, l := range lists {
		for i := range l {
			k := keyOf(&l[i])
			if old, ok := out[k]; !ok || old.Modified.Less(l[i].Modified) {
				out[k] = &l[i]
			}
		}
	}
	return out
}
