package volume

import (
	"errors"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume/format"
)

// PrepareAmend forms a record that gives one version of the name (nil: the current one) the attributes that
// change makes of it. Its version id, its place among the versions, its time and its bytes stay: those of a large
// object in the extents where they are, which the new record names as the old one did. What is not there is
// NotFound as in Open, a delete marker too. A change that makes the version a stub drops its bytes.
func (t *Tx) PrepareAmend(v *ais.VersionID, change func(*ais.Object) (ais.Attributes, error)) (*Pending, error) {
	return t.PrepareRefill(v, nil, change)
}

// PrepareRefill is PrepareAmend for a change that ends a stub. The caller ends the staged writes of the content.
func (t *Tx) PrepareRefill(v *ais.VersionID, content *Content, change func(*ais.Object) (ais.Attributes, error)) (*Pending, error) {
	for tries := 0; ; tries++ {
		p, err := t.prepareAmend(v, content, change)
		if !errors.Is(err, errMoved) || tries > movesMax {
			return p, err
		}
	}
}

func (t *Tx) prepareAmend(v *ais.VersionID, content *Content, change func(*ais.Object) (ais.Attributes, error)) (*Pending, error) {
	s := t.s
	x, latest, err := s.lookup(t.bucket, t.name, v)
	if err != nil {
		return nil, err
	}
	wire, rec, err := s.readWire(x.Place)
	if err != nil {
		return nil, err
	}
	object, err := objectOf(&x, &rec, t.bucket, t.name, latest)
	if err != nil {
		return nil, err
	}
	closing, err := s.closing(&rec)
	if err != nil {
		return nil, err
	}
	o := t.op(rec.Type)
	if o.meta, err = format.DecodeMeta(rec.Meta); err != nil {
		return nil, ais.Errorf(ais.Corrupt, "metadata of %q: %w", t.name, err)
	}
	o.meta.Created = x.Created
	o.rec.Flags, o.rec.Logical = rec.Flags, rec.Logical
	o.payload = wire[rec.HeadLen():][:rec.Stored]
	if o.meta.Attributes, err = change(object); err != nil {
		return nil, err
	}
	if err := t.setContent(o, object, content); err != nil {
		return nil, err
	}
	if err := t.form(o, amendPriority(&object.Attributes, o, content != nil)); err != nil {
		return nil, err
	}
	if s.facts.GivenUp(t.slot, t.bucket, x.LSN) {
		s.abandon(o)
		return nil, ais.Errorf(ais.StaleMap, "slot %d was dropped from this mountpath during the request", t.slot)
	}
	object.Modified, object.Attributes = o.rec.Modified, o.meta.Attributes
	p := &Pending{s: s, o: o, Object: object}
	if closing != nil {
		// A copy that has the upload still open must not keep it so once the object has gone.
		p.wire = append(p.Records(), closing)
	}
	return p, nil
}

// amendPriority lets a change through on a full disk if it is cheap, or may be needed to delete the object. Others
// copy an inline payload, and enough of them would leave vacuum no room.
func amendPriority(was *ais.Attributes, o *op, refills bool) space.Priority {
	now := &o.meta.Attributes
	unlocks := was.LegalHold == ais.LegalHoldOn && now.LegalHold != ais.LegalHoldOn || now.Retention.UntilUnix < was.Retention.UntilUnix
	if !refills && (unlocks || len(o.payload) <= disk.Alignment) {
		return space.Reclaim
	}
	return space.Client
}

// Amend is PrepareAmend, written and shown at once.
func (t *Tx) Amend(v *ais.VersionID, change func(*ais.Object) (ais.Attributes, error)) (*ais.Object, error) {
	p, err := t.PrepareAmend(v, change)
	if err == nil {
		err = p.put()
	}
	if err != nil {
		return nil, err
	}
	return p.Object, nil
}
