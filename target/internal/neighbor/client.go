package neighbor

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/pacing"
	"github.com/ais/ais/target/replica"
)

// Bounds of one call.
const (
	FetchBytes   = 3 << 20             // of records; one is fetched however large it is
	ScanBytes    = 1 << 20             // of records that come with the reply to a scan: all of a small slot
	BulkScansMax = 256 * ais.CopiesMax // scans in one replica.ScanSlots
	BulkSlots    = 512                 // slots in one background request for states or words
	StateTimeout = 3 * time.Second     // for the reply to a request for states or words

	fetchItems = 512
)

// Peers carries requests to the other targets.
type Peers interface {
	Words(ctx context.Context, to ais.NodeID, q *replica.Words) (*replica.Worded, error)
	Scan(ctx context.Context, to ais.NodeID, q *replica.Scan) (*replica.Scanned, error)
	Fetch(ctx context.Context, to ais.NodeID, q *replica.Fetch) (*replica.Fetched, error)
	FetchExtent(ctx context.Context, to ais.NodeID, q *replica.FetchExtent) (*replica.FetchedExtent, error)
}

// Client reads from other targets. It is safe for concurrent use.
type Client struct {
	peers  Peers
	budget *pacing.Budget
}

// NewClient returns a Client whose background work follows budget.
func NewClient(peers Peers, budget *pacing.Budget) *Client {
	return &Client{peers: peers, budget: budget}
}

// ScanAll lists a replica's items of a slot after a stamp. It fails unless good accepts the word of every page.
func (c *Client) ScanAll(ctx context.Context, from ais.NodeID, m *cmap.Map, slot ais.Slot, copies int, after ais.Stamp,
	good func(*replica.Word) bool) ([]volume.Item, error) {
	var all []volume.Item
	for {
		q := &replica.Scan{Map: m.Version(), Slot: slot, Copies: uint8(copies), After: after, Limit: replica.ScanMax}
		reply, err := Ask(ctx, c.peers.Scan, from, q)
		switch {
		case err != nil:
			return nil, err
		case reply.Word.Map != m.Version():
			return nil, ais.Errorf(ais.StaleMap, "node %s uses map version %d", from, reply.Word.Map)
		case !good(&reply.Word):
			return nil, ais.Errorf(ais.Unavailable, "node %s is no longer in sync", from)
		}
		all = append(all, reply.Items...)
		if !reply.More || len(reply.Items) == 0 {
			return all, nil
		}
		after = reply.Items[len(reply.Items)-1].Modified
	}
}

// Pull fetches items and stores them on all of some disks. It skips those that a newer record has replaced at the
// source, which the caller must get in another way. cold is diskset.IntakeMode.Cold.
func (c *Client) Pull(ctx context.Context, from ais.NodeID, slot ais.Slot, items []volume.Item, to []*diskset.Disk, cold bool) (diskset.Gain, error) {
	return c.pull(ctx, from, slot, items, to, copying(cold))
}

// modes says how the records of each item are stored.
type modes func(*volume.Item) diskset.IntakeMode

func copying(cold bool) modes {
	return func(*volume.Item) diskset.IntakeMode { return diskset.IntakeMode{Cold: cold} }
}

func (c *Client) pull(ctx context.Context, from ais.NodeID, slot ais.Slot, items []volume.Item, to []*diskset.Disk, mode modes) (diskset.Gain, error) {
	var total diskset.Gain
	var refused error
	for len(items) > 0 {
		if err := c.budget.Wait(ctx); err != nil {
			return total, err
		}
		batch := items[:min(len(items), fetchItems)]
		records, err := c.fetch(ctx, from, &replica.Fetch{Slot: slot, Items: batch, Bytes: FetchBytes, References: true})
		if err != nil {
			return total, err
		}
		gain, err := c.store(ctx, from, slot, batch, records, to, mode)
		total.Add(gain)
		if !MayContinue(err, to) {
			return total, err
		}
		refused = cmp.Or(refused, err)
		items = items[len(records):]
	}
	return total, refused
}

