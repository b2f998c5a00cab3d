package volume

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/ais/ais"
)

// What an ordeal expects of the store.

// value is what is seen of one subject: a version, an open upload or a part.
type value struct {
	present, marker bool
	data            []byte
	note            string
	err             error
}

func (v value) String() string {
	if !v.present {
		return "nothing"
	}
	return fmt.Sprintf("%d bytes (marker %t, note %q, error %v)", len(v.data), v.marker, v.note, v.err)
}

// is reports whether v is want. A read that failed may have served the first bytes.
func (v value) is(want value) bool {
	if v.present != want.present || v.marker != want.marker {
		return false
	}
	if v.err != nil {
		return bytes.HasPrefix(want.data, v.data)
	}
	return v.note == want.note && bytes.Equal(v.data, want.data)
}

func (x subject) String() string {
	if x.upload.IsZero() {
		return fmt.Sprintf("version %s of %d/%q", x.version, x.bucket, x.name)
	}
	return fmt.Sprintf("upload %s, part %d", x.upload, x.part)
}

func (n *modelName) values(k nameKey) map[subject]value {
	all := map[subject]value{}
	for _, v := range n.clone().versions {
		all[subject{bucket: k.bucket, name: k.name, version: v.id}] = value{true, v.marker, v.data, v.note, v.err}
	}
	for _, u := range n.clone().uploads {
		all[subject{upload: u.id}] = value{present: true}
		for number, data := range u.parts {
			all[subject{upload: u.id, part: uint32(number)}] = value{present: true, data: data, err: u.errs[number]}
		}
	}
	return all
}

// once reports whether an operation on a name has ever written a value.
func (m *model) once(k nameKey, v value) bool {
	for _, n := range m.past[k] {
		for _, old := range n.clone().versions {
			if v.is(value{present: true, marker: old.marker, data: old.data, note: old.note}) {
				return true
			}
		}
		for _, old := range n.values(k) {
			if v.is(old) {
				return true
			}
		}
	}
	return false
}

// wantOnlyHarm holds each subject to the model, except as far as the harm allows.
func (o *ordeal) wantOnlyHarm() error {
	o.note("all is read")
	seen, err := observe(o.s, 1+o.pick.IntN(20))
	if err != nil {
		return err
	}
	names := maps.Clone(seen)
	maps.Copy(names, o.m.names)
	for _, k := range sortedNames(names) {
		if _, differs := o.m.name(k).same(seen[k]); differs != "" {
			if err := o.excuse(k, seen[k]); err != nil {
				return fmt.Errorf("bucket %d, name %q: %s: %w", k.bucket, k.name, differs, err)
			}
		}
	}
	return errors.Join(o.probeUploads(), o.wantNoFalseReport())
}

// probeUploads makes the other calls that read the records of uploads. They fail only for an upload that is harmed.
func (o *ordeal) probeUploads() error {
	for _, k := range sortedNames(o.m.past) {
		items, err := o.s.NameItems(k.bucket, k.name)
		if err != nil {
			return err
		}
		for _, it := range items {
			if it.Kind != ItemUpload && it.Kind != ItemClosed {
				continue
			}
			err := o.within(k, func(t *Tx) error {
				c, err := t.BeginCompletion(o.ctx, it.Upload)
				if err == nil {
					c.End()
				}
				return err
			})
			harmed := o.harm.subjects[subject{upload: it.Upload}] && ais.IsKind(err, ais.Corrupt)
			aborted := it.Kind == ItemClosed && ais.IsKind(err, ais.NotFound)
			if err != nil && !harmed && !aborted {
				return fmt.Errorf("completion of an upload of %q: %w", k.name, err)
			}
		}
	}
	for _, bucket := range []ais.BucketID{plainBucket, versionedBucket} {
		if _, _, _, err := o.s.ListRaw(RawListRequest{Bucket: bucket, Uploads: true, Limit: 1000}); err != nil {
			return fmt.Errorf("raw list of uploads: %w", err)
		}
	}
	return nil
}

