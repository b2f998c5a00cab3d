package kms

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/seal"
)

const (
	keyLife      = 5 * time.Minute // from the start of the call that unwrapped a key; it bounds the delay of a revocation
	refreshAfter = 3 * time.Minute // over half of keyLife, so that a key in use costs at most two calls in that time
	retryAfter   = 5 * time.Second // how long a failure answers for further calls
	waitMax      = 3 * time.Second // of a request; a gateway gives up on a node that is silent for 10 s
	queueMax     = 1024            // further requests fail at once
	callsMax     = 8               // at a time, for each cache
	entriesMax   = 1 << 15         // twice the number of root keys, so only mistyped names reach it
)

var (
	errSlow = errors.New("the key service does not answer in time")
	errBusy = errors.New("too many keys are requested at once")
)

// rootID identifies a root key: by its rotation for a creation, and by its wrapping for unwrapping.
type rootID struct {
	name     string
	rotation int
	wrapped  string
}

// cache has the results of a call to the service. Requests for one key share a call.
type cache struct {
	link  *link
	now   func() ais.Instant
	fetch func(context.Context, rootID) (*seal.Key, error)
	queue chan *entry

	mu      sync.Mutex // also guards the entries
	entries map[rootID]*entry
}

type entry struct {
	id      rootID
	key     *seal.Key     // what the last successful call returned
	expires ais.Instant   // when that result stops being valid
	due     ais.Instant   // from then on, a request starts another call
	err     error         // of the last call
	pending chan struct{} // closed at the end of the call; nil without one
}

func newCache(l *link, now func() ais.Instant, fetch func(context.Context, rootID) (*seal.Key, error)) *cache {
	return &cache{link: l, now: now, fetch: fetch, queue: make(chan *entry, queueMax), entries: map[rootID]*entry{}}
}

// get waits only if there is no valid result.
func (c *cache) get(id rootID) (*seal.Key, error) {
	key, pending, err := c.look(id)
	if pending == nil {
		return key, err
	}
	select {
	case <-pending:
	case <-time.After(waitMax):
		flow.Wake(c.link.doubt)
	}
	key, _, err = c.look(id)
	return key, err
}

// look starts a call if one is due. An error comes with a channel if a call is worth waiting for.
func (c *cache) look(id rootID) (*seal.Key, <-chan struct{}, error) {
	away := c.link.away()
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.now()
	e := c.entries[id]
	if e == nil {
		if away != nil || len(c.entries) >= entriesMax {
			return nil, nil, cmp.Or(away, errBusy)
		}
		e = &entry{id: id}
		c.entries[id] = e
	}
	if away == nil && e.pending == nil && now >= e.due {
		select {
		case c.queue <- e:
			e.pending = make(chan struct{})
		default:
		}
	}
	switch {
	case now < e.expires:
		return e.key, nil, nil
	case away == nil && e.pending != nil:
		return nil, e.pending, errSlow
	}
	return nil, nil, cmp.Or(away, e.err, errBusy)
}

func (c *cache) run(ctx context.Context) {
	var callers sync.WaitGroup
	defer callers.Wait()
	for range callsMax {
		callers.Go(func() {
			for {
				select {
				case e := <-c.queue:
					c.call(ctx, e)
				case <-ctx.Done():
					return
				}
			}
		})
	}
	for flow.Sleep(ctx, checkEvery) == nil {
		c.forget()
	}
}

func (c *cache) call(ctx context.Context, e *entry) {
	ctx, cancel := context.WithTimeout(ctx, callMax)
	defer cancel()
	began := c.now()
	key, err := c.fetch(ctx, e.id)

	c.mu.Lock()
	defer c.mu.Unlock()
	close(e.pending)
	e.pending = nil
	e.err = err
	e.due = c.now() + ais.Instant(retryAfter)
	switch {
	case err == nil:
		e.key = key
		e.expires = began + ais.Instant(keyLife)
		e.due = began + ais.Instant(refreshAfter)
	case isVerdict(err):
		e.key = nil
		e.expires = 0
	default:
		flow.Wake(c.link.doubt)
	}
}

// forget drops expired keys, and failures that no request has repeated for a while.
func (c *cache) forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.now()
	for _, e := range c.entries {
		if now >= e.expires {
			e.key = nil
		}
	}
	maps.DeleteFunc(c.entries, func(_ rootID, e *entry) bool { return e.pending == nil && now >= e.due+ais.Instant(keyLife) })
}

// failures describes the errors of the last calls, for the first notesMax key names.
func (c *cache) failures() (notes []string) {
	byName := map[string]error{}
	c.mu.Lock()
	for id, e := range c.entries {
		if e.err != nil {
			byName[id.name] = e.err
		}
	}
	c.mu.Unlock()
	names := slices.Sorted(maps.Keys(byName))
	for _, name := range names[:min(len(names), notesMax)] {
		notes = append(notes, fmt.Sprintf("KMS key %q has failed: %v", name, byName[name]))
	}
	return notes
}
