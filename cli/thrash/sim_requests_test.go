//go:build simulation

package thrash

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais/internal/flow"
)

const hastyMax = 500 * time.Millisecond

// sendSteadily is a client with the mix of requests of ais thrash.
func (w *world) sendSteadily(ctx context.Context, id int) {
	client := newWorker(w.run, id)
	client.client = w.hasty[0].client
	for flow.Sleep(ctx, rand.N(time.Second)) == nil {
		w.idle.RLock()
		retries, cancel := context.WithTimeout(ctx, hastyMax)
		client.once(retries)
		cancel()
		w.idle.RUnlock()
	}
}

// newClient returns one more hasty client.
func (w *world) newClient() *worker {
	w.moreClients++
	client := newWorker(w.run, 100+w.moreClients)
	client.client = w.hasty[0].client
	return client
}

// pauseClients waits for the requests of the steady clients, and keeps them from sending more until resume.
func (w *world) pauseClients() (resume func()) {
	if w.paused {
		return func() {}
	}
	w.idle.Lock()
	w.paused = true
	return func() {
		w.paused = false
		w.idle.Unlock()
	}
}

// burst shares the calls of request for 0 to count-1 among some clients, and starts none after their patience has ended.
func (w *world) burst(clients []*worker, count int, request func(ctx context.Context, prober *worker, i int)) {
	ctx, cancel := context.WithTimeout(w.ctx, min(clients[0].client.patience, 2*time.Second))
	defer cancel()
	var all sync.WaitGroup
	for first, prober := range clients {
		all.Go(func() {
			for i := first; i < count && ctx.Err() == nil; i += len(clients) {
				request(ctx, prober, i)
			}
		})
	}
	all.Wait()
}

// changeKeys overwrites or deletes a run of the keys that the steady clients seldom change.
func (w *world) changeKeys(first, count int) {
	w.burst(w.hasty, count, func(ctx context.Context, prober *worker, i int) {
		h := w.names.holdPlace(hotKeys + (first+i)%simulatedKeys)
		defer h.release()
		if i%4 == 3 {
			prober.removeKey(ctx, h, Always)
		} else {
			prober.put(ctx, h, Always)
		}
	})
	if w.versions != nil {
		w.burst(w.hasty, count/3, w.changeVersion)
	}
}

func (f *fault) write() bool {
	f.changeKeys(f.random.IntN(simulatedKeys), 16)
	if f.feed != nil {
		ctx, cancel := context.WithTimeout(f.ctx, hastyMax)
		defer cancel()
		f.feed.read(ctx)
	}
	return true
}

// writeNewKeys stores objects under names that were never used.
func (f *fault) writeNewKeys() {
	const count = 8
	f.renewKeys(count)
	f.burst(f.hasty, count, func(ctx context.Context, prober *worker, i int) {
		h := f.names.holdPlace(hotKeys + i)
		defer h.release()
		prober.put(ctx, h, Always)
	})
}

// renewKeys gives new names to the first of the keys that changeKeys changes. The old ones are still read.
func (w *world) renewKeys(count int) {
	w.names.mu.Lock()
	defer w.names.mu.Unlock()
	for i := range count {
		w.names.replace(hotKeys + i)
	}
}

// writeSized overwrites the first of the keys that changeKeys changes.
func (f *fault) writeSized(count int, bytes int64) {
	f.burst(f.hasty, count, func(ctx context.Context, prober *worker, i int) {
		h := f.names.holdPlace(hotKeys + i)
		defer h.release()
		prober.putSized(ctx, h, Always, bytes)
	})
}

// read checks every key, before a repair or an overwrite can hide a wrong value.
func (f *fault) read() bool {
	f.exposure.reconsider()
	if f.exposure.exceeded {
		_ = f.readKeys(f.hasty, f.names.every()) // what is answered must still be right
	} else {
		f.checkContent()
	}
	return true
}

// entrances returns the servers that no fault keeps from answering, or else all.
func (w *world) entrances() []*server {
	servers := slices.DeleteFunc(slices.Clone(w.servers), func(s *server) bool { return !w.reachable(s) })
	if len(servers) == 0 {
		return w.servers
	}
	return servers
}

// anyNode draws one of them.
func (w *world) anyNode() int {
	servers := w.entrances()
	return servers[rand.N(len(servers))].index
}

// currentNode stays the same during one try of a poll. Some node must serve, but one may still wait for its lease.
func (w *world) currentNode() int {
	servers := w.entrances()
	return servers[w.tries%len(servers)].index
}

// readKeys reads keys, judges their histories, and removes those from unread that got an answer.
func (w *world) readKeys(clients []*worker, unread map[string]*History) error {
	names := sortedKeys(unread)
	answered := make([]bool, len(names))
	why := make([]string, len(names))
	w.burst(clients, len(names), func(ctx context.Context, prober *worker, i int) {
		_, answered[i] = prober.look(ctx, unread[names[i]], &call{method: http.MethodGet, path: prober.path(names[i])}, &asked{how: "GET"}, w.anyNode)
		why[i] = prober.why
	})
	var err error
	for i, name := range names {
		w.checkKey(unread[name])
		if answered[i] {
			delete(unread, name)
		} else if err == nil {
			err = fmt.Errorf("%s: %s", name, why[i])
		}
	}
	return err
}

// listKeys lists the bucket, and judges the pages.
func (w *world) listKeys() (entries []Entry, err error) {
	prober := w.probers[0]
	complete := prober.walk(w.ctx, "", 1000, w.anyNode, func(p *Page) {
		entries = append(entries, p.Entries...)
		for _, v := range checkPage(p, w.names.every()) {
			w.ledger.violation(&v)
		}
	})
	if !complete {
		return nil, errors.New(prober.why)
	}
	return entries, nil
}

// tryWrites writes the hot keys once.
func (w *world) tryWrites() error { return w.tryWritesOf(hotKeys) }

// tryWritesOf writes so many keys once, beginning with the hot ones.
func (w *world) tryWritesOf(count int) error {
	failures := make([]error, count)
	w.burst(w.probers, len(failures), func(ctx context.Context, prober *worker, i int) {
		h := w.names.holdPlace(i)
		defer h.release()
		if prober.putAt(ctx, w.currentNode(), h) != Done {
			failures[i] = errors.New(prober.why)
		}
	})
	return cmp.Or(failures...)
}

// putAt makes one attempt to write a small value through a node.
func (w *worker) putAt(ctx context.Context, node int, h *History) Outcome {
	v := w.newValue(h, SizeMin)
	put := &call{method: http.MethodPut, path: w.path(h.name), body: v.Bytes(), header: map[string]string{"X-Amz-Meta-" + metaName: v.String()}}
	outcome, _ := w.attemptAt(ctx, node, h, put, &Op{Kind: Write, Value: v.ID, How: "PUT"})
	return outcome
}
