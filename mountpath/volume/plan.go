package volume

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/volume/format"
)

// PlanOptions say what is to be packed into one coded set.
type PlanOptions struct {
	Set    ais.SetID
	Bucket ais.BucketID // a set has objects of one bucket: they tend to go together
	Body   int64        // the most bytes of each data shard
	// Want says whether records of a slot may be packed: the home copy is here, and whole.
	Want func(ais.Slot) bool
	// Other, if not nil, is given references to the live records of other slots that are met.
	Other func(slot ais.Slot, reference []byte)
	// Skip says of volumes that they need not be looked at.
	Skip func(ais.VolumeID) bool
	// From is the Next of an earlier plan. The records before it in its volume are not looked at again.
	From Position
	// Idle is for how long a volume has had to lie still, if nobody has asked for all.
	Idle time.Duration
	All  bool // volumes that were closed early, too
	// Spread, if not 0, bounds the padding: it is the most bytes of the data shards for each byte of the records.
	// A set then exceeds Body where it must.
	Spread float64
}

// EvenSpread is the PlanOptions.Spread of a set that wastes next to nothing.
const EvenSpread = 17.0 / 16

// Plan is what a set is to hold: live records of sealed volumes, which stay readable until Close. Nothing of it is durable.
// The zero value is ready for Gather, which is followed by Finish.
type Plan struct {
	set      ais.SetID
	bucket   ais.BucketID
	sources  []planSource
	gathered []planned // until Finish
	bodies   [][]planned
	fill     bodyFill
	last     []recent
	next     Position
}

// planSource is a volume with planned records.
type planSource struct {
	store *Store
	file  *file
}

// planned is a record with its places now and in its shard.
type planned struct {
	file uint32 // in Plan.sources
	head uint32 // bytes
	from int64
	size int64
	to   int64
}

// recent is the record of a body that was read last: windows end in the middle of records.
type recent struct {
	sync.Mutex
	to  int64
	buf []byte
}

// packable reports whether a volume is done with: full, or closed early if all are wanted, and idle.
func (s *Store) packable(f *file, o *PlanOptions) bool {
	row, _ := f.known()
	if !f.vacuumable(&row) || row.VacuumTo > 0 || row.Limit > 0 || row.Live == 0 {
		return false
	}
	if o.All {
		return true
	}
	return row.End >= s.sealSize() && s.opt.Now()-row.LastUnix >= o.Idle.Milliseconds()
}

// Packable is a volume that Plan.Gather would look at.
type Packable struct {
	Live  int64 // bytes
	Moved bool  // vacuum has written it, or what fills copies

	Idle time.Duration // since its last record
}

func (f *file) beingVacuumed() bool {
	row, _ := f.known()
	return f.vacuumable(&row) && row.VacuumTo > 0 && row.Live > 0
}

func (s *Store) packableOf(files []*file, idle time.Duration, all bool) map[ais.VolumeID]Packable {
	o := PlanOptions{Idle: idle, All: all}
	found := map[ais.VolumeID]Packable{}
	for _, f := range files {
		if s.packable(f, &o) {
			row, _ := f.known()
			found[f.id] = Packable{Live: row.Live, Moved: f.class == format.ClassCold,
				Idle: time.Duration(s.opt.Now()-row.LastUnix) * time.Millisecond}
		}
	}
	return found
}

// Gather adds live records of a store to the plan, from the oldest volumes that are done with. All calls for a plan
// have the same Set, Bucket, Body and Spread, and none follows once it is Full. looked are the volumes that were walked
// to their end: nothing is left in them that Want accepts. An error closes the plan.
//
// It reads the index and no volume, but first does what ListUncoded has left to do.
func (p *Plan) Gather(ctx context.Context, s *Store, o PlanOptions) (looked []ais.VolumeID, err error) {
	defer func() {
		if err != nil {
			p.Close()
		}
	}()
	data, _, ok := o.Set.Shape()
	if !ok {
		return nil, ais.Errorf(ais.Invalid, "invalid coded set id %s", o.Set)
	}
	if err := s.enter(); err != nil {
		return nil, err
	}
	defer s.leave()
	if err := s.scanToEnd(ctx, o.Bucket); err != nil {
		return nil, err
	}
	if p.set == 0 {
		*p = Plan{set: o.Set, bucket: o.Bucket, bodies: make([][]planned, data), fill: make(bodyFill, data), last: make([]recent, data)}
	}
	for _, v := range s.uncoded.volumesOf(o.Bucket) {
		if o.Skip != nil && o.Skip(v) {
			continue
		}
		f := s.file(v)
		if f == nil || !s.packable(f, &o) || !f.acquire() {
			continue
		}
		p.sources = append(p.sources, planSource{s, f})
		err := p.gather(ctx, s, f, &o)
		if err != nil {
			return nil, fmt.Errorf("volume %s: %w", f.id, err)
		}
		if p.Full() {
			break
		}
		looked = append(looked, f.id)
	}
	return looked, nil
}

