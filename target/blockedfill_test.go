package target

import (
	"slices"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

func TestBackfillCopiesAllButAnUnreadableObjectAndNamesIt(t *testing.T) {
	for _, size := range []int{100, 300 << 10} {
		runScript(t, 3, 2, func(s *script) {
			body := content("precious", size)
			_, err := s.nodes[3].target.Put(s.ctx, putRequest(s.b, s.key, body))
			s.must(err)
			s.advanceWatermark()
			s.rotBytes(3, body)
			s.kill(2)
			s.setState(cmap.Out, 2)
			heir := s.nodes[1].target
			s.await("the object is named", 2*time.Minute, func() bool {
				run, _ := heir.Rebalance(s.Newest().Version())
				return run.SlotsBlocked == 1 && slices.Equal(run.Unreadable[s.b.ID], []string{s.key})
			})
			if items, err := orderOf(heir, s.slot(s.key))[0].Store().NameItems(s.b.ID, s.sibling); err != nil || len(items) != 1 {
				t.Errorf("the new replica has %+v, %v of the intact object", items, err)
			}
			if heir.WholeUnder() == s.Newest().Version() {
				t.Error("the map may settle, although the absent node has the last intact copy")
			}
			s.wantAcknowledged(s.startPut(3, "new"))
			s.settleMap()
			s.wantConverged("new", 3, 1)
		})
	}
}

func TestNewHomeAndSecondDiskNameAnUnreadableObject(t *testing.T) {
	for name, c := range map[string]struct {
		nodes  int
		change func(*script) ais.NodeID
	}{
		"a new home":    {1, func(s *script) ais.NodeID { s.addNode(); return 2 }},
		"a second disk": {2, func(s *script) ais.NodeID { s.kill(2); s.setState(cmap.Out, 2); return 1 }},
	} {
		t.Run(name, func(t *testing.T) {
			runScript(t, c.nodes, c.nodes, func(s *script) {
				s.wantAcknowledged(s.startPut(ais.NodeID(c.nodes), "precious"))
				s.advanceWatermark()
				s.rotBytes(1, content("precious", 100))
				home := c.change(s)
				s.await("the object is named", 2*time.Minute, func() bool {
					run, _ := s.nodes[home].target.Rebalance(s.Newest().Version())
					return slices.Equal(run.Unreadable[s.b.ID], []string{s.key})
				})
				s.wantAcknowledged(s.startPut(home, absent))
				s.settleMap()
			})
		})
	}
}

func TestResilverNamesAnUnreadableObjectOnlyWithoutAnIntactCopy(t *testing.T) {
	for _, rotten := range [][]ais.NodeID{{2}, {1, 2}} {
		runScript(t, 1, 2, func(s *script) {
			setResilvering := s.addNodeWithThreeDisks()
			node, slot := s.nodes[2].target, s.slot(s.key)
			for _, id := range rotten {
				s.rotOn(id, orderOf(s.nodes[id].target, slot)[0], precious)
			}
			s.must(node.Disks().Retire(s.ctx, orderOf(node, slot)[0].Path.ID, false, false))
			setResilvering(true)
			named := func() bool { return slices.Equal(node.Disks().Resilver().Unreadable[s.b.ID], []string{s.key}) }
			s.await("the slot moves, or its object is named", 2*time.Minute, func() bool { return named() || !node.Disks().Astray() })
			if lost := len(rotten) == 2; named() != lost {
				t.Errorf("damage on the nodes %v: got %+v, want the object named: %t", rotten, node.Disks().Resilver(), lost)
			}
			s.wantAcknowledged(s.startPut(2, "new"))
			s.await("the slot moves", 2*time.Minute, func() bool { return !node.Disks().Astray() && !named() })
		})
	}
}
