package erasure

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/hedge"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/mountpath/stripe"
)

// ReadShard reads len(p) bytes of a shard from an offset, which counts from the start of the file and lies in the body, wherever
// the shard lies; from others, if it is lost, damaged or slow. All that it gives was verified. If too few shards of the set can be
// read, the error is of kind Unavailable and says how many.
func (s *Sets) ReadShard(ctx context.Context, v ais.VolumeID, p []byte, off int64) error {
	return s.readShard(ctx, v, p, off, false)
}

func (s *Sets) readShard(ctx context.Context, v ais.VolumeID, p []byte, off int64, raw bool) error {
	if stripe.Is(v) {
		return s.readStripe(ctx, v, p, off, raw)
	}
	return s.readPieces(ctx, v, room{p}, off, raw)
}

// readPieces reads a range of a shard that is no stripe.
func (s *Sets) readPieces(ctx context.Context, v ais.VolumeID, into room, off int64, raw bool) (err error) {
	size := into.size()
	s.counts.reads.Add(1)
	s.counts.readBytes.Add(int64(size))
	if len(into) > 0 {
		err = s.readHere(disktime.Of(ctx), v, into, off, raw)
	}
	if err == nil {
		s.counts.readsHere.Add(1)
	}
	if err == nil || ais.IsKind(err, ais.Invalid) {
		return err
	}
	for at := 0; at < size; at += spanMost {
		n := min(size-at, spanMost)
		if err := s.readThere(ctx, span{v, off + int64(at), n}, into.slice(at, at+n), raw); err != nil {
			return err
		}
	}
	return nil
}

// readThere asks the holder, and computes the range from other shards if that fails or takes long.
func (s *Sets) readThere(ctx context.Context, q span, into room, raw bool) error {
	set, i := q.volume.Shard()
	if _, _, err := shapeOf(set); err != nil {
		return err
	}
	var rawInto room
	if raw {
		rawInto = into // the other way has buffers of its own, and First returns only when both have ended
	}
	try := func(ctx context.Context, way int) ([]byte, error) {
		if way == 0 {
			began := time.Now()
			b, err := s.fetch(ctx, q, rawInto)
			if disktime.Of(ctx) == disktime.Client && (err == nil || ctx.Err() != nil) { // given up for the other way: it took at least so long
				s.patienceFor(q.size).note(time.Since(began))
			}
			return b, err
		}
		restore := s.restore
		if raw {
			restore = s.restoreRaw
		}
		pieces, err := restore(ctx, set, 1<<i, q.off, q.size)
		if err != nil {
			return nil, err
		}
		return pieces[i], nil
	}
	a, errs := hedge.First(ctx, 2, s.lateAfter(ctx, q.size), try, func([]byte) {})
	if errs != nil {
		if err := errs[1]; err != nil {
			return err
		}
		return errs[0] // ctx has ended before others were asked
	}
	defer a.Release()
	if a.From == 1 {
		s.counts.rebuilt.Add(1)
		if slices.Contains(a.Late, 0) {
			s.counts.late.Add(1)
		}
	}
	if a.Value == nil {
		return nil
	}
	into.fill(a.Value)
	bufpool.Put(a.Value)
	return nil
}

// fetch asks for a range of a shard where it is thought to lie; if it is not there, where it lies. If rawInto is not nil,
// the range need not be verified, and may be read there: the result is then nil.
func (s *Sets) fetch(ctx context.Context, q span, rawInto room) ([]byte, error) {
	set, i := q.volume.Shard()
	w, began := s.whereOf(set), time.Now()
	if w.lacks(i) {
		return nil, ais.Errorf(ais.NotFound, "shard %s was not found on any node", q.volume)
	}
	b, err := s.fetchFrom(ctx, w.nodes[i], q, rawInto)
	if !ais.IsKind(err, ais.NotFound) {
		return b, err
	}
	now, e := s.locate(ctx, set, began)
	if e != nil {
		return nil, e
	}
	if now.lacks(i) {
		s.hurtSet(q.volume)
		return nil, err
	}
	return s.fetchFrom(ctx, now.nodes[i], q, rawInto)
}

func (s *Sets) fetchFrom(ctx context.Context, at ais.NodeID, q span, rawInto room) ([]byte, error) {
	set, _ := q.volume.Shard()
	n, ok := s.opt.Map().Node(at)
	away := !ok || n.Still() && n.State != cmap.Decommission
	if away && at != s.opt.Self && !slices.Contains(s.whereOf(set).running, at) {
		return nil, ais.NounErrorf(ais.Unavailable, ais.NounNode, "node %v, which holds shard %s, is unavailable", at, q.volume)
	}
	if rawInto != nil && at == s.opt.Self {
		return nil, s.readHere(disktime.Of(ctx), q.volume, rawInto, q.off, true)
	}
	if rawInto != nil {
		return s.rawSpan(ctx, at, q, rawInto)
	}
	return askSpan(ctx, s, at, readCall, shardRead{span: q, class: disktime.Of(ctx)}, q.size)
}

// restoreRaw is restore for a caller that verifies the bytes. It saves the holders the seeks to their tables, and
// avoids slow disks if it can.
func (s *Sets) restoreRaw(ctx context.Context, set ais.SetID, lost uint32, off int64, size int) ([][]byte, error) {
	pieces, err := s.gather(ctx, set, lost, off, size, true)
	if err != nil && ctx.Err() == nil {
		return s.restore(ctx, set, lost, off, size)
	}
	if err != nil {
		return nil, err
	}
	return s.reconstruct(set, lost, pieces, size)
}