// Full reports whether a record did not fit.
func (p *Plan) Full() bool { return p.next != Position{} }

// Finish ends the gathering. If spread is not 0, it leaves out the largest records until the others are within that
// PlanOptions.Spread. If no record is left, it closes the plan and reports false.
func (p *Plan) Finish(spread float64) bool {
	all := p.gathered
	p.gathered = nil
	slices.SortStableFunc(all, func(a, b planned) int { return cmp.Compare(b.size, a.size) })
	for len(all) > 0 && !p.fills(all, spread) {
		all = all[1:]
	}
	if len(all) == 0 {
		p.Close()
		return false
	}
	p.deal(all)
	return true
}

// fills reports whether sorted records fill the bodies within a spread.
func (p *Plan) fills(all []planned, spread float64) bool {
	clear(p.fill)
	for _, x := range all {
		p.fill.add(x.size)
	}
	return spread == 0 || p.fill.within(spread)
}

// deal gives each record a place: the largest first, each in the shortest body, so that all come out nearly even. Within a body they
// lie as they do now, so that they are read in one sweep.
func (p *Plan) deal(all []planned) {
	clear(p.fill)
	for _, x := range all {
		shard := p.fill.add(x.size)
		p.bodies[shard] = append(p.bodies[shard], x)
	}
	for _, body := range p.bodies {
		slices.SortFunc(body, func(a, b planned) int { return cmp.Or(cmp.Compare(a.file, b.file), cmp.Compare(a.from, b.from)) })
		at := int64(headerEnd)
		for i := range body {
			body[i].to = at
			at += body[i].size
		}
	}
}

// gather finds what is to be packed of one volume, as long as there is room in the set.
func (p *Plan) gather(ctx context.Context, s *Store, f *file, o *PlanOptions) error {
	from := int64(0)
	if o.From.Volume == f.id {
		from = o.From.Offset
	}
	stop := ais.Errorf(ais.Exhausted, "the coded set is full")
	err := s.forUncoded(ctx, o.Bucket, f.id, from, func(x *uncodedRecord) error {
		if x.rec.Type == format.TypeExtent {
			staged, err := s.isKey(s.db, writeKey(nil, spaceStaged, x.rec.Write))
			if err != nil || staged { // what nobody names yet may go
				return s.readError(err)
			}
		}
		if !o.Want(x.rec.Slot) {
			if o.Other != nil {
				o.Other(x.rec.Slot, x.reference())
			}
			return nil
		}
		if s.lost(x.at) { // its repair is listed in turn
			return nil
		}
		size := x.size()
		if p.full(o, s.ShardSize(), size) {
			p.next = Position{f.id, x.at.Off}
			return stop
		}
		p.fill.add(size)
		p.gathered = append(p.gathered, planned{file: uint32(len(p.sources) - 1), head: uint32(x.at.HeadLen), from: x.at.Off, size: size})
		return nil
	})
	if err == stop {
		return nil
	}
	return err
}

// full reports whether the set should end before a further record. On a small disk, whose shards should be at most
// suitable bytes long, it ends early as soon as it is even.
func (p *Plan) full(o *PlanOptions, suitable, next int64) bool {
	bytes := p.fill.total()
	exceeds := func(body int64) bool { return bytes > 0 && bytes+next > int64(len(p.fill))*body }
	if o.Spread == 0 {
		return exceeds(o.Body) || exceeds(suitable) && p.fill.even()
	}
	// One extent takes as much of each disk as an extent in each body, so a smaller set would not fit sooner.
	large := exceeds(max(o.Body, 2*ais.ExtentMax))
	return large && p.fill.within(o.Spread) || exceeds(min(o.Body, suitable)) && p.fill.even()
}

// within reports whether the bodies with their padding take at most spread times the bytes of their records.
func (f bodyFill) within(spread float64) bool {
	return float64(int64(len(f))*slices.Max(f)) <= spread*float64(f.total())
}

// Set is the set that is planned.
func (p *Plan) Set() ais.SetID { return p.set }

// Next is the first record that did not fit, or zero.
func (p *Plan) Next() Position { return p.next }

// Bucket is that of all records.
func (p *Plan) Bucket() ais.BucketID { return p.bucket }

