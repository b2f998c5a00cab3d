package watch

import (
	"encoding/hex"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/notify"
)

const (
	journalSize   = 1 << 14   // events
	replyMax      = 256 << 10 // bytes of keys, metadata and overhead in one reply, before encoding
	eventOverhead = 256
	interestFor   = time.Minute
)

// Journal holds a target's recent events. The zero value is ready, and safe for concurrent use.
type Journal struct {
	active atomic.Bool
	mu     struct {
		sync.Mutex
		watched map[ais.BucketID]time.Time // until when
		ring    []Event
		end     Cursor
	}
}

// Active reports whether any bucket may be watched. It takes no lock.
func (j *Journal) Active() bool { return j.active.Load() }

// Watched reports whether Add would record an event of a bucket.
func (j *Journal) Watched(b *ais.Bucket, now time.Time) bool {
	if !j.Active() {
		return false
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.watches(b, now)
}

func (j *Journal) watches(b *ais.Bucket, now time.Time) bool {
	if now.After(j.mu.watched[b.ID]) && now.After(j.mu.watched[0]) {
		j.expire(now)
		return false
	}
	return true
}

// Add records an event if its bucket is watched.
func (j *Journal) Add(b *ais.Bucket, e notify.Event, now time.Time) {
	if !j.Active() {
		return
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if !j.watches(b, now) {
		return
	}
	event := Event{Bucket: b.ID, BucketName: b.Name, Name: e.Name, Key: e.Object, ETag: e.ETag, Size: e.Size, Sequencer: hex.EncodeToString(e.Stamp[:]), Time: now}
	event.ContentType, event.User = e.Metadata()
	if !e.Version.IsNull() {
		event.Version = e.Version.String()
	}
	j.mu.ring[j.mu.end.Next%journalSize] = event
	j.mu.end.Next++
}

func (j *Journal) expire(now time.Time) {
	maps.DeleteFunc(j.mu.watched, func(_ ais.BucketID, until time.Time) bool { return now.After(until) })
	j.active.Store(len(j.mu.watched) > 0)
}

// Read returns the events after a cursor and keeps the bucket watched for a while.
func (j *Journal) Read(p Poll, now time.Time) Reply {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.mu.ring == nil {
		j.mu.ring, j.mu.watched = make([]Event, journalSize), map[ais.BucketID]time.Time{}
		j.mu.end.Journal = uint64(now.UnixNano())
	}
	lapsed := now.After(j.mu.watched[p.Bucket])
	j.mu.watched[p.Bucket] = now.Add(interestFor)
	j.expire(now)
	end := j.mu.end
	if p.Cursor.Journal != end.Journal {
		return Reply{Cursor: end}
	}
	if lapsed || end.Next-p.Cursor.Next > journalSize {
		return Reply{Cursor: end, Overrun: true}
	}
	r := Reply{Cursor: p.Cursor}
	for size := 0; r.Cursor.Next < end.Next && size < replyMax; r.Cursor.Next++ {
		if e := &j.mu.ring[r.Cursor.Next%journalSize]; p.Bucket == 0 || e.Bucket == p.Bucket {
			r.Events = append(r.Events, *e)
			size += len(e.Key) + len(e.ContentType) + eventOverhead
			for name, value := range e.User {
				size += len(name) + len(value)
			}
		}
	}
	return r
}
