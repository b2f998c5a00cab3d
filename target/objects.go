package target

import (
	"cmp"
	"context"
	"errors"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/slots"
)

// operation is one operation on a name.
type operation struct {
	bucket *ais.Bucket
	name   string
	copies int
	s      *slots.Slot
	m      *cmap.Map
	lead   *volume.Store
	permit slots.Permit // from stamping on
	tx     *volume.Tx   // who has the latch of the name, at lead
	role   slots.Role   // in which this target was when it was asked
	since  ais.Stamp    // and of what tenure, as a home
	staged bool         // its body lies on the mountpath of lead
	guest  bool         // its body is received here for another home
	need   need         // of a look
	newest bool         // it is about the current version alone
	brief  bool         // it needs metadata only
	bare   bool         // it needs only the order of the versions, so its finding has no records
	part   bool         // it commits a part, which need not wait for others

	mirrored bool // lead is another local replica; see avoidSlowDisk

	begin       func(ais.WriteID) // ais.PartRequest.Begin
	unencrypted bool              // ais.PutRequest.Unencrypted
}

// operate finds where a name lies. write: it is about to be changed, or asked what only the home can say.
func (t *Target) operate(b *ais.Bucket, name string) (*operation, error) {
	o := &operation{bucket: b, name: name, copies: t.opt.Copies(b.ID), s: t.slots.At(t.slotOf(b.ID, name))}
	o.m = o.s.Map()
	var err error
	o.lead, err = t.disks.Lead(o.s.ID(), o.copies)
	return o, err
}

func (o *operation) key() slots.Key { return slots.Key{Bucket: o.bucket.ID, Name: o.name} }

// moved finds out whether the slot of an operation lies on another mountpath now, and goes there.
func (t *Target) moved(o *operation) (bool, error) {
	lead, err := o.s.Moved(o.lead, o.copies)
	if lead == nil {
		return false, err
	}
	o.lead = lead
	return true, nil
}

// latch begins a change of a name: it holds the name's latch, and the write is counted in its slot. The caller ends it by
// commit, or by drop, and the transaction by End.
func (t *Target) latch(ctx context.Context, o *operation) (*volume.Tx, error) {
	for {
		begin := o.lead.Begin
		if o.part {
			begin = o.lead.BeginPart
		}
		tx, err := begin(ctx, o.bucket.ID, o.name)
		if err != nil {
			return nil, notDone(err)
		}
		moved, err := t.stamping(ctx, o)
		if err != nil {
			tx.End()
			return nil, err
		}
		if moved {
			tx.End()
			continue
		}
		// Asked after the write is counted: either the freeze is seen here, or Drain sees the write.
		b := t.newest(o.bucket)
		if b.Freeze == nil {
			return tx, nil
		}
		t.drop(o)
		tx.End()
		if err := t.opt.AwaitThaw(ctx, b); err != nil {
			return nil, err
		}
	}
}

// Put stores an object.
func (t *Target) Put(ctx context.Context, r *ais.PutRequest) (_ *ais.Object, err error) {
	if err := ais.CheckName(r.Name); err != nil {
		return nil, err
	}
	if r.Size > ais.ObjectMax {
		return nil, ais.NounErrorf(ais.Invalid, ais.NounSize, "object of %d bytes: at most %d", r.Size, int64(ais.ObjectMax))
	}
	if err := t.opt.admitBody(ctx, r.Bucket, r.Size); err != nil {
		return nil, err
	}
	var p payload
	defer func() { err = t.opt.explain(ctx, r.Bucket, &p, err) }()
	if err := t.beginUpload(ctx, r.Bucket.ID); err != nil {
		return nil, err
	}
	defer t.endUpload()
	o, err := t.operate(r.Bucket, r.Name)
	if err != nil {
		return nil, err
	}
	if err := o.admit(t, r.Size); err != nil {
		return nil, err
	}
	o.newest = r.Bucket.Cached() // a stand-in may replace the copies that it has made
	if r.Reuse != nil {
		if made, err := o.reuse(ctx, t, r); !errors.Is(err, volume.ErrNotReusable) {
			return made, err
		}
	}
	o.unencrypted = r.Unencrypted
	p, err = t.read(ctx, o, r.Body, r.Size, false)
	if err != nil {
		return nil, err
	}
	defer p.release()
	attributes, err := r.Seal()
	if err != nil {
		return nil, err
	}
	done, forwarded, err := t.store(ctx, o, Received{Attributes: attributes, Condition: r.Condition, ModifiedUnix: r.ModifiedUnix}, &p)
	r.Forwarded = forwarded
	return done.Object, err
}

