package target

import (
	"cmp"
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/volume"
)

// Bounds of what is fetched at once.
const (
	fetchBytes = 3 << 20 // of records; one is fetched however large it is
	fetchItems = 512
	scanBytes  = 1 << 20 // of records that come with the answer to a scan: all of a small slot
)

// pull fetches items from another target and adopts them here, on all of the mounts: records, and first what they
// refer to. Those that are there no more are passed over: something newer took their place, which the caller
// gets otherwise. cold: it is a fill.
func (t *Target) pull(ctx context.Context, from ais.NodeID, slot ais.Slot, items []replica.Item, to []*mount, cold bool) (g diskset.Gain, err error) {
	var refused error
	for len(items) > 0 {
		if err := t.pace(ctx); err != nil {
			return g, err
		}
		q := &replica.Fetch{Slot: slot, Items: items[:min(len(items), fetchItems)], Bytes: fetchBytes, References: true}
		reply, err := askSource(ctx, t.opt.Peers.Fetch, from, q)
		if err != nil {
			return g, err
		}
		if len(reply.Records) == 0 || len(reply.Records) > len(q.Items) {
			return g, ais.Errorf(ais.Internal, "node %s returned %d of %d records of slot %d", from, len(reply.Records), len(q.Items), slot)
		}
		got, err := t.take(ctx, from, slot, q.Items, reply.Records, to, cold)
		g.Add(got)
		if !goesOn(err, to) {
			return g, err
		}
		items, refused = items[len(reply.Records):], cmp.Or(refused, err)
	}
	return g, refused
}

// goesOn reports whether more is to be fetched after an error. Locations of coded records fit where data does not.
func goesOn(err error, to []*mount) bool {
	return err == nil || ais.NounOf(err) == ais.NounSpace && !slices.ContainsFunc(to, func(m *mount) bool { return !m.Path.Space.TakesLocations() })
}

// take adopts fetched records.
func (t *Target) take(ctx context.Context, from ais.NodeID, slot ais.Slot, items []replica.Item, records [][]replica.Record, to []*mount, cold bool) (diskset.Gain, error) {
	in := &diskset.Intake{}
	adopt(ctx, in, items, records, to, diskset.IntakeMode{Cold: cold}, t.extentsOf(ctx, from, slot))
	return in.Gained(), in.Wait(ctx)
}

// adopt begins to store the records of the first items on all mounts.
func adopt(ctx context.Context, in *diskset.Intake, items []replica.Item, records [][]replica.Record, to []*mount, mode diskset.IntakeMode, read diskset.Extents) {
	for i := range records {
		it, rs := volumeItem(&items[i]), plain(records[i])
		for _, m := range to {
			st, err := m.Serving()
			if in.Fail(err); err != nil || !in.Add(ctx, st, it.Copies, rs, mode, read) {
				return
			}
		}
		in.Count(&it, rs)
	}
}

// extentsOf fetches extents from another target.
func (t *Target) extentsOf(ctx context.Context, from ais.NodeID, slot ais.Slot) diskset.Extents {
	return func(w ais.WriteID, seq uint32) ([]byte, error) {
		if err := t.pace(ctx); err != nil {
			return nil, err
		}
		x, err := askSource(ctx, t.opt.Peers.FetchExtent, from, &replica.FetchExtent{Slot: slot, Write: w, Sequence: seq, References: true})
		if err != nil {
			return nil, err
		}
		t.fills.spend(int64(len(x.Record)))
		return x.Record, nil
	}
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

type itemKey = diskset.ItemKey

func keyOf(i *replica.Item) itemKey {
	return itemKey{Bucket: i.Bucket, Name: i.Name, Version: i.Version, Upload: i.Upload, Part: i.Part}
}

// readRecords reads the records of an item held here; none if something newer has taken its place. With references set,
// of one that is packed it gives the place.
func readRecords(ctx context.Context, mounts []*mount, it *replica.Item, references bool) (from *volume.Store, records []replica.Record, err error) {
	for _, m := range mounts {
		st, e := m.Serving()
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
