//go:build simulation

package thrash

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
)

const (
	kindBrim     = "brim"
	brimBucket   = "brim"
	brimDisksMax = 8 // each disk costs CPU time to fill
	// brimSettles covers two heartbeats, by which the stores know their copies that wait for coding.
	brimSettles = 5 * time.Second
)

// brim fills a healthy cluster with its own data until a write gets 507. The full cluster must survive a power loss and serve
// all reads. Deletes of every other object, which empty few files, must then make room without a command.
func (f *fault) brim() bool {
	if f.brimmed || f.unfinalized || f.shape.filled > 0 || f.diskCount() > brimDisksMax {
		return false
	}
	f.brimmed = true
	f.recoverAll()
	defer f.pauseClients()()
	f.createForZeros(brimBucket, policyAuto)
	b := &brimming{world: f.world, zeros: make([]byte, 1<<20)}
	b.fill()
	f.full = true
	f.restartInService()
	f.checkContent()
	f.full = false
	b.forEach("the stored objects are found", http.MethodHead, b.stored)

	var odd, even []int
	for i := range b.begun {
		if i%2 == 1 {
			odd = append(odd, i)
		} else {
			even = append(even, i)
		}
	}
	b.forEach("a full cluster deletes", http.MethodDelete, odd)
	f.await("writes succeed after the deletes", idleMax, f.tryWrites)
	b.forEach("the other objects are read", http.MethodGet, slices.DeleteFunc(b.stored, func(i int) bool { return i%2 == 1 }))
	b.forEach("the rest is deleted", http.MethodDelete, even)
	f.await("the room returns", recoverMax, f.halfEmpty)
	return true
}

func (w *world) diskCount() (count int) {
	for _, s := range w.targets() {
		count += len(s.bays)
	}
	return count
}

func (w *world) halfEmpty() error {
	if w.shape.keepsFiles() { // they may take three fifths of the room, until a vacuum is requested
		w.vacuum()
	}
	if percent := w.fullestPercent(); percent > 50 {
		return fmt.Errorf("a disk is %d %% full", percent)
	}
	return nil
}

// brimming has the objects of the step brim, whose names are numbers.
type brimming struct {
	*world
	zeros  []byte // which cost a simulated disk no memory
	begun  int
	stored []int
}

func brimPath(i int) string { return fmt.Sprint("/", brimBucket, "/", i) }

// fill writes in rounds. One object in five is large enough to be erasure-coded on arrival. The others are stored as copies first.
func (b *brimming) fill() {
	lastStored := time.Now()
	for full := false; !full && !b.failed(); b.begun += floodClients {
		b.progress.Add(1)
		failures := flow.Map(floodClients, floodClients, func(i int) error {
			size := floodBytes
			if (b.begun+i)%5 == 0 {
				size = len(b.zeros)
			}
			_, err := b.send(&call{method: http.MethodPut, path: brimPath(b.begun + i), body: b.zeros[:size]})
			return err
		})
		for i, err := range failures {
			if err == nil {
				b.stored = append(b.stored, b.begun+i)
				lastStored = time.Now()
			}
			full = full || err != nil && strings.Contains(err.Error(), ": 507")
		}
		if refusal := cmp.Or(failures...); refusal != nil && !full {
			b.await("a write succeeds or gets 507", 0, func() error {
				if time.Since(lastStored) > idleMax {
					return refusal
				}
				return nil
			})
			b.wait(time.Second)
		}
	}
	b.say("%d of %d objects are stored, and the fullest disk is at %d %%", len(b.stored), b.begun, b.fullestPercent())
	b.await("the status says that the cluster is full", idleMax, b.statedFull)
	b.wait(brimSettles)
	b.await("the status still says that the cluster is full", idleMax, b.statedFull)
}

func (b *brimming) statedFull() error {
	return b.admin.doWithin(clusterMax, func(ctx context.Context, c *api.Client) error {
		space, err := c.Space(ctx)
		if err != nil {
			return err
		}
		if space.Room == nil || !space.Room.NearlyFull {
			return fmt.Errorf("it states the room %+v", space.Room)
		}
		return nil
	})
}

// forEach requires that one request succeeds for each of some objects.
func (b *brimming) forEach(what, method string, objects []int) {
	left := slices.Clone(objects)
	b.await(what, serviceMax, func() error {
		failures := flow.Map(len(left), floodClients, func(i int) error {
			b.progress.Add(1)
			_, err := b.send(&call{method: method, path: brimPath(left[i])})
			return err
		})
		var failed []int
		for i, err := range failures {
			if err != nil {
				failed = append(failed, left[i])
			}
		}
		left = failed
		return cmp.Or(failures...)
	})
}