// orders says why this target may not order writes of a name now: before a body is read for nothing.
func (t *Target) orders(o *operation) error {
	expired, err := t.leaseForWrite()
	if err != nil {
		return err
	}
	return o.s.MayWrite(o.bucket, expired)
}

// put checks the condition, stamps the entry, as a new version if the bucket now has them, and brings it to the group.
// taken is called when the entry names its payload for good.
func (t *Target) put(ctx context.Context, o *operation, c *ais.Condition, e volume.Entry, taken func()) (*ais.Object, error) {
	tx, err := t.latch(ctx, o)
	if err != nil {
		return nil, err
	}
	defer tx.End()
	o.tx = tx
	p, err := o.prepare(ctx, t, c, e)
	if err != nil {
		t.drop(o)
		return nil, notDone(err)
	}
	if err := t.commit(ctx, o, o.lead, p, taken); err != nil {
		return nil, err
	}
	return p.Object, nil
}

// prepare checks the condition on a locked key, and forms the record of an entry.
func (o *operation) prepare(ctx context.Context, t *Target, c *ais.Condition, e volume.Entry) (_ *volume.Pending, err error) {
	if err := t.check(ctx, o, o.tx, c); err != nil {
		return nil, err
	}
	if e.Created, err = o.order(ctx, t, c.Arrival, orderingOf(&e, c)); err != nil {
		return nil, err
	}
	if c.Arrival != nil {
		e.Versioned = !c.Arrival.Version.IsNull()
	} else {
		e.Versioned, e.Attributes.Lineage = t.newest(o.bucket).Versioning == ais.VersioningEnabled, ""
	}
	return o.tx.Prepare(e)
}

// lookLocked is look for a change that depends on the state of its locked key.
func (o *operation) lookLocked(ctx context.Context, t *Target) (*finding, error) {
	if err := o.s.CheckNoWrite(o.key()); err != nil {
		return nil, err
	}
	return t.look(ctx, o)
}

// notDone gives an error under a change of which nothing was done yet the kind by which it may be asked for again: what is not to
// be had now may be in a moment, when a slot lies on another mountpath, or has been taken over.
func notDone(err error) error {
	if ais.IsKind(err, ais.Unavailable) {
		return ais.Errorf(ais.StaleMap, "%w", err)
	}
	return err
}

// check evaluates a condition on the current version while the name is latched.
func (t *Target) check(ctx context.Context, o *operation, tx *volume.Tx, c *ais.Condition) error {
	if c.IsZero() {
		return nil
	}
	found, err := o.lookLocked(ctx, t)
	if err != nil {
		return err
	}
	if err := checkNewest(tx, found, c.IfNewest); err != nil {
		return err
	}
	if found != nil {
		return c.Check(found.current())
	}
	cur, err := tx.Current()
	if err != nil {
		return err
	}
	return c.Check(cur)
}

// Open opens an object version; the caller closes the reader.
func (t *Target) Open(ctx context.Context, b *ais.Bucket, name string, v *ais.VersionID) (ais.ObjectReader, error) {
	r, err := t.openVersion(ctx, b, name, v)
	if gone := checkCut(t, b, ais.CutOf(v)); gone != nil {
		if err == nil {
			_ = r.Close() // nothing was read
		}
		return nil, gone
	}
	return r, err
}

func (t *Target) openVersion(ctx context.Context, b *ais.Bucket, name string, v *ais.VersionID) (ais.ObjectReader, error) {
	t.budget.Served()
	o, err := t.operate(b, name)
	if err != nil {
		return nil, err
	}
	o.newest, o.need = v == nil, needVersion(v)
	o.avoidSlowDisk(t)
	for tried := false; ; {
		found, err := t.answer(ctx, o)
		if err != nil {
			return nil, err
		}
		var r ais.ObjectReader
		if found != nil {
			r, err = found.open(ctx, t, v)
		} else {
			r, err = t.openStored(ctx, o, v)
		}
		moved, e := t.still(o)
		if err == nil && (moved || e != nil) {
			_ = r.Close() // nothing was read
		}
		switch {
		case e != nil:
			return nil, e
		case moved:
			continue
		case err != nil && !tried && t.healed(ctx, o, err):
			tried = true
		default:
			return r, err
		}
	}
}

