package batch

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/proxy/member"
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
	shard   *sessionShard // nil unless the session holds it
}

// serve answers a call, within its session if it has one.
func (s *Service) serve(ctx context.Context, from ais.NodeID, q request) (pooledReply, error) {
	members := s.members.Load()
	if members == nil {
		return pooledReply{}, ais.Errorf(ais.Unavailable, "the node is starting")
	}
	c := call{service: s, members: members, limit: min(max(q.Bytes, 0), replyBytesMax)}
	id := sessionID{from, q.Session}
	switch {
	case q.Session == 0:
		return c.read(ctx, q.Entries), nil
	case len(q.Entries) == 0:
		s.sessions.end(id)
		return pooledReply{}, nil
	case len(q.Plan) > 0:
		c.session = newSession(ctx, members, q.Plan)
	default:
		c.session = s.sessions.take(id)
	}
	if c.session == nil {
		return pooledReply{reply: reply{Lost: true}}, nil
	}
	stop := context.AfterFunc(ctx, c.session.cancel)
	r := c.read(c.session.ctx, q.Entries)
	r.Holds = c.session.left > 0
	if !stop() || !r.Holds || !s.sessions.park(id, c.session) {
		c.session.close()
	}
	return r, nil
}

// call is a request that is being answered.
type call struct {
	service *Service
	members *member.Reader
	limit   int      // bytes of content in the reply
	session *session // may be nil
}

// read reads entries in order until the reply is full.
func (c *call) read(ctx context.Context, entries []wanted) pooledReply {
	r := &pooledReply{buffer: bufpool.Get(c.limit)}
	r.Data, r.Items = r.buffer[:0], make([]item, 0, len(entries))
	var ahead []chan opened // of the next entries
	began, elapsed, slow, large := time.Now(), time.Duration(0), false, 0
	for i := range entries {
		for next := i + len(ahead); slow && len(ahead) < parallelOpens && next < len(entries); next++ {
			result, w := make(chan opened, 1), &entries[next]
			go func() { result <- c.open(ctx, w) }()
			ahead = append(ahead, result)
		}
		var o opened
		if len(ahead) > 0 {
			o, ahead = <-ahead[0], ahead[1:]
		} else {
			o = c.open(ctx, &entries[i])
		}
		o.openMember(&entries[i])
		fits := r.add(ctx, &o, &entries[i], c.limit)
		o.close()
		if fits {
			c.session.answered(&entries[i], o.Status)
		}
		before := elapsed
		elapsed = time.Since(began)
		if slow = elapsed-before > slowEntry; o.Status == statusLarge {
			slow, large = false, large+1
		}
		full := !fits || large == largeMax || int(o.Size) > c.limit-len(r.Data) // the next entry probably has a similar size
		if full || o.Status == statusFailed || elapsed > replyAfter || ctx.Err() != nil {
			break
		}
	}
	for _, result := range ahead {
		unused := <-result
		unused.close()
	}
	return *r
}

// open opens an entry, or only its shard if the session holds that. It may run beside the reads of earlier entries.
func (c *call) open(ctx context.Context, w *wanted) opened {
	h := c.session.shardOf(w)
	if h == nil || !c.hold(ctx, h, w) {
		return c.openAlone(ctx, w)
	}
	return opened{shard: h}
}

// hold opens a shard unless that has been tried. It reports false if there is no room for it.
func (c *call) hold(ctx context.Context, h *sessionShard, w *wanted) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.tried {
		return true
	}
	if c.session.room.Full() {
		return false
	}
	stored, err := c.openObject(ctx, w)
	if err == nil {
		err = h.hold(ctx, c.members, c.session.room, stored, 0, int64(c.limit))
	}
	h.tried = true
	h.status = statusOf(err)
	return true
}

// openMember completes an entry of which only the shard has been opened.
func (o *opened) openMember(w *wanted) {
	switch h := o.shard; {
	case h == nil:
	case h.open == nil:
		o.Status = h.status
	default:
		var err error
		o.describe(w, h.open.Object())
		o.content, err = h.open.Open(w.Want)
		o.Status = statusOf(err)
	}
}

func (c *call) openAlone(ctx context.Context, w *wanted) (o opened) {
	stored, err := c.openObject(ctx, w)
	if err == nil {
		o.describe(w, stored.Object())
		o.content, err = c.members.Extract(ctx, stored, w.Member)
	}
	o.Status = statusOf(err)
	return o
}

func (c *call) openObject(ctx context.Context, w *wanted) (ais.ObjectReader, error) {
	b, err := c.service.state.Bucket(ais.BucketID(w.Bucket), ais.ControlIndex(w.Revision))
	if err != nil {
		return nil, err
	}
	if len(w.At) == 0 {
		return c.service.own.Open(ctx, b, w.Key, nil)
	}
	var cut ais.VersionID
	copy(cut[:], w.At)
	return c.service.own.Open(ctx, b, w.Key, &cut)
}

// statusOf returns the status of an entry that has been opened, and not read yet.
func statusOf(err error) uint8 {
	if ais.IsKind(err, ais.StaleMap) {
		return statusAway
	}
	return missingStatus(err)
}

func (o *opened) describe(w *wanted, object *ais.Object) {
	if w.Describe {
		o.Meta = format.AppendMeta(nil, &format.Meta{Attributes: object.Attributes})
	}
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