// excuse fails unless the harm explains each difference between a name and the model.
func (o *ordeal) excuse(k nameKey, seen *modelName) error {
	got, want := seen.values(k), o.m.name(k).values(k)
	subjects := maps.Clone(got)
	maps.Copy(subjects, want)
	for x := range subjects {
		g, w := got[x], want[x]
		if g.err == nil && g.is(w) {
			continue
		}
		harmed := o.harm.subjects[x] || o.forgot && (o.harm.names[k] || x.part > 0 && o.harm.subjects[subject{upload: x.upload}])
		why := ""
		switch {
		case !harmed:
			why = "it is not damaged"
		case g.is(w):
			why = o.unreported(k)
		case !o.forgot:
			why = "the index has not lost it"
		case g.present && !o.m.once(k, g):
			why = "that was never written"
		case !o.inDoubt(k):
			why = "the store reports no loss"
		}
		if why != "" {
			return fmt.Errorf("%s has %s, want %s, and %s", x, g, w, why)
		}
	}
	if !slices.Equal(o.order(k, seen), o.order(k, o.m.name(k))) {
		return errors.New("the order is wrong")
	}
	return nil
}

// order lists the versions of a name, except those that may be missing or older.
func (o *ordeal) order(k nameKey, n *modelName) (ids []ais.VersionID) {
	for _, v := range n.clone().versions {
		harmed := o.harm.names[k] || o.harm.subjects[subject{bucket: k.bucket, name: k.name, version: v.id}]
		if !harmed || !o.forgot || !o.inDoubt(k) {
			ids = append(ids, v.id)
		}
	}
	return ids
}

// unreported says why nobody would repair a name that could not be read, or is empty.
func (o *ordeal) unreported(k nameKey) string {
	lost, err := o.s.LostItems(o.slotOf(k))
	if err != nil || !slices.ContainsFunc(lost, func(it Item) bool { return it.Name == k.name }) {
		return fmt.Sprintf("it is not among the lost items (error %v)", err)
	}
	return ""
}

// inDoubt reports whether the store has said, since the injury, that it may have lost keys of a name's slot.
func (o *ordeal) inDoubt(k nameKey) bool {
	return o.fellShort || o.s.Ledger().Entry(o.slotOf(k)).Damage > o.lossBefore
}

// mayReport reports whether a volume is injured, or was removed and the record of that is.
func (o *ordeal) mayReport(id ais.VolumeID) bool {
	_, err := o.mem.Stat(volumePath(id))
	return o.isInjured(id) || o.harm.lists && o.forgot && err != nil
}

func (o *ordeal) wantNoFalseReport() error {
	for _, e := range o.damage {
		ofDamage := e.Kind == EventDamage || e.Kind == EventMissing || e.Kind == EventCorruptRead
		lacksExtent := e.Kind == EventCorruptRead && e.Volume == 0 && o.forgot // excuse judges the read
		if !lacksExtent && (!ofDamage || !o.mayReport(e.Volume)) {
			return fmt.Errorf("false report: %s of volume %s at %d: %w", e.Kind, e.Volume, e.Offset, e.Err)
		}
	}
	return nil
}

// wantWhole is matches for a store that may have been damaged before.
func (o *ordeal) wantWhole() error {
	if !o.inexact {
		return errors.Join(o.matches(), o.wantNoFalseReport())
	}
	seen, err := observe(o.s, 1+o.pick.IntN(20))
	if err != nil {
		return err
	}
	return errors.Join(o.m.resolve(seen), o.m.resolveMarks(o.s), auditSafety(o.s, false), o.wantNoFalseReport())
}

// wantSound requires that the store is whole, and that it finds nothing to repair in any volume that is intact.
func (o *ordeal) wantSound() error {
	if err := o.wantWhole(); err != nil {
		return err
	}
	report, err := o.s.Check(o.ctx)
	if err != nil {
		return err
	}
	for _, f := range report.Findings {
		if !o.isInjured(f.Volume) {
			return fmt.Errorf("the check finds %+v", f)
		}
	}
	return nil
}

// relearnMarks takes over the marks of the store, because damage and a backfill void them.
func (o *ordeal) relearnMarks() {
	for slot := range o.m.marks {
		o.m.marks[slot], _ = o.s.Mark(slot)
	}
}