// Stat gives an object version without its bytes.
func (t *Target) Stat(ctx context.Context, b *ais.Bucket, name string, v *ais.VersionID) (*ais.Object, error) {
	x, err := readMetadata(ctx, t, b, name, needVersion(v), func(o *operation, found *finding) (*ais.Object, error) {
		if found != nil {
			return found.stat(ctx, v)
		}
		return t.statStored(ctx, o, v)
	})
	if gone := checkCut(t, b, ais.CutOf(v)); gone != nil {
		return nil, gone
	}
	return x, err
}

// readMetadata calls read until its result may be given to a client.
func readMetadata[T any](ctx context.Context, t *Target, b *ais.Bucket, name string, n need, read func(*operation, *finding) (T, error)) (none T, _ error) {
	o, err := t.operate(b, name)
	if err != nil {
		return none, err
	}
	o.need, o.newest, o.brief = n, n == need{}, true
	o.avoidSlowDisk(t)
	for tried := false; ; {
		found, err := t.answer(ctx, o)
		if err != nil {
			return none, err
		}
		x, err := read(o, found)
		switch moved, e := t.still(o); {
		case e != nil:
			return none, e
		case moved:
		case err != nil && !tried && t.healed(ctx, o, err):
			tried = true
		default:
			return x, err
		}
	}
}

// answer says from what a name may be read. Nothing found, and no error: from the lead store, and then still is to be
// asked whether that counts.
func (t *Target) answer(ctx context.Context, o *operation) (*finding, error) {
	if err := t.stand(o); err != nil {
		return nil, err
	}
	if o.role == slots.BackfillingHome && o.mirrored {
		if err := o.useLead(t); err != nil {
			return nil, err
		}
	}
	if o.role == slots.BackfillingHome {
		return t.look(ctx, o)
	}
	return nil, nil
}

// still is nil if what was read of a name meanwhile may be told: nothing has changed for this target, and what it has
// read as a copy is on the whole group. It may have been given up, or been in doubt, when it was read. If the slot has moved
// to another mountpath, it is to be read there.
func (t *Target) still(o *operation) (moved bool, err error) {
	if moved, err = t.moved(o); moved || err != nil {
		return moved, err
	}
	if o.mirrored && t.unwritten(o) != nil {
		return true, o.useLead(t)
	}
	role, since := o.role, o.since
	if err := t.stand(o); err != nil {
		return false, err
	}
	switch {
	case role == slots.InSyncReplica && o.role == slots.InSyncReplica:
		return false, t.unwritten(o)
	case role == slots.InSyncReplica || o.role == slots.InSyncReplica || since != o.since || role == slots.InSyncHome && o.role == slots.BackfillingHome:
		return false, ais.Errorf(ais.StaleMap, "slot %d moved during the request", o.s.ID())
	}
	return false, nil
}

// stand finds the role of this target for a name now.
func (t *Target) stand(o *operation) error {
	if err := cmp.Or(t.beginning(), complete(o.lead, o.bucket.ID)); err != nil {
		return err
	}
	role, since, err := o.s.Role(o.copies)
	o.since = since
	if err != nil {
		return err
	}
	o.role = role
	return nil
}

// unwritten is nil if all that is here of a name is on the whole group. Acknowledging needs the whole group, so a
// whole copy has all that was ever acknowledged; of the rest only the home knows what becomes of it.
func (t *Target) unwritten(o *operation) error {
	stable, err := o.lead.NameStable(o.bucket.ID, o.name)
	if err == nil && !stable {
		return ais.Errorf(ais.StaleMap, "a write of this key may be in progress: only its home can answer")
	}
	return err
}

// Ready is nil if this target would answer for a name now.
func (t *Target) Ready(b *ais.Bucket, name string, write bool) error {
	o, err := t.operate(b, name)
	if err != nil {
		return err
	}
	if write {
		return t.orders(o)
	}
	if err := t.stand(o); err != nil || o.role != slots.InSyncReplica {
		return err
	}
	return t.unwritten(o)
}

// Delete deletes the current version or a named one, as the bucket's versioning says.
func (t *Target) Delete(ctx context.Context, r *ais.DeleteRequest) (ais.DeleteResult, error) {
	before := t.clock.Peek()
	done, err := t.tryDelete(ctx, r)
	if disk.IsFull(err) || ais.NounOf(err) == ais.NounSpace {
		return t.repeatDelete(ctx, *r, before, err)
	}
	return done, err
}

