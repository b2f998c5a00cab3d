package target

import (
	"bytes"
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/ais/ais"
)

func readLayer(ctx context.Context, t *Target, b *ais.Bucket, key string, atMost uint64) (got []byte, err error) {
	err = t.Hold(ctx, b, key, func(h *Held) error { return h.Read(ctx, atMost, func(p []byte) { got = bytes.Clone(p) }) })
	return got, err
}

// readHeld returns the script's key as Hold shows it at a node.
func (s *script) readHeld(id ais.NodeID) (value string, err error) {
	_, err = s.at(s.ctx, id, func(ctx context.Context, t *Target) error {
		got, err := readLayer(ctx, t, s.b, s.key, TopLayer)
		if err == nil {
			value, err = valueOf(got)
		}
		return err
	})
	return value, err
}

func TestLayersSurviveReplicationAndRestarts(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		change := func(do func(*Held) error) {
			if err := s.home(s.key).target.Hold(s.ctx, s.b, s.sibling, do); err != nil {
				t.Fatal(err)
			}
		}
		put := func(n uint64, text string) { change(func(h *Held) error { return h.Put(s.ctx, n, []byte(text)) }) }
		put(0, "zero")
		put(2, "replaced")
		put(5, "deleted")
		change(func(h *Held) error { return h.Delete(s.ctx, 5) })
		put(2, "two")
		put(5, "five")
		put(7, "")
		check := func(when string) {
			for atMost, want := range map[uint64]string{0: "zero", 1: "zero", 2: "two", 4: "two", 6: "five", 7: "", TopLayer: ""} {
				if got, err := readLayer(s.ctx, s.home(s.key).target, s.b, s.sibling, atMost); err != nil || string(got) != want {
					t.Errorf("%s, up to layer %d: got %q, %v, want %q", when, atMost, got, err, want)
				}
			}
			change(func(h *Held) error {
				got, err := h.Layers()
				if want := []Layer{{7, 0}, {5, 4}, {2, 3}, {0, 4}}; !slices.Equal(got, want) {
					t.Errorf("%s: got the layers %v, want %v", when, got, want)
				}
				return err
			})
		}
		check("at the first home")
		s.kill(2)
		check("at its replica")
		s.revive(2)
		check("after a restart")
		s.fill(false)
		s.addNode()
		check("at a backfilling home")
		s.settleMap()
		check("after the backfill")
	})
}

// The write has been given up as unknown, but goes on. A read of the old value would be followed by one of the new.
func TestHoldWaitsForAnUnfinishedWrite(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		dropped := s.links.drop(writeMessages, 2, 1)
		put := s.startPut(2, "new")
		if <-put.done; put.err == nil {
			t.Fatal("a write without its replica succeeded")
		}
		if got, err := s.readHeld(2); err == nil {
			t.Errorf("got %q while a write of the key was unfinished", got)
		}
		dropped.lift()
		s.sleep(townLife)
		if got, err := s.readHeld(2); got != "new" {
			t.Errorf("got %q, %v, want the finished write", got, err)
		}
	})
}

// The home dies when its write has reached node 1 but not node 2. An empty node takes over before node 2 has
// reconciled the two, and asks node 2 first.
func TestHoldShowsNoValueThatABackfillReplaces(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		s.fill(false)
		s.links.drop(writeMessages, 3, 2)
		s.links.drop(scanMessages, 2, 1)
		s.startPut(3, "new")
		s.kill(3)
		s.addNode()
		s.sleep(townLife)
		first, err := s.readHeld(4)
		if err != nil {
			t.Fatal(err)
		}
		s.awaitBackfill(4)
		if later, err := s.readHeld(4); later != first {
			t.Errorf("read %q, and after the backfill %q, %v", first, later, err)
		}
	})
}

func TestHoldSerializesUpdates(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		const writers = 8
		home := s.home(s.key).target
		var writing sync.WaitGroup
		for i := range byte(writers) {
			writing.Go(func() {
				err := home.Hold(s.ctx, s.b, s.sibling, func(h *Held) error {
					var old []byte
					if err := h.Read(s.ctx, TopLayer, func(p []byte) { old = bytes.Clone(p) }); err != nil {
						return err
					}
					return h.Put(s.ctx, 0, append(old, i))
				})
				if err != nil {
					t.Error(err)
				}
			})
		}
		writing.Wait()
		if got, err := readLayer(s.ctx, home, s.b, s.sibling, TopLayer); len(got) != writers {
			t.Errorf("got %v, %v, want one byte of each writer", got, err)
		}
	})
}

func TestHoldReportsDamage(t *testing.T) {
	for _, verifyGet := range []bool{true, false} {
		runScript(t, 2, 2, func(s *script) {
			home := s.nodes[2].target
			config := townConfig()
			config.VerifyGet = verifyGet
			if err := home.SetConfig(config); err != nil {
				t.Fatal(err)
			}
			store := func(value string) *wrecker {
				data := content(value, 4096)
				if err := home.Hold(s.ctx, s.b, s.sibling, func(h *Held) error { return h.Put(s.ctx, 0, data) }); err != nil {
					t.Fatal(err)
				}
				return &wrecker{teller: s.teller, rng: rand.New(rand.NewPCG(1, 1)), values: map[string][]byte{s.sibling: data}}
			}
			w := store("one replica damaged")
			if !w.rot(s.nodes[2], s.sibling) {
				t.Fatal("the home does not hold the layer")
			}
			if got, err := readLayer(s.ctx, home, s.b, s.sibling, TopLayer); !bytes.Equal(got, w.values[s.sibling]) {
				t.Errorf("verify_get %v: got %d other bytes, %v, want the layer repaired", verifyGet, len(got), err)
			}
			w = store("both replicas damaged")
			w.rot(s.nodes[1], s.sibling)
			w.rot(s.nodes[2], s.sibling)
			if got, err := readLayer(s.ctx, home, s.b, s.sibling, TopLayer); !ais.IsKind(err, ais.Corrupt) {
				t.Errorf("verify_get %v: got %d bytes, %v, want kind Corrupt", verifyGet, len(got), err)
			}
			w = store("written again")
			if got, err := readLayer(s.ctx, home, s.b, s.sibling, TopLayer); !bytes.Equal(got, w.values[s.sibling]) {
				t.Errorf("verify_get %v: got %d other bytes, %v, want the new layer", verifyGet, len(got), err)
			}
		})
	}
}

func TestFullReplicaLeavesOneUnfinishedWrite(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		home, full := s.nodes[2].target, s.links.drop(writeMessages, 2, 1)
		full.answer = ais.Errorf(ais.Exhausted, "no space")
		put := func(key string) error {
			return home.Hold(s.ctx, s.b, key, func(h *Held) error { return h.Put(s.ctx, 0, []byte("new")) })
		}
		kinds := []ais.Kind{ais.Unavailable, ais.Exhausted, ais.Exhausted} // only the first write is sent
		for i, key := range []string{s.key, s.key, s.sibling} {
			if err := put(key); !ais.IsKind(err, kinds[i]) {
				t.Errorf("write of %s: got %v, want kind %s", key, err, kinds[i])
			}
			s.sleep(townLife)
		}
		if got, err := readLayer(s.ctx, home, s.b, s.sibling, TopLayer); got != nil || err != nil {
			t.Errorf("the key whose write was refused: got %q, %v, want it absent", got, err)
		}
		full.lift()
		s.sleep(townLife)
		if err := cmp.Or(put(s.key), put(s.sibling)); err != nil {
			t.Errorf("with space again: %v", err)
		}
	})
}
