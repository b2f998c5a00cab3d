package member

import (
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
	"sort"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
)

const (
	// spanMax is the most of a tar or zip that is read at once for neighbouring members.
	spanMax = 1 << 20
	// heldWindowMax is the window of a tar.gz, which a Shard keeps between reads.
	heldWindowMax = 128 << 10
	// zipExtraGuess is the usual bound of the extra field in a local header, whose size the directory does not have.
	zipExtraGuess = 128
)

// gather keeps the members that the read of next would pass anyway. It may keep next too.
func (s *Shard) gather(ctx context.Context, next *item) error {
	if s.format == formatTarGzip {
		return s.gatherEarlier(ctx, next)
	}
	return s.gatherNeighbours(ctx, next)
}

// pending reports whether a member is still to be read from the shard.
func (s *Shard) pending(it *item) bool { return it.last >= s.turn && it.kept == nil }

// keep fills a keeper. A malformed member is not kept, and fails in its own turn.
func (it *item) keep(k keeper, fill func() error) error {
	err := fill()
	if err == nil {
		it.kept = k
		return nil
	}
	k.release()
	if ais.IsKind(err, ais.Invalid) || errors.Is(err, errSpillFull) {
		return nil
	}
	return err
}

// gatherEarlier decompresses a tar.gz up to next, and keeps the pending members on the way.
func (s *Shard) gatherEarlier(ctx context.Context, next *item) error {
	if s.inflater == nil || s.inflater.at > next.entry.offset+next.from {
		s.rewind(ctx, s.items[slices.IndexFunc(s.items, s.pending)])
	}
	at := s.inflater.at
	first := sort.Search(next.place, func(i int) bool { return s.items[i].entry.offset+s.items[i].from >= at })
	for _, it := range s.items[first : next.place+1] {
		if !s.pending(it) || it == next && it.last == s.turn {
			continue
		}
		k := s.room.inMemory(it.to - it.from)
		if k == nil {
			k = s.room.onDisk()
		}
		if k == nil {
			continue
		}
		if err := it.keep(k, func() error { return s.inflate(ctx, k, it, it.from, it.to-it.from) }); err != nil {
			return err
		}
	}
	return nil
}

// rewind gets an inflater that has not passed a member.
func (s *Shard) rewind(ctx context.Context, it *item) {
	if s.inflater != nil {
		s.parked.park(s.inflater)
	}
	s.inflater = s.parked.take(ctx, s.content, it.entry.offset+it.from)
	s.inflater.source.windowMax = heldWindowMax
}

// inflate writes a range of a member of a tar.gz.
func (s *Shard) inflate(ctx context.Context, w io.Writer, it *item, offset, size int64) error {
	if s.inflater == nil || s.inflater.at > it.entry.offset+offset {
		s.rewind(ctx, it)
	}
	z := s.inflater
	z.source.ctx = ctx
	err := s.file(s.content, it).writeTar(w, z.source, z, offset, size)
	failed := err != nil && !errors.Is(err, errSpillFull)
	if failed || z.source.err != nil { // it decodes ahead, and reports a failure later
		z.source.release()
		s.inflater = nil
	}
	return err
}

// gatherNeighbours reads next of a tar or zip together with the pending members around it, as far as memory allows.
// It reads no block that none of them needs.
func (s *Shard) gatherNeighbours(ctx context.Context, next *item) error {
	start, end := s.extent(next)
	chosen := []*item{next}
	for _, step := range [...]int{1, -1} {
		for i := next.place + step; i >= 0 && i < len(s.items); i += step {
			from, to := s.extent(s.items[i])
			if from > end || to < start || max(end, to)-min(start, from) > spanMax {
				break
			}
			if s.pending(s.items[i]) {
				chosen = append(chosen, s.items[i])
				start = min(start, from)
				end = max(end, to)
			}
		}
	}
	var needed int64
	for _, it := range chosen {
		needed += min(it.to-it.from, keptBytesMax+1)
	}
	if len(chosen) == 1 || !s.room.fits(needed) {
		return nil
	}
	buffer := bufpool.Get(int(end - start))
	defer bufpool.Put(buffer)
	read := bytes.NewBuffer(buffer[:0])
	if err := s.content.WriteRange(ctx, read, start, end-start); err != nil {
		return err
	}
	return s.keepAll(ctx, &span{ObjectReader: s.content, at: start, data: read.Bytes()}, chosen)
}

func (s *Shard) keepAll(ctx context.Context, content ais.ObjectReader, items []*item) error {
	for _, it := range items {
		f := s.file(content, it)
		if f.check() != nil {
			continue
		}
		k := s.room.inMemory(it.to - it.from)
		if k == nil {
			continue
		}
		err := it.keep(k, func() error { return f.WriteRange(ctx, k, it.from, it.to-it.from) })
		f.release()
		if err != nil {
			return err
		}
	}
	return nil
}

// extent returns the whole blocks of a tar or zip that hold the wanted bytes of a member.
func (s *Shard) extent(it *item) (start, end int64) {
	e := &it.entry
	start = e.offset + it.from
	end = e.offset + it.to
	if s.format == formatZip {
		start = e.offset
		end = e.offset + zipLocalBytes + int64(len(it.name)) + zipExtraGuess + e.stored
	}
	end += -end & (ais.BlockSize - 1)
	return start - start%ais.BlockSize, min(end, s.Object().Size)
}

// span is a shard of which one range is in memory.
type span struct {
	ais.ObjectReader
	at   int64
	data []byte
}

func (p *span) WriteRange(ctx context.Context, w io.Writer, offset, size int64) error {
	in := offset - p.at
	if in < 0 || in+size > int64(len(p.data)) {
		return p.ObjectReader.WriteRange(ctx, w, offset, size)
	}
	_, err := w.Write(p.data[in : in+size])
	return err
}
