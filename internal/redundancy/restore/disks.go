package restore

import (
	"cmp"
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/volume"
)

// Store is the part of volume.Store that a check reads.
type Store interface {
	Stats() volume.Stats
	HeldSlots() []volume.HeldSlot
	SlotDigest(slot ais.Slot, copies uint8) volume.Digest
	Newest(slot ais.Slot, copies uint8) (ais.Stamp, error)
	Log(slot ais.Slot, copies uint8, after ais.Stamp, limit int) ([]volume.Item, bool, error)
	NameItems(bucket ais.BucketID, name string) ([]volume.Item, error)
	Incomplete(of func(ais.BucketID) bool) bool
}

// Disks is how this package reads a target. All functions but Doubt work before the target runs.
type Disks struct {
	Self       ais.NodeID
	Slots      []ais.Slot
	Map        func() *cmap.Map
	Counts     func() []int // the copy counts in use
	Mountpaths func() []Mountpath
	Epoch      func() ais.Epoch
	// Outdate declares that some disks, or all if none is named, may lack writes made under maps up to a version.
	Outdate func(ctx context.Context, upTo ais.MapVersion, only ...ais.MountpathID) error
	// Doubt withdraws the claims to some maps, which the backfill then fetches. It waits until the target runs.
	Doubt func(context.Context, []Doubt) error
	// Lead returns the store that serves a slot.
	Lead func(m *cmap.Map, slot ais.Slot, copies int) (Store, error)
	// Word returns what the target claims of a slot.
	Word func(slot ais.Slot, copies int) replica.Word
	// Flush brings the commit watermarks in the stores up to date with the writes that the target has acknowledged.
	Flush func()
	// Kept reports whether only a newer record removes a bucket's record of a map. That is not so once the bucket is
	// being deleted, or has changed its copy count.
	Kept func(bucket ais.BucketID, stamped ais.MapVersion) bool
	// Rewritten reports whether some bucket has gone below a copy count since a map.
	Rewritten func(copies int, since ais.MapVersion) bool
	// Rewound returns the disks that are older than what the target has reported to the primary. That needs no peer.
	Rewound func() []ais.MountpathID
	// Intact reports that the target has lost no disk since the settled map. If it is nil, that is unknown.
	Intact func() bool
}

// Mountpath is a disk in service.
type Mountpath struct {
	ID    ais.MountpathID
	FS    disk.FS
	Dir   string // where ais keeps its files
	Store Store
}

func (d *Disks) stores() (all []Store) {
	for _, p := range d.Mountpaths() {
		all = append(all, p.Store)
	}
	return all
}

func compareKeys(a, b slotKey) int {
	return cmp.Or(cmp.Compare(a.Slot, b.Slot), cmp.Compare(a.Copies, b.Copies))
}

// positions returns the target's position in every slot, sorted. It costs one index lookup for each slot with records.
func (d *Disks) positions() (all []position) {
	m, counts := d.Map(), d.Counts()
	for _, slot := range d.Slots {
		for _, copies := range counts {
			if at, err := d.position(m, slotKey{slot, uint8(copies)}); err == nil && !at.Frontier.IsZero() {
				all = append(all, at)
			}
		}
	}
	slices.SortFunc(all, func(a, b position) int { return compareKeys(a.Key, b.Key) })
	return all
}

func (d *Disks) position(m *cmap.Map, k slotKey) (position, error) {
	lead, err := d.Lead(m, k.Slot, int(k.Copies))
	if err != nil {
		return position{}, err
	}
	digest := lead.SlotDigest(k.Slot, k.Copies)
	at := position{Key: k, Watermark: digest.Stable, Frontier: digest.Stable}
	if digest.Count == 0 {
		return at, nil
	}
	newest, err := lead.Newest(k.Slot, k.Copies)
	if at.Frontier.Less(newest) {
		at.Frontier = newest
	}
	return at, err
}

// claim returns the target's claim on a slot, and the store that backs it. It claims nothing while that store is
// closed, or lacks keys because a coded set is unreadable.
func (d *Disks) claim(k slotKey) (claim, Store) {
	for {
		m := d.Map()
		word := d.Word(k.Slot, int(k.Copies))
		lead, err := d.Lead(m, k.Slot, int(k.Copies))
		if d.Map() != m {
			continue
		}
		c := claim{history: historyOf(m, k)}
		if err != nil || lead.Incomplete(func(ais.BucketID) bool { return true }) {
			c.witness = make([]bool, len(c.sets))
			return c, nil
		}
		c.witness, c.inSync = word.Groups, word.Whole
		c.trimmed = !slices.Contains(c.sets[0].Nodes, d.Self) && m.Settled() != 0 &&
			slices.Contains(m.SettledGroup(k.Slot, int(k.Copies)), d.Self) && d.Intact != nil && d.Intact()
		return c, lead
	}
}