// fetch returns the records of the first items, and at least of one.
func (c *Client) fetch(ctx context.Context, from ais.NodeID, q *replica.Fetch) ([][]replica.Record, error) {
	reply, err := Ask(ctx, c.peers.Fetch, from, q)
	if err != nil {
		return nil, err
	}
	if len(reply.Records) == 0 || len(reply.Records) > len(q.Items) {
		return nil, ais.Errorf(ais.Internal, "node %s returned %d of %d records of slot %d", from, len(reply.Records), len(q.Items), q.Slot)
	}
	return reply.Records, nil
}

// MayContinue reports whether more is to be fetched after an error. Locations of coded records fit where data does not.
func MayContinue(err error, to []*diskset.Disk) bool {
	if err == nil {
		return true
	}
	takesNothing := func(d *diskset.Disk) bool { return !d.Path.Space.TakesLocations() }
	return ais.NounOf(err) == ais.NounSpace && !slices.ContainsFunc(to, takesNothing)
}

// Store is Pull for the records of the first items, which have arrived already. It still fetches their extents.
func (c *Client) Store(ctx context.Context, from ais.NodeID, slot ais.Slot, items []volume.Item, records [][]replica.Record,
	to []*diskset.Disk, cold bool) (diskset.Gain, error) {
	return c.store(ctx, from, slot, items, records, to, copying(cold))
}

func (c *Client) store(ctx context.Context, from ais.NodeID, slot ais.Slot, items []volume.Item, records [][]replica.Record,
	to []*diskset.Disk, mode modes) (diskset.Gain, error) {
	in := &diskset.Intake{}
	adopt(ctx, in, items, records, to, mode, c.Extents(ctx, from, slot))
	return in.Gained(), in.Wait(ctx)
}

// adopt begins to store the records of the first items on all disks.
func adopt(ctx context.Context, in *diskset.Intake, items []volume.Item, records [][]replica.Record,
	to []*diskset.Disk, mode modes, read diskset.Extents) {
	for i := range records {
		it := items[i]
		plain := Plain(records[i])
		var holder *volume.Store
		for _, d := range to {
			store, err := d.Serving()
			in.Fail(err)
			if err != nil || !in.Add(ctx, store, it.Copies, plain, mode(&it), read) {
				return
			}
			holder = store
		}
		in.Count(holder, &it, plain)
	}
}

// Extents returns a reader of another target's extents.
func (c *Client) Extents(ctx context.Context, from ais.NodeID, slot ais.Slot) diskset.Extents {
	return func(w ais.WriteID, sequence uint32) ([]byte, error) {
		if err := c.budget.Wait(ctx); err != nil {
			return nil, err
		}
		began := time.Now()
		extent, err := Ask(ctx, c.peers.FetchExtent, from, &replica.FetchExtent{Slot: slot, Write: w, Sequence: sequence, References: true})
		if err != nil {
			return nil, err
		}
		c.budget.Spend(int64(len(extent.Record)))
		c.budget.Rest(ctx, pacing.Step{Began: began, Bytes: int64(len(extent.Record))})
		return extent.Record, nil
	}
}

// Replace puts another replica's items of a key in the place of the local ones. It fetches their records and payload,
// and calls swap for the store of each disk.
func (c *Client) Replace(ctx context.Context, from ais.NodeID, slot ais.Slot, disks []*diskset.Disk, items []volume.Item,
	swap func(store *volume.Store, records [][]byte) error) error {
	var records [][]byte
	for len(items) > 0 {
		fetched, err := c.fetch(ctx, from, &replica.Fetch{Slot: slot, Items: items[:min(len(items), fetchItems)], Bytes: FetchBytes})
		if err != nil {
			return err
		}
		for _, ofItem := range fetched {
			records = append(records, Plain(ofItem)...)
		}
		items = items[len(fetched):]
	}
	for _, d := range disks {
		store, err := d.Serving()
		if err != nil {
			return err
		}
		// The local records are dropped even if they are newer, so the whole payload of the others is needed.
		lacking, err := store.Lacking(records)
		if err != nil {
			return err
		}
		if err := diskset.BringWrites(space.Raise(ctx, space.Reclaim), store, lacking, false, c.Extents(ctx, from, slot)); err != nil {
			return err
		}
		if err := swap(store, records); err != nil {
			return err
		}
	}
	return nil
}
