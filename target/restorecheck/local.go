package restorecheck

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
)

// local is this target's replica of a slot: its claim at one moment, and the records that should back the claim.
type local struct {
	claim
	key    slotKey
	stores storeSet // if it is nil, nothing is claimed
	disks  *Disks
}

// local returns the replica of a slot. Its history, its claim and its store belong to the same map.
func (d *Disks) local(k slotKey) local {
	for {
		m := d.Map()
		l := d.localUnder(m, k)
		if d.Map() == m {
			return l
		}
	}
}

func (d *Disks) localUnder(m *cmap.Map, k slotKey) local {
	l := local{claim: claim{history: historyOf(m, k), self: d.Self}, key: k, disks: d}
	word := d.Word(k.Slot, int(k.Copies))
	stores, err := d.storesOf(k)
	if err != nil || stores.incomplete() {
		// A store is closed, or lacks keys because a coded set is unreadable. Neither is a restore.
		l.witness = make([]bool, len(l.sets))
		return l
	}
	l.stores = stores
	l.witness = word.Groups
	l.inSync = word.Whole
	l.split = stores.split()
	if !l.member(0, d.Self) && m.Settled() != 0 {
		settled := m.SettledGroup(k.Slot, int(k.Copies))
		l.trimmed = slices.Contains(settled, d.Self) && d.Intact(k.Slot, int(k.Copies))
	}
	return l
}

func (d *Disks) storesOf(k slotKey) (storeSet, error) { return d.Stores(k.Slot, int(k.Copies)) }

// checkUnchanged fails if what was read of the replica is no evidence. A running target may have moved the records to
// another disk meanwhile, or withdrawn its claim and dropped them.
func (l local) checkUnchanged() error {
	now := l.disks.local(l.key)
	if !slices.Equal(now.stores, l.stores) || !slices.Equal(now.witness, l.witness) || now.trimmed != l.trimmed {
		return ais.Errorf(ais.Unavailable, "slot %d changed during the comparison", l.key.Slot)
	}
	return nil
}

// log lists up to limit records after a stamp, oldest first.
func (l local) log(after ais.Stamp, limit int) (_ []record, more bool, _ error) {
	return l.stores.log(l.key, after, limit)
}

// lacks reports whether the replica has neither a peer's record nor a reason to be without it.
func (l local) lacks(theirs record) (bool, error) {
	if !l.disks.kept(theirs) {
		return false, nil
	}
	stores := l.stores
	if !l.inSync { // a witness may have the writes of different replica sets on different disks
		stores = l.disks.stores()
	}
	var mine []record
	for _, st := range stores {
		items, err := st.ItemsLike(volume.Item{Bucket: theirs.Key.Bucket, Name: theirs.Key.Name, Version: theirs.Key.Version, Upload: theirs.Key.Upload})
		if err != nil {
			return false, err
		}
		mine = append(mine, recordsOf(items)...)
	}
	return lacks(mine, theirs), nil
}

func (d *Disks) kept(r record) bool { return d.Kept(r.Key.Bucket, mapOf(r.Stamp)) }

func (d *Disks) stores() (all []Store) {
	for _, p := range d.Mountpaths() {
		all = append(all, p.Store)
	}
	return all
}

func recordsOf(items []volume.Item) []record {
	all := make([]record, len(items))
	for i, it := range items {
		all[i] = record{
			Key:     recordKey{Bucket: it.Bucket, Name: it.Name, Version: it.Version, Upload: it.Upload, Part: it.Part},
			Stamp:   it.Modified,
			Deleted: it.Kind == volume.ItemTombstone || it.Kind == volume.ItemClosed,
		}
	}
	return all
}
