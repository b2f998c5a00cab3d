package member

import (
	"cmp"
	"context"
	"io"
	"slices"

	"github.com/ais/ais"
)

// The memory of a Shard, about.
const (
	shardBytes = 64 << 10 // its reader, with the buffer for decryption
	wantBytes  = 200
)

// buffering is a reader that keeps content in memory between reads.
type buffering interface {
	// BufferBytes returns the most that it keeps.
	BufferBytes() int64
}

// Want is a range of a member. A Length of 0, or one past the end, reads to the end.
type Want struct {
	Name           string
	Offset, Length int64
}

// Plan announces the reads of a shard.
type Plan struct {
	Wants []Want // in the order in which they are read; any may be left out
	// A want of fewer bytes than SizeMin, or of more than SizeMax, is not expected to be read.
	SizeMin, SizeMax int64
}

// Shard is one version of a shard that stays open for many reads. It reads members before their turn where that saves
// reading the same bytes again (gather.go). It is for one goroutine at a time.
type Shard struct {
	content ais.ObjectReader
	room    *Room
	bytes   int64 // charged to the room
	format  format
	parked  *parkedInflaters // of a tar.gz

	wants  []Want
	itemOf []*item // by want; nil if there is no such member
	items  []*item // those that may be read ahead, in the order of the archive
	turn   int     // the wants before this one are over

	inflater *inflater // of a tar.gz; nil before the first read and after a failure
}

// item is a member that has wants.
type item struct {
	name     string
	entry    entry
	from, to int64 // the range that covers the expected wants
	last     int   // the last of those, or -1
	place    int   // in Shard.items, or -1
	kept     keeper
}

// Hold opens a shard for the reads of a plan. It takes over stored, and closes it on failure.
func (r Reader) Hold(ctx context.Context, stored ais.ObjectReader, plan Plan, room *Room) (*Shard, error) {
	content, err := r.Extract(ctx, stored, "")
	if err != nil {
		return nil, err
	}
	t, err := r.Tables.of(ctx, content)
	if err != nil {
		_ = content.Close() // the error that counts is err
		return nil, err
	}
	s := &Shard{content: content, room: room, format: t.format, parked: t.parked, wants: plan.Wants}
	s.locate(t, plan)
	s.bytes = shardBytes + wantBytes*int64(len(plan.Wants))
	if b, ok := stored.(buffering); ok {
		s.bytes += b.BufferBytes()
	} else if content.Object().Size <= ais.InlineMax {
		s.bytes += content.Object().Size
	}
	if t.format == formatTarGzip {
		s.bytes += inflaterBytes + heldWindowMax
	}
	room.hold(s.bytes)
	return s, nil
}

// locate copies what the plan needs from the table, whose memory only the cache may hold.
func (s *Shard) locate(t *Table, plan Plan) {
	s.itemOf = make([]*item, len(plan.Wants))
	found := map[*entry]*item{}
	for i, w := range plan.Wants {
		e := t.find(w.Name)
		if e == nil {
			continue
		}
		it := found[e]
		if it == nil {
			it = &item{name: string(t.name(e)), entry: *e, from: e.size, last: -1, place: -1}
			found[e] = it
		}
		s.itemOf[i] = it
		size := e.size - w.Offset
		if w.Length > 0 {
			size = min(size, w.Length)
		}
		if w.Offset < 0 || size <= 0 || size < plan.SizeMin || size > plan.SizeMax || e.flags&sparse != 0 {
			continue
		}
		if it.last < 0 {
			s.items = append(s.items, it)
		}
		it.from = min(it.from, w.Offset)
		it.to = max(it.to, w.Offset+size)
		it.last = i
	}
	slices.SortFunc(s.items, func(a, b *item) int { return cmp.Compare(a.entry.offset, b.entry.offset) })
	for i, it := range s.items {
		it.place = i
	}
}

// Object describes the shard.
func (s *Shard) Object() *ais.Object { return s.content.Object() }

// Open returns the member of a want, without I/O. The result is valid until the shard is closed, and needs no Close.
func (s *Shard) Open(want int) (ais.ObjectReader, error) {
	it := s.itemOf[want]
	if it == nil {
		return nil, errNoMember(s.content, s.wants[want].Name)
	}
	f := s.file(s.content, it)
	if err := f.check(); err != nil {
		return nil, err
	}
	return &heldFile{file: f, shard: s, want: want}, nil
}

// Close closes the shard, and frees what it has kept.
func (s *Shard) Close() error {
	s.advance(len(s.wants))
	if s.inflater != nil {
		s.parked.park(s.inflater) // for the next batch
		s.inflater = nil
	}
	s.room.hold(-s.bytes)
	return s.content.Close()
}

func (s *Shard) file(content ais.ObjectReader, it *item) *file {
	return newFile(content, s.format, s.parked, it.name, it.entry)
}

// advance frees the members that no want from turn on needs.
func (s *Shard) advance(turn int) {
	for ; s.turn < turn; s.turn++ {
		it := s.itemOf[s.turn]
		if it != nil && it.last == s.turn && it.kept != nil {
			it.kept.release()
			it.kept = nil
		}
	}
}

// heldFile is a member of a Shard.
type heldFile struct {
	*file
	shard *Shard
	want  int
}

func (f *heldFile) WriteRange(ctx context.Context, w io.Writer, offset, size int64) error {
	s := f.shard
	it := s.itemOf[f.want]
	s.advance(f.want)
	defer s.advance(f.want + 1)
	expected := it.last >= s.turn && size > 0 && offset >= it.from && size <= it.to-offset
	if expected && it.kept == nil {
		if err := s.gather(ctx, it); err != nil {
			return err
		}
	}
	switch {
	case expected && it.kept != nil:
		return it.kept.writeRange(w, offset-it.from, size)
	case expected && s.format == formatTarGzip:
		return s.inflate(ctx, w, it, offset, size)
	}
	defer f.release()
	return f.file.WriteRange(ctx, w, offset, size)
}

func (f *heldFile) Close() error { return nil }
