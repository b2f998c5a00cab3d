package batch

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/bufpool"
	"github.com/ais/ais/internal/request/member"
	"github.com/ais/ais/volume/format"
)

// Bounds of one call.
const (
	callEntriesMax = 256
	replyBytesMax  = 1 << 20
	// replyAfter is when a node sends what it has, so that a slow node can be told from a silent one.
	replyAfter = 500 * time.Millisecond

	// After an entry that took longer than slowEntry, the next parallelOpens are opened at the same time. Entries in
	// the page cache are faster without goroutines; those on a disk or a remote are not.
	slowEntry     = time.Millisecond
	parallelOpens = 16
	// largeMax entries of a reply may be too large for it. In a cached bucket each of them has begun a fill.
	largeMax = 4
)

// opened is an entry that is ready to be read, or an item without content.
type opened struct {
	item
	content ais.ObjectReader
}

// serve reads entries in order until the reply is full.
func (s *Service) serve(ctx context.Context, _ ais.NodeID, q request) (pooledReply, error) {
	members := s.members.Load()
	if members == nil {
		return pooledReply{}, ais.Errorf(ais.Unavailable, "the node is starting")
	}
	limit := min(max(q.Bytes, 0), replyBytesMax)
	r := &pooledReply{buffer: bufpool.Get(limit)}
	r.Data, r.Items = r.buffer[:0], make([]item, 0, len(q.Entries))
	var ahead []chan opened // of the next entries
	began, elapsed, slow, large := time.Now(), time.Duration(0), false, 0
	for i := range q.Entries {
		for next := i + len(ahead); slow && len(ahead) < parallelOpens && next < len(q.Entries); next++ {
			result, w := make(chan opened, 1), &q.Entries[next]
			go func() { result <- s.open(ctx, members, w) }()
			ahead = append(ahead, result)
		}
		var o opened
		if len(ahead) > 0 {
			o, ahead = <-ahead[0], ahead[1:]
		} else {
			o = s.open(ctx, members, &q.Entries[i])
		}
		fits := r.add(ctx, &o, &q.Entries[i], limit)
		o.close()
		before := elapsed
		elapsed = time.Since(began)
		if slow = elapsed-before > slowEntry; o.Status == statusLarge {
			slow, large = false, large+1
		}
		full := !fits || large == largeMax || int(o.Size) > limit-len(r.Data) // the next entry probably has a similar size
		if full || o.Status == statusFailed || elapsed > replyAfter || ctx.Err() != nil {
			break
		}
	}
	for _, result := range ahead {
		unused := <-result
		unused.close()
	}
	return *r, nil
}

func (s *Service) open(ctx context.Context, members *member.Reader, w *wanted) (o opened) {
	b, err := s.state.Bucket(ais.BucketID(w.Bucket), ais.ControlIndex(w.Revision))
	var stored ais.ObjectReader
	if err == nil {
		stored, err = s.own.Open(ctx, b, w.Key, nil)
	}
	if ais.IsKind(err, ais.StaleMap) {
		o.Status = statusAway
		return o
	}
	if err == nil {
		if w.Describe {
			o.Meta = format.AppendMeta(nil, &format.Meta{Attributes: stored.Object().Attributes})
		}
		o.content, err = members.Extract(ctx, stored, w.Member)
	}
	o.Status = missingStatus(err)
	return o
}

func (o *opened) close() {
	if o.content != nil {
		_ = o.content.Close() // it was only read
	}
}

// add appends an entry to the reply. It reports false if the entry has to wait for the next reply.
func (r *pooledReply) add(ctx context.Context, o *opened, w *wanted, limit int) (fits bool) {
	if o.content != nil {
		start := len(r.Data)
		switch size, err := rangeSize(w.Offset, w.Length, o.content.Object().Size); {
		case err != nil:
		case size > int64(limit):
			o.Status = statusLarge
		case size > int64(limit-start):
			return false
		case size > 0 && o.content.WriteRange(ctx, r, w.Offset, size) != nil, int64(len(r.Data)-start) != size:
			r.Data = r.Data[:start]
		default:
			o.Status, o.Size, o.Modified = statusRead, size, o.content.Object().ModifiedUnix
		}
	}
	r.Items = append(r.Items, o.item)
	return true
}
