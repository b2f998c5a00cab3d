package target

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/internal/storage/space"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/volume"
)

// useUpReserve leaves the disks of a node room for deletes only.
func (s *script) useUpReserve(id ais.NodeID) {
	s.t.Helper()
	s.fillDisk(id)
	mem := s.nodes[id].mem
	for _, st := range s.nodes[id].target.disks.Stores() {
		if err := volume.NewSweep(st).Finish(s.ctx); err != nil { // or preallocated space comes back later
			s.t.Fatal(err)
		}
		for st.Space().Relieve() {
		}
	}
	u, _ := mem.Usage("/")
	f, err := mem.OpenFile("/more", disk.Create)
	if err == nil {
		err = errors.Join(f.Preallocate(0, u.Free-1<<20), f.Sync(), f.Close(), mem.SyncDir("/"))
	}
	if err != nil {
		s.t.Fatal(err)
	}
	s.sleep(townLife)
	if room := s.nodes[id].target.disks.Stores()[0].Space().Room(space.Reclaim); room > 0 {
		s.t.Fatalf("node %d still has room for %d bytes", id, room)
	}
}

// interruptWrite leaves a write of "new" on the home alone. With restart it is uncommitted, otherwise still pending.
func (s *script) interruptWrite(home, replica ais.NodeID, size int, restart bool, fill func()) {
	dropped := s.links.drop(writeMessages, home, replica)
	s.start(func() (string, error) {
		_, err := s.at(s.ctx, home, func(ctx context.Context, t *Target) error {
			_, err := t.Put(ctx, putRequest(s.b, s.key, content("new", size)))
			return err
		})
		return "", err
	})
	s.intercepted(dropped)
	s.nodes[replica].crash(disk.LoseAll)
	dropped.lift()
	fill()
	if restart {
		s.nodes[home].crash(disk.LoseAll)
	}
	s.setState(cmap.Down, replica)
	if restart {
		s.revive(home)
	}
	s.sleep(2 * townLife)
}

func (s *script) wantServed(home ais.NodeID) {
	s.t.Helper()
	s.wantValue("new", home)
	page, err := s.nodes[home].target.List(s.ctx, 0, &replica.ListHomed{Map: s.Newest().Version(), Request: ais.ListRequest{Bucket: s.b, Limit: 10}})
	if err != nil || len(page.Entries) != 1 {
		s.t.Fatalf("listing: got %v, %v, want the one key", page, err)
	}
	s.wantAcknowledged(s.startWrite(home, s.sibling, absent, ais.Condition{}))
}

// The replica set goes from [3 2] to [3 1], and node 1 is full.
func TestSlotServesWithoutAFullStandIn(t *testing.T) {
	for _, size := range []int{ais.InlineMax / 2, 3 * ais.InlineMax} {
		for _, restart := range []bool{false, true} {
			t.Run(fmt.Sprint(size, restart), func(t *testing.T) {
				runScript(t, 3, 2, func(s *script) {
					s.interruptWrite(3, 2, size, restart, func() { s.useUpReserve(1) })
					s.wantServed(3)
					s.checkAgainst(1, 3) // it is not taken for a restored node

					s.kill(3, 1)
					s.revive(1)
					s.revive(2)
					s.wantReadRefused(2) // only node 3 has the value that a client has seen
					s.revive(3)
					s.settleMap()
					s.wantConverged("new", 2, 3)
				})
			})
		}
	}
}

// The second disk of node 3 stands in for the other nodes.
func TestSlotServesWithoutAFullDiskThatStandsIn(t *testing.T) {
	for _, restart := range []bool{false, true} {
		runScript(t, 3, 2, func(s *script) {
			s.kill(1)
			s.interruptWrite(3, 2, 3*ais.InlineMax, restart, func() { s.useUpReserve(3) })
			s.wantServed(3)
		})
	}
}

func TestExcusedStandInKeepsItsAcknowledgedWrites(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		s.interruptWrite(3, 2, 3*ais.InlineMax, true, func() { s.useUpReserve(1) })
		s.wantAcknowledged(s.startPut(3, absent))
		s.kill(3)
		s.setState(cmap.Out, 3)
		s.revive(2)
		s.change(func(m *cmap.Map) (*cmap.Map, error) { return m.Forget(3) })
		s.settleMap()
		s.wantValue(absent, 2)
	})
}

func TestExcusedReplicaIsBackfilledWhenItHasRoom(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		s.interruptWrite(3, 2, 3*ais.InlineMax, true, func() { s.useUpReserve(1) })
		s.setState(cmap.Out, 2)
		s.wantServed(3)
		if err := errors.Join(s.nodes[1].mem.Remove("/hog"), s.nodes[1].mem.Remove("/more")); err != nil {
			t.Fatal(err)
		}
		s.settleMap()
		s.kill(3)
		s.wantValue("new", 1)
	})
}

func TestTakeoverReachesAStandInOfAnOlderRelease(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		s.links.noOptional.Store(true)
		s.interruptWrite(3, 2, 3*ais.InlineMax, true, func() {})
		s.wantServed(3)
	})
}

// Node 1 has no room for a backfill, but has its reserve. An excuse would leave the value on node 3 alone.
func TestStandInUsesItsReserveBeforeItIsExcused(t *testing.T) {
	for _, size := range []int{ais.InlineMax / 2, 3 * ais.InlineMax} {
		runScript(t, 3, 2, func(s *script) {
			s.interruptWrite(3, 2, size, true, func() { s.fillDisk(1) })
			s.wantValue("new", 3)
			s.kill(3)
			s.revive(2)
			s.wantValue("new", 2)
		})
	}
}
