package target

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/neighbor"
)

// checkDoubts ends a look that has no witness only because of damage to this target's disks. It returns nil if the key
// is not in doubt, and errCurrentHere if the lead store has a later record that answers the request. The look must then
// bring and note nothing, because the other records of the key stay in doubt.
func (l *looking) checkDoubts() error {
	o := l.o
	var verdict error
	for _, d := range l.view.Doubters() {
		if !d.Key(o.bucket.ID, o.name) {
			continue
		}
		spared, err := l.spared(d)
		if err != nil {
			return err
		}
		if !spared {
			return neighbor.InDoubt(l.t.opt.Self, d.Dir)
		}
		verdict = errCurrentHere
	}
	return verdict
}

// spared reports whether the request depends only on a record that arrived on a disk after its damaged ones.
func (l *looking) spared(d diskset.Doubter) (bool, error) {
	o, n := l.o, l.o.need
	if leads, err := l.leadHasAll(); err != nil || !leads {
		return false, err
	}
	var version *ais.VersionID
	switch {
	case n == needUpload(n.upload) && !n.upload.IsZero():
		return d.SparesUpload(o.bucket.ID, o.name, n.upload)
	case n == need{anchored: true, at: n.at}:
		version = &n.at
	case n != need{}:
		return false, nil
	}
	it, spared, err := d.SparesVersion(o.bucket.ID, o.name, version)
	alone := len(l.st.Group()) == 1
	return spared && (alone || l.ownTenure(&it) || l.committedHere(&it)), err
}

// leadHasAll reports whether the answers of other disks and nodes add nothing to the lead store.
func (l *looking) leadHasAll() (bool, error) {
	for _, a := range l.answers {
		for _, theirs := range a.held.Items {
			own, err := l.o.lead.ItemsLike(theirs)
			covers := func(it volume.Item) bool {
				return neighbor.KeyOf(&it) == neighbor.KeyOf(&theirs) && !it.Modified.Less(theirs.Modified)
			}
			if err != nil || !slices.ContainsFunc(own, covers) {
				return false, err
			}
		}
	}
	return true, nil
}
