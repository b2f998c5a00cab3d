package diskset

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
)

// The methods in this file are on the request path. They allocate nothing while a slot's View is cached.

// View returns how a slot stands under the newest map, for a copy count and all lower ones.
func (s *Set) View(slot ais.Slot, copies int) *View { return s.views.of(slot, copies) }

// Version changes whenever the View of a slot may have.
func (s *Set) Version() uint64 { return s.views.currentVersion() }

// Pin keeps the records of every disk that a later View names from being dropped, until Unpin. Pins must not nest.
func (s *Set) Pin() { s.claims.reading.RLock() }

// CanPin reports whether Pin would return at once. It waits while a drop waits for earlier pins.
func (s *Set) CanPin() bool {
	free := s.claims.reading.TryRLock()
	if free {
		s.Unpin()
	}
	return free
}

// Unpin ends a Pin.
func (s *Set) Unpin() { s.claims.reading.RUnlock() }

// InSync reports whether one disk has every acknowledged write of a slot, and the node is in its replica set.
func (s *Set) InSync(slot ais.Slot, copies int) bool { return s.View(slot, copies).InSync.Has(copies) }

// Lead returns the store of View.LeadDisk.
func (s *Set) Lead(slot ais.Slot, copies int) (*volume.Store, error) {
	return s.View(slot, copies).LeadDisk(copies).Serving()
}

// Replicas returns the disks that are to hold all records of a slot.
func (s *Set) Replicas(slot ais.Slot, copies int) []*Disk {
	return s.View(slot, copies).routes[copies].replicas
}

// Writers returns the disks that must have a write before it is acknowledged.
func (s *Set) Writers(slot ais.Slot, copies int) []*Disk {
	return s.View(slot, copies).routes[copies].writers
}

// Expected counts the disks that a slot's writes could go to if none had failed or been disabled. A new disk counts
// only once the slot uses it, and one that has returned at once.
func (s *Set) Expected(slot ais.Slot, copies int) (disks int) {
	v := s.View(slot, copies)
	pool := v.LeadDisk(copies).Path.Pool()
	for _, d := range v.state.disks {
		state := v.state.arrangement.StateOf(d.Path)
		coming := state == mountpath.Joining || state == mountpath.Enabled && d.fresh.Load()
		expected := d.Path.Pool() == pool && state != mountpath.Detaching && !coming
		if expected || slices.Contains(v.routes[copies].writers, d) {
			disks++
		}
	}
	return disks
}

// Holders returns all disks that may have a record of the slot, outdated ones too. They serve requests for one exact record.
func (s *Set) Holders(slot ais.Slot) []*Disk { return s.View(slot, 1).holders }

// Committed returns the stamp up to which a store's records are on all replicas. That is its commit watermark, unless
// another disk that is in sync has a lower one: that disk may have gone back in time.
func (s *Set) Committed(store *volume.Store, slot ais.Slot, copies int) ais.Stamp {
	v := s.View(slot, copies)
	lowest := store.Stable(slot, uint8(copies))
	for i, other := range v.state.stores {
		if !v.Roles[i].InSync.Has(copies) {
			continue
		}
		watermark := other.Stable(slot, uint8(copies))
		if watermark.Less(lowest) {
			lowest = watermark
		}
	}
	return lowest
}
