package target

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/target/replica"
)

// script is a town with one slot in which the test makes every map change and addresses every request.
// Nodes are numbered from 1 as they join, and a higher number ranks first: with three nodes and two
// copies the replica set is [3 2], and node 3 is the home. All durations are virtual.
type script struct {
	*teller
	key     string // the object under test
	sibling string // another key in the same slot
}

const (
	scriptNodes = 4 // the most nodes that a script can use
	// scriptStep is long enough for a map change, a lease renewal and a takeover. A lease that is no
	// longer renewed outlasts four steps.
	scriptStep = townLife / 8
	// absent is the value of a key that does not exist.
	absent = ""
)

// runScript runs steps on a settled cluster in which the key has the value "old" on every replica.
// The key's bucket has the given copy count; otherBuckets are the copy counts of further, empty buckets.
func runScript(t *testing.T, nodes, copies int, steps func(*script), otherBuckets ...int) {
	t.Helper()
	keys := scriptKeys(t)
	synctest.Test(t, func(t *testing.T) {
		w := newTown(t, 1, keys, append([]int{copies}, otherBuckets...)...)
		defer w.end()
		s := &script{&teller{town: w, b: w.bucket[0]}, keys[0], keys[1]}
		s.locked(func() { w.lagMost, w.frozen, w.few = 1, true, []ais.Slot{s.slot(s.key)} })
		for range nodes {
			w.join()
		}
		s.settleMap()
		s.wantAcknowledged(s.startPut(ais.NodeID(nodes), "old"))
		s.sleep(2 * stableEvery)
		steps(s)
	})
}

// scriptKeys finds two keys in a slot that ranks nodes in descending order at every cluster size.
func scriptKeys(t *testing.T) (keys []string) {
	t.Helper()
	maps := []*cmap.Map{cmap.New(1)}
	for id := ais.NodeID(1); id <= scriptNodes; id++ {
		m, err := maps[id-1].Join(cmap.Node{ID: id, Roles: ais.RoleTarget, Weight: 1, Epoch: 1, Seat: ais.SeatID(id)})
		if err != nil {
			t.Fatal(err)
		}
		maps = append(maps, m)
	}
	descending := func(a, b ais.NodeID) int { return int(b) - int(a) }
	bySlot := map[ais.Slot]string{}
	for i := range ais.Slots {
		key := fmt.Sprint("k", i)
		slot := cmap.SlotOf(townSeed, 1, key)
		if first, ok := bySlot[slot]; ok {
			return []string{first, key}
		}
		if !slices.ContainsFunc(maps[1:], func(m *cmap.Map) bool { return !slices.IsSortedFunc(m.Ranks(slot), descending) }) {
			bySlot[slot] = key
		}
	}
	t.Fatal("no slot ranks the nodes in descending order")
	return nil
}

