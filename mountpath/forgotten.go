package mountpath

import (
	"context"
	"slices"

	"github.com/ais/ais"
)

// forgottenRecord is a loss that is final: a forgotten mountpath, or the writes undone by restoring a snapshot.
type forgottenRecord struct {
	Slots    []byte          `json:"slots"` // ais.SlotSet.AppendTo
	Since    ais.MapVersion  `json:"since"`
	Restored bool            `json:"restored,omitempty"`
	Only     ais.MountpathID `json:"only,omitempty"` // the mountpath that was restored; 0: all
}

func (id *identity) forgotten() (all []Missed, err error) {
	for _, r := range id.Forgotten {
		slots, err := ais.ReadSlotSet(r.Slots)
		if err != nil {
			return nil, ais.Errorf(ais.Corrupt, "identity has an invalid list of forgotten slots: %w", err)
		}
		all = append(all, Missed{Mountpath: r.Only, Slots: slots, Since: r.Since, Restored: r.Restored})
	}
	return all, nil
}

// MissedOf returns the record of a mountpath's loss, or nil if no slot needs the mountpath.
func (a *Arrangement) MissedOf(id ais.MountpathID) *Missed {
	if i := slices.IndexFunc(a.Missed, func(x Missed) bool { return x.Mountpath == id }); i >= 0 {
		return &a.Missed[i]
	}
	return nil
}

// forget keeps what a mountpath that is being removed held. Those that went out of service before it may have the last
// records of its slots, so the slots wait for them. Their records are outdated, which an unknown Since says.
func (id *identity) forget(r *memberRecord) {
	if len(r.Held) == 0 {
		return
	}
	since := r.Since
	if since == 0 {
		since = ^ais.MapVersion(0)
	}
	id.Forgotten = append(slices.Clip(id.Forgotten), forgottenRecord{Slots: r.Held, Since: since})
	held, _ := ais.ReadSlotSet(r.Held) // check has read it
	for i := range id.Mountpaths {
		if earlier := &id.Mountpaths[i]; earlier != r && !earlier.State.Readable() && earlier.Since < since {
			earlier.hold(held, 0)
		}
	}
}

func (s *Set) update(f func(*identity)) error {
	s.changing.Lock()
	defer s.changing.Unlock()
	return s.change(nil, func(next *identity) error { f(next); return nil })
}

// Probe writes the identities again. A mountpath that does not take its own is disabled.
func (s *Set) Probe() error { return s.update(func(*identity) {}) }

// Outdate records that some mountpaths, or all if none is named, may lack writes made up to a map, as volume.Mark counts maps.
func (s *Set) Outdate(since ais.MapVersion, only ...ais.MountpathID) error {
	var all ais.SlotSet
	for slot := range ais.Slots {
		all.Add(ais.Slot(slot))
	}
	if len(only) == 0 {
		only = []ais.MountpathID{0}
	}
	return s.update(func(id *identity) {
		for _, one := range only {
			id.Forgotten = append(slices.Clip(id.Forgotten), forgottenRecord{Slots: all.AppendTo(nil), Since: since, Restored: true, Only: one})
		}
		for i := range id.Mountpaths {
			r := &id.Mountpaths[i]
			r.Returning = r.State.Readable() && (r.Returning || only[0] == 0 || slices.Contains(only, r.ID))
		}
	})
}

// Admitted records that the stores of returning mountpaths no longer claim the writes that they have missed.
func (s *Set) Admitted(_ context.Context, ids []ais.MountpathID) error {
	return s.update(func(id *identity) {
		for i := range id.Mountpaths {
			r := &id.Mountpaths[i]
			r.Returning = r.Returning && !slices.Contains(ids, r.ID)
		}
	})
}

// Settled clears all records of losses and of mirroring, because every replica is in sync again.
func (s *Set) Settled(_ context.Context) error {
	return s.update(func(id *identity) {
		id.Forgotten, id.Mirrored = nil, 0
		for i := range id.Mountpaths {
			r := &id.Mountpaths[i]
			r.Held, r.Since, r.Mirrored = nil, 0, 0
		}
	})
}

// SkipEpochs raises the epoch of this start above one that an earlier process has used.
func (s *Set) SkipEpochs(_ context.Context, used ais.Epoch) error {
	if s.Epoch() > used {
		return nil
	}
	return s.update(func(id *identity) { id.Epoch = used + 1 })
}
