//go:build simulation

package thrash

import (
	"context"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"github.com/ais/ais/internal/flow"
)

// The steps in this file aim at moments that last too briefly for the other steps to hit them.

const (
	crossKeys = 8
	crossTime = 7 * time.Second // longer than a failover
)

// cross writes and reads a few keys through every node, also through those that are cut off. Nothing overwrites the keys
// afterwards, so a write that arrives late stays to be found.
func (f *fault) cross() bool {
	ctx, cancel := context.WithTimeout(f.ctx, crossTime)
	defer cancel()
	f.renewKeys(crossKeys)
	var clients sync.WaitGroup
	for _, s := range f.targets() {
		for place := range crossKeys {
			if s.process == nil {
				continue
			}
			client := f.newClient()
			writes := f.reachable(s) || place%2 == 1 // too many writes without an answer close a key
			clients.Go(func() { f.crossAt(ctx, client, s.index, hotKeys+place, writes) })
		}
	}
	f.wait(crossTime)
	clients.Wait()
	f.renewKeys(crossKeys)
	return true
}

func (w *world) crossAt(ctx context.Context, client *worker, node, place int, writes bool) {
	for flow.Sleep(ctx, rand.N(time.Second)) == nil {
		h := w.names.holdPlace(place)
		if writes && !h.crowded() && client.random.IntN(3) == 0 {
			client.putAt(ctx, node, h)
		} else {
			once, cancel := context.WithCancel(ctx)
			cancel() // that ends only the retries
			client.look(once, h, &call{method: http.MethodGet, path: client.path(h.name)}, &asked{how: "GET"}, func() int { return node })
		}
		h.release()
	}
}

// keepUploading has clients make multipart uploads almost without a pause, so that other faults meet them half done.
func (f *fault) keepUploading() bool {
	const clients, pauseMax = 6, 300 * time.Millisecond
	ctx, cancel := context.WithCancel(f.ctx)
	var running sync.WaitGroup
	for range clients {
		client := f.newClient()
		running.Go(func() {
			for flow.Sleep(ctx, rand.N(pauseMax)) == nil {
				f.uploadOnce(ctx, client)
			}
		})
	}
	f.undo = func() {
		cancel()
		running.Wait()
	}
	return true
}

func (w *world) uploadOnce(ctx context.Context, client *worker) {
	w.idle.RLock()
	defer w.idle.RUnlock()
	retries, cancel := context.WithTimeout(ctx, hastyMax)
	defer cancel()
	h := w.names.pick(client.random, true)
	defer h.release()
	client.multipart(retries, h)
}
