package precopy

import (
	"cmp"
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

// stream walks one source disk, and hands its records to the sinks.
type stream struct {
	opt    *Options
	origin origin
	pages  chan struct{}
	legs   []*leg
	err    error // the result of run

	joined int             // the first so many legs are being read
	routes map[Log][]*sink // of those legs
	slots  [][]byte        // the same logs, for Read
	queue  []queued

	itemBytes int // the mean size of the records of the last page that had any
}

// leg is the logs of one sink that continue at the same position. It joins the walk when that gets there.
type leg struct {
	sink   *sink
	from   volume.Position
	cursor *cursor
	logs   []Log
}

// queued is an extent that is to be fetched, or an item that waits for the extents before it.
type queued struct {
	extent volume.ExtentID
	item   *volume.WalkedItem // nil for an extent
	to     []*sink
}

func (s *stream) add(log Log, to *sink) {
	from, _ := to.Progress.position(log, s.origin)
	i := slices.IndexFunc(s.legs, func(l *leg) bool { return l.sink == to && l.from == from })
	if i < 0 {
		i = len(s.legs)
		s.legs = append(s.legs, &leg{sink: to, from: from, cursor: &cursor{origin: s.origin, at: from}})
	}
	s.legs[i].logs = append(s.legs[i].logs, log)
	to.Progress.begin(log, s.legs[i].cursor)
}

func (s *stream) run(ctx context.Context) error {
	slices.SortFunc(s.legs, func(a, b *leg) int { return a.from.Compare(b.from) })
	s.routes = map[Log][]*sink{}
	at := s.legs[0].from
	var chase chase
	for slices.ContainsFunc(s.legs, func(l *leg) bool { return !l.sink.failed.Load() }) {
		until := s.join(at)
		page, err := s.read(ctx, Read{Slots: s.slots, From: position(at), Until: position(until)})
		if err != nil {
			return err
		}
		if err := s.deliver(ctx, page); err != nil {
			return err
		}
		if page.Ahead > 0 && page.Next.Compare(at) <= 0 {
			return ais.Errorf(ais.Internal, "node %s does not advance on mountpath %s", s.origin.node, s.origin.disk)
		}
		outrun := page.Next.Volume != at.Volume && chase.outrun(page.Ahead)
		at = page.Next
		for _, l := range s.legs[:s.joined] {
			l.sink.inbox <- &delivery{cursor: l.cursor, reached: at}
		}
		if page.Ahead == 0 || outrun {
			break
		}
	}
	return nil
}

// join adds the legs that the walk has reached, and returns where the next one begins, or zero.
func (s *stream) join(at volume.Position) (until volume.Position) {
	before := s.joined
	for _, l := range s.legs[before:] {
		if l.from.Compare(at) > 0 {
			until = l.from
			break
		}
		s.joined++
		for _, log := range l.logs {
			s.routes[log] = append(s.routes[log], l.sink)
		}
	}
	if s.joined > before {
		s.slots = encodeLogs(s.routes)
	}
	return until
}

func encodeLogs(logs map[Log][]*sink) (encoded [][]byte) {
	var sets []*ais.SlotSet
	for log := range logs {
		for len(sets) < int(log.Copies) {
			sets = append(sets, &ais.SlotSet{})
		}
		sets[log.Copies-1].Add(log.Slot)
	}
	for _, set := range sets {
		encoded = append(encoded, set.AppendTo(nil))
	}
	return encoded
}

// read waits for room in memory, and fetches a page. The caller must send it.
func (s *stream) read(ctx context.Context, q Read) (*sharedPage, error) {
	s.pages <- struct{}{}
	q.Disk = s.origin.disk
	q.Bytes = s.opt.Budget.ReadBytes(PageBytes, s.itemBytes)
	var page Page
	err := cmp.Or(ctx.Err(), s.opt.Budget.Wait(ctx))
	if err == nil {
		page, err = s.opt.Source.ReadPage(ctx, s.origin.node, q)
	}
	if err != nil {
		<-s.pages
		return nil, err
	}
	sizeBytes := page.SizeBytes()
	s.opt.Budget.Spend(int64(sizeBytes))
	if records := len(page.Items) + len(page.Extents); records > 0 {
		s.itemBytes = sizeBytes / records
	}
	return &sharedPage{Page: page, pages: s.pages}, nil
}

// deliver hands the items of a page to their sinks, after the extents that those lack.
func (s *stream) deliver(ctx context.Context, page *sharedPage) error {
	var large []volume.WalkedItem
	out := deliveries{}
	for i := range page.Items {
		it := &page.Items[i]
		if it.HasExtents() {
			large = append(large, it.Clone())
		} else {
			out.addItem(s.sinksOf(it), *it)
		}
	}
	page.send(out)
	for i := range large {
		s.enqueue(&large[i])
		if err := s.drain(ctx, pageExtents); err != nil {
			return err
		}
	}
	return s.drain(ctx, 0)
}

func (s *stream) sinksOf(it *volume.WalkedItem) (sinks []*sink) {
	for _, to := range s.routes[logOf(it)] {
		if !to.failed.Load() && s.opt.Takes(to.Store, logOf(it)) {
			sinks = append(sinks, to)
		}
	}
	return sinks
}

func (s *stream) enqueue(it *volume.WalkedItem) {
	sinks := s.sinksOf(it)
	index := map[volume.ExtentID]int{}
	for _, to := range sinks {
		lacking, _ := to.filler.Lacks(it) // the sink meets the error again
		for _, id := range lacking {
			i, known := index[id]
			if !known {
				i = len(s.queue)
				index[id] = i
				s.queue = append(s.queue, queued{extent: id})
			}
			s.queue[i].to = append(s.queue[i].to, to)
		}
	}
	s.queue = append(s.queue, queued{item: it, to: sinks})
}

// drain fetches extents until the queue is no longer than keep.
func (s *stream) drain(ctx context.Context, keep int) error {
	for len(s.queue) > keep {
		var q Read
		for _, x := range s.queue[:min(len(s.queue), pageExtents)] {
			if x.item == nil {
				q.Extents = append(q.Extents, extentID(x.extent))
			}
		}
		if len(q.Extents) == 0 {
			s.dequeue(nil).send()
			continue
		}
		page, err := s.read(ctx, q)
		if err != nil {
			return err
		}
		page.send(s.dequeue(page.Extents))
		if len(page.Extents) == 0 {
			return ais.Errorf(ais.Internal, "node %s returned none of %d extents", s.origin.node, len(q.Extents))
		}
	}
	return nil
}

// dequeue takes the first extents off the queue, with the items that wait for no others.
func (s *stream) dequeue(extents [][]byte) deliveries {
	out := deliveries{}
	for ; len(s.queue) > 0; s.queue = s.queue[1:] {
		switch next := s.queue[0]; {
		case next.item != nil:
			out.addItem(next.to, *next.item)
		case len(extents) == 0:
			return out
		default:
			out.addExtent(next.to, extents[0])
			extents = extents[1:]
		}
	}
	return out
}
