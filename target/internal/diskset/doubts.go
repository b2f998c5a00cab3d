package diskset

import (
	"errors"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/claims"
)

// Doubter is a disk on which damage may have hidden keys of a slot.
type Doubter struct {
	Dir string
	volume.Doubts
}

// Doubters returns the disks in service that have keys of the slot in doubt.
func (v *View) Doubters() (all []Doubter) {
	for i, x := range v.stored {
		if x.doubted != claims.None && v.store(i) != nil {
			all = append(all, Doubter{Dir: v.disk(i).Path.Dir, Doubts: v.store(i).Doubts()})
		}
	}
	return all
}

// AcceptLoss ends the doubts of a disk, and the report of what its copy lacked. Its slots then go on with what any replica still has.
func (s *Set) AcceptLoss(id ais.MountpathID) error {
	s.arranging.Lock()
	defer s.arranging.Unlock()
	d, err := s.views.layout().member(id)
	if err != nil {
		return err
	}
	store, err := d.Serving()
	if err != nil {
		return ais.Errorf(ais.Precondition, "mountpath %s is not in service; 'ais cluster forget' accepts the loss of a whole disk: %w", d.Path.Dir, err)
	}
	if store.Shortfall() != nil {
		if err := store.AcceptShortfall(); err != nil || store.Doubts().Count() == 0 {
			return err
		}
	}
	if store.Doubts().Count() == 0 {
		return ais.Errorf(ais.Precondition, "mountpath %s has no keys in doubt", d.Path.Dir)
	}
	err = store.DropDoubts()
	s.views.rearrange()
	return err
}

func (l *losses) anyDoubts() bool {
	for _, store := range l.views.serving() {
		if store.Doubts().Count() > 0 {
			return true
		}
	}
	return false
}

// clearDoubts ends the doubts of the disks whose slots lack nothing any more, because another replica had the keys.
func (l *losses) clearDoubts() (err error) {
	inUse := l.opt.Buckets.InUse()
	for _, store := range l.views.serving() {
		doubts := store.Doubts()
		lacks := func(slot ais.Slot) bool { return doubts.Has(slot) && l.views.of(slot, 1).Missing.Overlaps(inUse) }
		if doubts.Count() > 0 && !slices.ContainsFunc(l.opt.Scope, lacks) {
			err = errors.Join(err, store.DropDoubts())
			l.views.rearrange()
		}
	}
	return err
}