func recordsOf(items []volume.Item) []record {
	all := make([]record, len(items))
	for i, it := range items {
		all[i] = record{Key: recordKey{it.Bucket, it.Name, it.Version, it.Upload, it.Part}, Stamp: it.Modified,
			Deleted: it.Kind == volume.ItemTombstone || it.Kind == volume.ItemClosed}
	}
	return all
}

// page lists up to limit records of a range for a peer.
func (d *Disks) page(r logRange, limit int) (page, error) {
	before, lead := d.claim(r.Key)
	if !before.sawPurges() {
		return page{}, nil
	}
	watermark := lead.SlotDigest(r.Key.Slot, r.Key.Copies).Stable
	items, more, err := lead.Log(r.Key.Slot, r.Key.Copies, r.After, limit)
	if after, same := d.claim(r.Key); err != nil || !after.sawPurges() || same != lead {
		return page{}, cmp.Or(err, ais.Errorf(ais.Unavailable, "slot %d changed its disk during the request", r.Key.Slot))
	}
	return page{Usable: true, Watermark: watermark, Records: recordsOf(items), More: more}, nil
}

// lost compares a slot with a peer's records of it, and reports whether the target has lost an acknowledged write.
func (d *Disks) lost(at position, confirmed confirmation, theirs page) (bool, error) {
	before, lead := d.claim(at.Key)
	if lead == nil || !theirs.Usable {
		return false, nil
	}
	lost, err := d.lostRecord(before, lead, at, confirmed, theirs.Records)
	if !lost && err == nil && at.Frontier.Less(confirmed.Stamp) {
		lost, err = d.lostTombstone(before, lead, at, confirmed, theirs)
	}
	if !lost || err != nil {
		return false, err
	}
	if after, same := d.claim(at.Key); same != lead || !slices.Equal(before.witness, after.witness) {
		return false, ais.Errorf(ais.Unavailable, "slot %d changed during the comparison", at.Key.Slot)
	}
	return true, nil
}

func (d *Disks) kept(r record) bool {
	return d.Kept(r.Key.Bucket, ais.MapVersion(r.Stamp.MapVersion()))
}

func (d *Disks) lostRecord(c claim, lead Store, at position, confirmed confirmation, theirs []record) (bool, error) {
	for _, r := range theirs {
		if !c.mustHold(r, at, confirmed) || !d.kept(r) {
			continue
		}
		if missing, err := d.missing(c, lead, r); missing || err != nil {
			return missing, err
		}
	}
	return false, nil
}

// missing reports whether the stores behind a claim lack a peer's record.
func (d *Disks) missing(c claim, lead Store, theirs record) (bool, error) {
	stores := []Store{lead}
	if !c.inSync { // a witness may have the writes of different replica sets on different disks
		stores = d.stores()
	}
	var mine []record
	for _, st := range stores {
		items, err := st.NameItems(theirs.Key.Bucket, theirs.Key.Name)
		if err != nil {
			return false, err
		}
		mine = append(mine, recordsOf(items)...)
	}
	return lacks(mine, theirs), nil
}

// lostTombstone needs all of the peer's records of the slot.
func (d *Disks) lostTombstone(c claim, lead Store, at position, confirmed confirmation, theirs page) (bool, error) {
	known := make(map[recordKey]bool, len(theirs.Records))
	for _, r := range theirs.Records {
		known[r.Key] = true
	}
	for after := (ais.Stamp{}); ; {
		items, more, err := lead.Log(at.Key.Slot, at.Key.Copies, after, pageRecords)
		if err != nil {
			return false, err
		}
		for _, r := range recordsOf(items) {
			if after = r.Stamp; !known[r.Key] && c.missedDelete(r, at, confirmed, theirs.Watermark) && d.kept(r) {
				return true, nil
			}
		}
		if !more || len(items) == 0 {
			return false, nil
		}
	}
}

// LostConfirmed reports whether the target is behind one of the records that a peer saw it store. It is the check for
// peers of release dac1c66, which name records but cannot list them for a comparison.
func (d *Disks) LostConfirmed(records []replica.SlotStamp) bool {
	m := d.Map()
	return slices.ContainsFunc(records, func(r replica.SlotStamp) bool {
		stamped := ais.MapVersion(r.Stamp.MapVersion())
		if r.Copies == 0 || r.Copies > ais.CopiesMax || stamped < m.Settled() || d.Rewritten(int(r.Copies), stamped) {
			return false // a settled map may have dropped it
		}
		if c, _ := d.claim(slotKey{r.Slot, r.Copies}); !c.covers(r.Stamp, stamped) && !c.trimmed {
			return false
		}
		return !slices.ContainsFunc(append(d.Counts(), int(r.Copies)), func(copies int) bool {
			at, err := d.position(m, slotKey{r.Slot, uint8(copies)})
			return err != nil || !at.Frontier.Less(r.Stamp)
		})
	})
}

// Confirmed returns the newest committed records that the target's stores show a peer to have stored.
func (d *Disks) Confirmed(id ais.NodeID) []replica.SlotStamp {
	l := newLedger(d)
	l.add(l.sample())
	return l.newest(id)
}
