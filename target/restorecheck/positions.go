package restorecheck

import (
	"cmp"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

func (k slotKey) compare(other slotKey) int {
	return cmp.Or(cmp.Compare(k.Slot, other.Slot), cmp.Compare(k.Copies, other.Copies))
}

// validate checks a key that a peer has sent.
func (k slotKey) validate() error {
	if k.Copies == 0 || k.Copies > ais.CopiesMax {
		return ais.Errorf(ais.Invalid, "message has invalid copy count %d", k.Copies)
	}
	return nil
}

// keys yields every slot with every copy count in use.
func (d *Disks) keys(yield func(slotKey) bool) {
	counts := d.Counts()
	for _, slot := range d.Slots {
		for _, copies := range counts {
			if !yield(slotKey{slot, uint8(copies)}) {
				return
			}
		}
	}
}

// digest returns the digest of a slot, or zero and false if no store serves it. It reads only memory.
func (d *Disks) digest(k slotKey) (volume.Digest, bool) {
	stores, err := d.storesOf(k)
	if err != nil {
		return volume.Digest{}, false
	}
	return stores.digest(k), true
}

// position returns how far a slot has got. It costs one index lookup in each store if the slot has records.
func (d *Disks) position(k slotKey) (position, error) {
	stores, err := d.storesOf(k)
	if err != nil {
		return position{}, err
	}
	digest := stores.digest(k)
	at := position{Key: k, Watermark: digest.Stable, Frontier: digest.Stable}
	if digest.Count == 0 {
		return at, nil
	}
	newest, err := stores.newest(k)
	at.Frontier = later(at.Frontier, newest)
	return at, err
}

// positions returns the value of start.Positions.
func (d *Disks) positions() (all []position) {
	for k := range d.keys {
		at, err := d.position(k)
		if err == nil && !at.Frontier.IsZero() {
			all = append(all, at)
		}
	}
	slices.SortFunc(all, func(a, b position) int { return a.Key.compare(b.Key) })
	return all
}

// position returns how far a slot had got at the start.
func (s start) position(k slotKey) position {
	i, found := slices.BinarySearchFunc(s.Positions, k, func(at position, k slotKey) int { return at.Key.compare(k) })
	if !found {
		return position{Key: k}
	}
	return s.Positions[i]
}

func later(a, b ais.Stamp) ais.Stamp {
	if a.Less(b) {
		return b
	}
	return a
}