// restore makes a range of some shards of a set, a bit for each in lost, out of k others. Of the pieces that it gives only those of lost
// are sure to be there. Where too few others have the whole range undamaged, it is put together block by block.
func (s *Sets) restore(ctx context.Context, set ais.SetID, lost uint32, off int64, size int) ([][]byte, error) {
	if _, _, err := shapeOf(set); err != nil {
		return nil, err
	}
	thought, began := s.whereOf(set), time.Now()
	pieces, err := s.gather(ctx, set, lost, off, size, false)
	if err != nil && ctx.Err() == nil { // shards may have come back, or be elsewhere than on a node that is away
		if now, e := s.locate(ctx, set, began); e == nil && (thought.absent&^now.absent != 0 || len(now.running) > 0 || !slices.Equal(now.nodes, thought.nodes)) {
			pieces, err = s.gather(ctx, set, lost, off, size, false)
		}
	}
	if err != nil {
		first := shard.BlockSize - (off-shard.HeaderSize)%shard.BlockSize
		if ctx.Err() != nil || first >= int64(size) {
			return nil, err
		}
		return s.restoreApart(ctx, set, lost, off, size, int(first))
	}
	return s.reconstruct(set, lost, pieces, size)
}

// restoreApart makes a range out of its first bytes and the rest.
func (s *Sets) restoreApart(ctx context.Context, set ais.SetID, lost uint32, off int64, size, first int) ([][]byte, error) {
	a, err := s.restore(ctx, set, lost, off, first)
	if err != nil {
		return nil, err
	}
	b, err := s.restore(ctx, set, lost, off+int64(first), size-first)
	if err != nil {
		return nil, err
	}
	for i := range a {
		if lost>>i&1 != 0 {
			a[i] = append(a[i], b[i]...)
		}
	}
	return a, nil
}

// gather reads the same range of k shards: first of those that are here, then at nodes that are alive; of those with a bit in lost only if
// nothing else is left. One that fails is replaced by the next, and so is one that is slow, while there are others.
func (s *Sets) gather(ctx context.Context, set ais.SetID, lost uint32, off int64, size int, raw bool) ([][]byte, error) {
	k, m, _ := set.Shape()
	order := s.order(set, lost, disktime.Of(ctx))
	type outcome struct {
		shard int
		b     []byte
		err   error
	}
	outcomes := make(chan outcome, len(order))
	ctx, cancel := context.WithCancel(ctx)
	asked, ended, got := 0, 0, 0
	ask := func() {
		i := order[asked]
		asked++
		go func() {
			b, err := s.fetchPiece(ctx, span{set.Volume(i), off, size}, raw)
			outcomes <- outcome{i, b, err}
		}()
	}
	defer func() {
		cancel()
		for ; ended < asked; ended++ { // they end with their context
			<-outcomes
		}
	}()
	for asked < min(k, len(order)) {
		ask()
	}
	timer := time.NewTimer(s.lateAfter(ctx, size))
	defer timer.Stop()
	pieces := make([][]byte, k+m)
	reason := ais.Errorf(ais.Unavailable, "no node was asked") // the first
	for got < k && ended < asked {
		select {
		case o := <-outcomes:
			ended++
			if o.err == nil {
				pieces[o.shard] = o.b
				got++
				continue
			}
			if ended-got == 1 {
				reason = o.err
			}
			if asked < len(order) && ctx.Err() == nil {
				ask()
			}
		case <-timer.C:
			if asked < len(order) {
				ask()
				timer.Reset(s.lateAfter(ctx, size))
			}
		}
	}
	if got < k {
		return nil, ais.Errorf(ais.Unavailable, "coded set %s: %d of its %d shards can be read, %d are needed: %w", set, got, k+m, k, reason)
	}
	return pieces, nil
}

// fetchPiece is fetch into a buffer of its own.
func (s *Sets) fetchPiece(ctx context.Context, q span, raw bool) ([]byte, error) {
	if !raw {
		return s.fetch(ctx, q, nil)
	}
	own := bufpool.Get(q.size)
	b, err := s.fetch(ctx, q, room{own})
	if err == nil && b == nil {
		return own, nil
	}
	return b, err
}

// order is the shards of a set as they are best asked for. A rebuild spares the nodes that it writes to.
func (s *Sets) order(set ais.SetID, lost uint32, class disktime.Class) []int {
	w, m := s.whereOf(set), s.opt.Map()
	var receivers []ais.NodeID
	for i, id := range w.nodes {
		if lost>>i&1 != 0 && class != disktime.Client {
			receivers = append(receivers, id)
		}
	}
	ranks := make([]int, len(w.nodes))
	order := make([]int, len(w.nodes))
	for i, id := range w.nodes {
		order[i] = i
		_, here := s.shelfOf(set.Volume(i))
		n, ok := m.Node(id)
		switch {
		case lost>>i&1 != 0:
			ranks[i] = 4
		case slices.Contains(receivers, id):
			ranks[i] = 2
		case here:
		case ok && n.State == cmap.Alive:
			ranks[i] = 1
		default:
			ranks[i] = 3
		}
	}
	slices.SortStableFunc(order, func(a, b int) int { return ranks[a] - ranks[b] })
	return order
}

// hurtMost bounds the sets that wait to be mended; of one more, the next Tend finds out by itself.
const hurtMost = listMost

// hurtSet has the set of a shard looked at by the next Tend.
func (s *Sets) hurtSet(v ais.VolumeID) {
	set, _ := v.Shard()
	s.mu.Lock()
	if len(s.hurt) < hurtMost {
		s.hurt[set] = struct{}{}
	} else {
		s.backlog.forget()
	}
	s.mu.Unlock()
	s.wake()
}