func (s *script) locked(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

// step lets the nodes react to the last event.
func (s *script) step() {
	s.sleep(scriptStep)
	synctest.Wait()
}

// settleMap waits for all backfills and settles the map. No map is settled at any other time.
func (s *script) settleMap() {
	s.t.Helper()
	s.locked(func() { s.waits, s.filling.Enabled = false, true })
	s.await("the map is settled", time.Minute, func() bool { m := s.Newest(); return m.Settled() == m.Version() })
	s.locked(func() { s.waits = true })
	s.step()
}

// awaitBackfill enables backfill and waits until a node is in sync under the newest map.
func (s *script) awaitBackfill(id ais.NodeID) {
	s.t.Helper()
	s.fill(true)
	s.await(fmt.Sprintf("node %d is in sync", id), time.Minute, func() bool { return s.nodes[id].target.WholeUnder() == s.Newest().Version() })
}

// addNode joins a node, which becomes the home.
func (s *script) addNode() {
	s.join()
	s.step()
}

// setState changes the state of nodes in one new map.
func (s *script) setState(state cmap.State, ids ...ais.NodeID) {
	s.t.Helper()
	var changes []cmap.StateChange
	for _, id := range ids {
		changes = append(changes, cmap.StateChange{ID: id, State: state})
	}
	if !s.change(func(m *cmap.Map) (*cmap.Map, error) { return m.SetStates(changes) }) {
		s.t.Fatalf("cannot set nodes %v to %v\n%s", ids, state, s.picture())
	}
	s.step()
}

// kill cuts the power of nodes and marks them down.
func (s *script) kill(ids ...ais.NodeID) {
	s.t.Helper()
	for _, id := range ids {
		s.nodes[id].crash(disk.LoseAll)
	}
	s.setState(cmap.Down, ids...)
}

// revive restarts a node and marks it alive.
func (s *script) revive(id ais.NodeID) {
	s.t.Helper()
	s.nodes[id].start()
	s.step()
	if s.state(id) != cmap.Alive {
		s.setState(cmap.Alive, id)
	}
	s.sleep(townLife) // the peers reconnect
}

// stall keeps new maps from a node. The node serves under its old map until its lease expires.
func (s *script) stall(id ais.NodeID) { s.locked(func() { s.nodes[id].stalled = true }) }

// skipToNewestMap ends a stall as a snapshot does: the node never sees the maps in between.
func (s *script) skipToNewestMap(id ais.NodeID) {
	s.t.Helper()
	node := s.nodes[id]
	if err := node.target.Apply(s.Newest()); err != nil {
		s.t.Fatal(err)
	}
	s.locked(func() { node.at, node.stalled = len(s.states)-1, false })
	s.step()
}

// clientCall is a client's request that may still be running.
type clientCall struct {
	done  chan struct{}
	value string // written or read
	err   error
}

// succeeded reports whether the request has already returned without an error.
func (c *clientCall) succeeded() bool {
	select {
	case <-c.done:
		return c.err == nil
	default:
		return false
	}
}

// start runs a request in the background and gives it one step to make progress.
func (s *script) start(request func() (string, error)) *clientCall {
	c := &clientCall{done: make(chan struct{})}
	s.all.Go(func() {
		defer close(c.done)
		c.value, c.err = request()
	})
	s.step()
	return c
}

func (s *script) startGet(id ais.NodeID) *clientCall {
	return s.start(func() (string, error) { return s.readAt(s.ctx, id, s.b, s.key) })
}

// startPut writes the key at a node. The value absent deletes it.
func (s *script) startPut(id ais.NodeID, value string) *clientCall {
	return s.startWrite(id, s.key, value, ais.Condition{})
}

func (s *script) startWrite(id ais.NodeID, key, value string, cond ais.Condition) *clientCall {
	return s.start(func() (string, error) {
		_, err := s.at(s.ctx, id, func(ctx context.Context, t *Target) (err error) {
			if value == absent {
				_, err = t.Delete(ctx, &ais.DeleteRequest{Bucket: s.b, Name: key, Condition: cond})
				return err
			}
			q := putRequest(s.b, key, content(value, 100))
			q.Condition = cond
			_, err = t.Put(ctx, q)
			return err
		})
		return value, err
	})
}

// intercepted returns the latest write that a blockage has stopped.
func (s *script) intercepted(b *blockage) replica.Write {
	s.t.Helper()
	w, ok := b.latest().(replica.Write)
	if !ok {
		s.t.Fatalf("node %d sent no write to node %d\n%s", b.from, b.to, s.picture())
	}
	return w
}

// deliverLate hands an intercepted write to its receiver and returns the receiver's answer.
func (s *script) deliverLate(on link, w replica.Write) error {
	answer := make(chan error, 1)
	s.nodes[on.to].target.Write(on.from, &w, func(err error) { answer <- err })
	return <-answer
}

// advanceWatermark writes the sibling key, which moves the slot's commit watermark past all earlier records.
func (s *script) advanceWatermark() {
	s.t.Helper()
	s.wantAcknowledged(s.startWrite(s.home(s.key).id, s.sibling, "sibling", ais.Condition{}))
	s.sleep(2 * stableEvery)
}

func (s *script) wantAcknowledged(put *clientCall) {
	s.t.Helper()
	<-put.done
	if put.err != nil {
		s.t.Fatalf("write of %q: %v\n%s", put.value, put.err, s.picture())
	}
}

// wantValue checks that each of the nodes serves the value.
func (s *script) wantValue(want string, ids ...ais.NodeID) {
	s.t.Helper()
	for _, id := range ids {
		if got, err := s.readAt(s.ctx, id, s.b, s.key); err != nil || got != want {
			s.t.Fatalf("read at node %d: got %q, %v, want %q\n%s", id, got, err, want, s.picture())
		}
	}
}

// wantConverged checks that the nodes serve the value once they consider all their records committed.
func (s *script) wantConverged(want string, ids ...ais.NodeID) {
	s.t.Helper()
	s.advanceWatermark()
	s.wantValue(want, ids...)
}

// wantReadRefused checks that a node answers a read with a retryable error.
func (s *script) wantReadRefused(id ais.NodeID) {
	s.t.Helper()
	if got, err := s.readAt(s.ctx, id, s.b, s.key); !ais.IsKind(err, ais.Unavailable) && !ais.IsKind(err, ais.StaleMap) {
		s.t.Fatalf("read at node %d: got %q, %v, want a retryable error\n%s", id, got, err, s.picture())
	}
}

// wantNoStaleRead checks that a node still serves "old", and that no client has therefore seen the call succeed.
func (s *script) wantNoStaleRead(call *clientCall, id ais.NodeID) {
	s.t.Helper()
	succeeded := call.succeeded()
	s.wantValue("old", id)
	if succeeded {
		s.t.Fatalf("stale read: node %d serves \"old\" after a client saw %q", id, call.value)
	}
}