// Records is how many records are to be packed.
func (p *Plan) Records() (n int) {
	for _, b := range p.bodies {
		n += len(b)
	}
	return n
}

// Bytes is how long the records are together.
func (p *Plan) Bytes() (n int64) { return p.fill.total() }

// Size is the bytes of each body: that of the longest, in whole pages.
func (p *Plan) Size() int64 { return p.fill.size() }

// Close lets the volumes go.
func (p *Plan) Close() {
	for _, from := range p.sources {
		from.file.release()
	}
	p.sources = nil
}

// ReadAt fills b with what lies from an offset on in the file of a data shard, behind its header: records as they will lie
// there, verified, then zeros.
func (p *Plan) ReadAt(shard int, b []byte, off int64) error {
	if shard < 0 || shard >= len(p.bodies) || off < headerEnd || off+int64(len(b)) > headerEnd+p.Size() {
		return ais.Errorf(ais.Invalid, "%d bytes at offset %d of shard %d are outside the plan", len(b), off, shard)
	}
	body := p.bodies[shard]
	i, _ := slices.BinarySearchFunc(body, off, func(x planned, off int64) int {
		if x.to+x.size <= off {
			return -1
		}
		return 1
	})
	last := &p.last[shard]
	last.Lock()
	defer last.Unlock()
	end := off + int64(len(b))
	for ; i < len(body) && body[i].to < end; i++ {
		x := &body[i]
		if last.to != x.to {
			if err := p.load(shard, x, last); err != nil {
				return err
			}
		}
		from := max(0, off-x.to)
		n := copy(b, last.buf[from:])
		b, off = b[n:], off+int64(n)
	}
	clear(b)
	return nil
}

// read fills b with a record or its head, and verifies that. Coding is upkeep until clients wait for the space
// that it frees.
func (from planSource) read(b []byte, off int64) (rec format.Record, headLen int, err error) {
	s, at := from.store, place{Volume: from.file.id, Off: off}
	if err := s.enter(); err != nil {
		return rec, 0, err
	}
	defer s.leave()
	class := disktime.Upkeep
	if s.space.NearlyFull() {
		class = disktime.Client
	}
	if err := s.readPlace(from.file, class, b, at); err != nil {
		return rec, 0, err
	}
	rec, headLen, err = format.DecodeHead(b, from.file.placeID, off)
	if err == nil && len(b) > headLen {
		err = format.VerifyPayload(&rec, b[headLen:])
	}
	if err != nil {
		return rec, 0, s.corruptAt(at, "%w", err)
	}
	return rec, headLen, nil
}

// load reads a record, and gives it the place that it will have.
func (p *Plan) load(shard int, x *planned, into *recent) error {
	if int64(cap(into.buf)) < x.size {
		into.buf = make([]byte, max(x.size, 64<<10))
	}
	into.to = 0
	b := into.buf[:x.size]
	rec, n, err := p.sources[x.file].read(b, x.from)
	if err != nil {
		return err
	}
	format.Place(b[:n], p.set.Volume(shard), x.to, uint64(x.to))
	clear(b[n+int(rec.Stored)+rec.TableLen():])
	into.to, into.buf = x.to, b
	return nil
}

// References calls fn with references to what was packed, some at a time, for Take here and at the other copies.
func (p *Plan) References(ctx context.Context, fn func([]Packed) error) error {
	const atOnce = 4096
	var l []Packed
	for shard, body := range p.bodies {
		for i := range body {
			if err := ctx.Err(); err != nil {
				return ais.Errorf(ais.Canceled, "report erasure-coded records: %w", err)
			}
			x := &body[i]
			rec, _, err := p.sources[x.file].read(make([]byte, x.head), x.from)
			if err != nil {
				return err
			}
			to := place{Volume: p.set.Volume(shard), Off: x.to, Size: x.size, HeadLen: int(x.head)}
			if l = append(l, Packed{Slot: rec.Slot, Reference: referenceTo(&rec, to)}); len(l) == atOnce {
				if err := fn(l); err != nil {
					return err
				}
				l = nil
			}
		}
	}
	if len(l) == 0 {
		return nil
	}
	return fn(l)
}

// Packed is a record that lies in a data shard, for whoever has it hot.
type Packed struct {
	Slot      ais.Slot
	Reference []byte
}

// PackedAt gives the slot of a reference that has come from elsewhere.
func PackedAt(reference []byte) (ais.Slot, error) {
	rec, _, err := format.DecodeHead(reference, 0, 0)
	if err != nil || rec.Type != format.TypeReference {
		return 0, ais.Errorf(ais.Invalid, "the record of an erasure-coded object is not a reference")
	}
	return rec.Slot, nil
}
