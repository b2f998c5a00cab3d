package target

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath"
)

// withOneDiskEach replaces the only node by so many that have one disk, and gives the bucket the default min_copies.
// The last node is the home.
func (s *script) withOneDiskEach(nodes int) {
	s.t.Helper()
	s.b.MinCopies = 0
	s.mounts = []string{"/mnt/a"}
	for range nodes {
		s.addNode()
	}
	s.setState(cmap.Decommission, 1)
	s.settleMap()
}

func (s *script) wantTooFewDisks(put *clientCall, cause string) {
	s.t.Helper()
	<-put.done
	if !ais.IsKind(put.err, ais.Unavailable) || ais.NounOf(put.err) != ais.NounCopies || !strings.Contains(put.err.Error(), cause) {
		s.t.Fatalf("write of %q: got %v, want a refusal that names %q\n%s", put.value, put.err, cause, s.picture())
	}
	wantSafeAdvice(s.t, put.err)
}

// wantSafeAdvice checks the error of a request that a disk's absence has failed. Only the status knows whether the disk will return.
func wantSafeAdvice(t testing.TB, err error) {
	t.Helper()
	text := fmt.Sprint(err)
	if !strings.Contains(text, "ais show cluster") || strings.Contains(text, "forget") || strings.Contains(text, "min_copies") {
		t.Errorf("got %q, want it to point to the status, and to advise giving up nothing", text)
	}
}

func TestOneOfTwoNodesTakesNoWriteUntilTheOtherIsGivenUp(t *testing.T) {
	for name, giveUp := range map[string]func(*script){
		"decommissioned": func(s *script) { s.setState(cmap.Decommission, 2) },
		"forgotten":      func(s *script) { s.forgetNode(2) },
	} {
		for _, copies := range []int{2, 3} {
			t.Run(name, func(t *testing.T) {
				runScript(t, 1, copies, func(s *script) {
					s.withOneDiskEach(2)
					s.kill(2)
					s.wantTooFewDisks(s.startPut(3, "down"), "a node is away")
					s.setState(cmap.Out, 2)
					s.settleMap()
					s.wantTooFewDisks(s.startPut(3, "out"), "a node is away")
					s.wantValue("old", 3)
					giveUp(s)
					s.wantAcknowledged(s.startPut(3, "new"))
				})
			})
		}
	}
}

func TestMinCopiesOfOneAcceptsASingleDisk(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		s.withOneDiskEach(2)
		s.b.MinCopies = 1
		s.kill(2)
		s.wantAcknowledged(s.startPut(3, "new"))
	})
}

func TestSecondDiskOfEitherNodeStandsIn(t *testing.T) {
	for _, left := range []ais.NodeID{1, 2} {
		runScript(t, 1, 3, func(s *script) {
			s.mounts = []string{"/mnt/a", "/mnt/b"}
			s.addNode()
			s.settleMap()
			s.kill(3 - left)
			s.wantAcknowledged(s.startPut(left, "new"))
		})
	}
}

func TestWriteThatLosesItsReplicaOnTheWayIsNotAcknowledged(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		s.withOneDiskEach(2)
		s.nodes[2].crash(disk.LoseAll)
		put := s.startPut(3, "new")
		s.setState(cmap.Down, 2)
		s.wantTooFewDisks(put, "outcome unknown")
	})
}

func TestNodeThatJoinsAsOutStopsNoWrite(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		s.withOneDiskEach(1)
		s.change(func(m *cmap.Map) (*cmap.Map, error) {
			return m.JoinOut(cmap.Node{ID: 9, Roles: ais.RoleTarget, Weight: 1, Epoch: 1, Seat: 9})
		})
		s.step()
		s.wantAcknowledged(s.startPut(2, "joining"))
		s.settleMap()
		s.wantAcknowledged(s.startPut(2, "settled"))
		if got := s.nodes[1].target.SlotHoldings().Newcomers; !slices.Equal(got, []ais.NodeID{9}) {
			t.Errorf("got the newcomers %v, want node 9", got)
		}
	})
}

func TestOneOfTwoDisksTakesNoWriteUntilTheOtherIsRefilledOrForgotten(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		s.b.MinCopies = 0
		node, resilvering := s.restartWithResilverSwitch(1)
		resilvering.Store(false)
		lost := s.loseFirstDisk(1)
		s.settleMap()
		s.wantTooFewDisks(s.startPut(1, "lost"), "a disk is away")
		s.enable(1, lost)
		s.wantTooFewDisks(s.startPut(1, "returned"), "its resilver has not ended")
		resilvering.Store(true)
		s.sleep(2 * townLife)
		s.wantAcknowledged(s.startPut(1, "refilled"))

		lost = s.loseFirstDisk(1)
		if err := node.Disks().Forget(s.ctx, lost); err != nil {
			t.Fatal(err)
		}
		s.wantAcknowledged(s.startPut(1, "alone"))

		resilvering.Store(false)
		if err := s.nodes[1].mem.MkdirAll("/mnt/new"); err != nil {
			t.Fatal(err)
		}
		if _, err := node.Disks().Attach(s.ctx, "/mnt/new", mountpath.Main); err != nil {
			t.Fatal(err)
		}
		s.wantAcknowledged(s.startPut(1, "growing"))
	})
}