func (t *Target) tryDelete(ctx context.Context, r *ais.DeleteRequest) (ais.DeleteResult, error) {
	var none ais.DeleteResult
	if err := ais.CheckName(r.Name); err != nil {
		return none, err
	}
	if err := t.enter(r.Bucket.ID); err != nil {
		return none, err
	}
	defer t.leave(r.Bucket.ID)
	o, err := t.operate(r.Bucket, r.Name)
	if err != nil {
		return none, err
	}
	now := t.opt.Latest().UnixMilli()
	if r.Version == nil && t.newest(r.Bucket).Versioning != ais.VersioningOff {
		x, err := t.put(ctx, o, &r.Condition, volume.Entry{ModifiedUnix: cmp.Or(r.ModifiedUnix, now), Marker: true}, func() {})
		if err != nil {
			return none, err
		}
		return ais.DeleteResult{Version: x.Version, DeleteMarker: true, Existed: true, Modified: x.Modified}, nil
	}
	version := ais.NullVersion
	if r.Version != nil {
		version = *r.Version
	}
	tx, err := t.latch(ctx, o)
	if err != nil {
		return none, err
	}
	defer tx.End()
	o.tx, o.newest = tx, r.CopyOnly && r.Version == nil // a stand-in may drop the copies that it has made
	o.need = need{anchored: r.Version != nil, at: version}
	rank, err := o.order(ctx, t, r.Condition.Arrival, asDeletion)
	if err == nil && r.Condition.Arrival == nil {
		err = t.checkDelete(ctx, o, tx, r)
	}
	if err != nil {
		t.drop(o)
		return none, err
	}
	// Where not all is here, or something is under way, the tombstone is needed to outdo what is not seen.
	always := r.Ordered || o.s.NeedsTombstone(o.copies)
	always = always || complete(o.lead, o.bucket.ID) != nil
	p, existed, err := tx.PrepareRankedDelete(version, always, now, rank)
	if err != nil || p == nil {
		t.drop(o)
		return ais.DeleteResult{Version: version}, err
	}
	modified := p.Modified()
	if err := t.commit(ctx, o, o.lead, p, func() {}); err != nil {
		return none, blameFullDisk(o.lead, err)
	}
	if r.Version == nil {
		return ais.DeleteResult{Existed: existed != nil || always, Modified: modified}, nil
	}
	return ais.DeleteResult{Version: version, Existed: existed != nil || always, Modified: modified, DeleteMarker: existed != nil && existed.DeleteMarker}, nil
}

// checkDelete evaluates the condition of a delete, of a version on that version, and whether the version is locked.
func (t *Target) checkDelete(ctx context.Context, o *operation, tx *volume.Tx, r *ais.DeleteRequest) error {
	if err := o.checkNoncurrent(ctx, t, r); err != nil {
		return err
	}
	b := t.newest(r.Bucket)
	_, locks := b.ObjectLock()
	switch {
	case r.Version == nil && b.Versioning != ais.VersioningOff:
		return ais.Errorf(ais.StaleMap, "versioning was enabled on bucket %q during the request", b.Name)
	case r.Version == nil || r.Condition.IsZero() && !locks && !b.Retains():
		return t.check(ctx, o, tx, &r.Condition)
	}
	o.need.neighbors = b.Retains()
	found, err := o.lookLocked(ctx, t)
	if err != nil {
		return err
	}
	if err := checkNewest(tx, found, r.Condition.IfNewest); err != nil {
		return err
	}
	if b.Retains() {
		if err := o.checkRetained(b, found, r, t.opt.Earliest()); err != nil {
			return err
		}
	}
	var x *ais.Object
	switch {
	case found.isRemote(*r.Version):
		x, err = found.stat(ctx, r.Version)
	case locks: // which the index does not tell
		x, err = t.statStored(ctx, o, r.Version)
	default:
		x, err = tx.Version(*r.Version)
	}
	if err != nil && !ais.IsKind(err, ais.NotFound) {
		return err
	}
	if x != nil && locks {
		if err := x.Attributes.CheckDelete(t.opt.Earliest().Unix(), r.Bypass); err != nil {
			return err
		}
	}
	return r.Condition.Check(x)
}
