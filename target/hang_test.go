package target

import (
	"errors"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/replica"
)

// hang makes the first disk of the key answer nothing, until end is called. The store has just flushed its index.
// The caller has until the next whole second. The keeper then waits for the mutex of a hung write, which stops the clock.
func (s *script) hang(id ais.NodeID) (_ *mount, end func()) {
	<-flow.Tick(time.Second)
	synctest.Wait()
	node := s.nodes[id]
	hung := orderOf(node.target, s.slot(s.key))[0]
	if err := hung.Store().Flush(); err != nil {
		s.t.Fatal(err)
	}
	ended := make(chan struct{})
	node.mem.SetHook(func(op disk.Op) error {
		if strings.HasPrefix(op.Name, hung.Path.Dir) {
			<-ended
			return syscall.ETIMEDOUT
		}
		return nil
	})
	return hung, func() { close(ended) }
}

// Each of these calls holds something that other slots, the next map or the shutdown need.
func TestDiskThatHangsForEverHoldsNothingUp(t *testing.T) {
	calls := map[string]func(*script, *Target, *volume.Item) error{
		"a peer's fetch, which pins the disks": func(s *script, node *Target, item *volume.Item) error {
			_, err := node.Fetch(s.ctx, 2, &replica.Fetch{Slot: s.slot(s.key), Items: []volume.Item{*item}, Bytes: 1 << 20})
			return err
		},
		"a change of attributes, for which the next map waits": func(s *script, node *Target, _ *volume.Item) error {
			same := func(o *ais.Object) (ais.Attributes, error) { return o.Attributes, nil }
			_, err := node.Amend(s.ctx, &ais.AmendRequest{Bucket: s.b, Name: s.key, Change: same})
			return err
		},
		"a large upload": func(s *script, node *Target, _ *volume.Item) error {
			_, err := node.Put(s.ctx, putRequest(s.b, s.key, content("never", 2*ais.InlineMax)))
			return err
		},
		"a read": func(s *script, node *Target, _ *volume.Item) error {
			_, err := node.Stat(s.ctx, s.b, s.key, nil)
			return err
		},
	}
	for name, call := range calls {
		for _, id := range []ais.NodeID{1, 3} { // a sole node with a mirror, and the home in a cluster
			runScript(t, int(id), 2, func(s *script) {
				item := s.stored(id)[0]
				s.nodes[id].crash(disk.KeepAll) // for empty caches
				s.revive(id)
				s.settleMap()
				node := s.nodes[id].target
				hung, end := s.hang(id)
				defer end()
				waiting := s.start(func() (string, error) { return "", call(s, node, &item) })
				if hung.Path.OldestCall() == 0 {
					t.Fatalf("%s has not reached the disk", name)
				}

				node.Disks().Pause(hung.Path.ID, errors.New("it hangs"))
				s.sleep(2 * townLife)
				select {
				case <-waiting.done:
				default:
					t.Fatalf("node %d: %s still waits", id, name)
				}
				s.wantValue("old", id)
				s.wantAcknowledged(s.startPut(id, "new"))
				if err := node.Disks().Enable(s.ctx, hung.Path.ID, ""); err == nil {
					t.Errorf("node %d, %s: the disk has returned before its operations have ended", id, name)
				}

				node.Disks().Fail(hung.Path.ID, errors.New("it has not returned"))
				s.addNode()
				s.settleMap()
				s.wantValue("new", id)
				s.nodes[id].crash(disk.KeepAll) // waits for the end of the target
			})
		}
	}
}

func TestResilverGoesOnAfterItsSourceHangs(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		node, resilvering := s.restartWithResilverSwitch(1)
		resilvering.Store(false)
		if _, err := node.Disks().Attach(s.ctx, "/mnt/spare", mountpath.Main); err != nil {
			t.Fatal(err)
		}
		if err := node.Disks().Retire(s.ctx, orderOf(node, s.slot(s.key))[1].Path.ID, false, false); err != nil {
			t.Fatal(err)
		}
		hung, end := s.hang(1)
		defer end()
		resilvering.Store(true)
		s.await("the resilver reads the disk", time.Minute, func() bool { return hung.Path.OldestCall() != 0 })

		node.Disks().Fail(hung.Path.ID, errors.New("it hangs"))
		s.sleep(townLife)
		s.settleMap()
		s.await("the resilver has ended", time.Minute, func() bool { return !node.Disks().Astray() && !node.disks.Resilvering() })
		s.wantValue("old", 1)
	})
}
