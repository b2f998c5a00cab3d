package volume

import (
	"bytes"
	"context"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
)

// A returned disk drops its outdated records, and gets the slot again before the reaper has removed their extents.
func TestCopyDoesNotReuseDroppedExtentsInAFreedSet(t *testing.T) {
	for _, beingRead := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			c := newScript(t)
			body := noise(1, 300_000)
			c.put("a", body)
			entry, _, err := c.s.lookup(plainBucket, "a", nil)
			c.must(err)
			commit, _, err := c.s.readWire(entry.Place)
			c.must(err)
			extent, err := c.s.ReadExtent(c.ctx, entry.First, 0, false)
			c.must(err)
			c.again(false, false)
			c.code(c.planAll(plainBucket))

			c.s.pins.add(entry.First) // as a reader does
			var slots ais.SlotSet
			slots.Add(c.s.opt.Slot(plainBucket, "a"))
			c.must(c.s.GiveUp(c.ctx, &slots, nil, 1))
			synctest.Wait()
			freed := c.shelf.swap(nil)
			defer c.shelf.swap(freed) // the audit of each start and stop reads them
			if beingRead && c.s.AdoptExtent(c.ctx, entry.First, extent, true) == nil {
				t.Error("the extent was accepted, although its place in the freed set stays")
			}
			c.s.pins.drop(entry.First) // this does not wake the reaper

			canceled, cancel := context.WithCancel(c.ctx)
			cancel()
			if err := c.s.AdoptExtent(canceled, entry.First, extent, true); !ais.IsKind(err, ais.Canceled) {
				t.Errorf("a canceled copy gives %v", err)
			}
			c.must(c.s.AdoptExtent(c.ctx, entry.First, extent, true))
			c.must(c.s.SyncWrite(c.ctx, entry.First))
			adopted := make(chan error, 1)
			c.s.Adopt([][]byte{commit}, AdoptOptions{}, func(err error) { adopted <- err })
			c.must(<-adopted)
			for _, rebuild := range []bool{false, true} {
				c.shelf.swap(freed)
				c.again(true, rebuild)
				c.shelf.swap(nil)
				if got, err := readObject(c.s, plainBucket, "a", nil); !bytes.Equal(got, body) {
					t.Errorf("rebuild %t: got %d bytes and %v, want the copy", rebuild, len(got), err)
				}
			}
		})
	}
}

func (h *shelf) swap(bodies map[ais.VolumeID][]byte) (old map[ais.VolumeID][]byte) {
	h.mu.Lock()
	defer h.mu.Unlock()
	old = h.bodies
	h.bodies = bodies
	return old
}
