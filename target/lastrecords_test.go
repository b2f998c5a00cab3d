package target

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"path"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/target/restorecheck"
)

// checkerNetwork lets one node call the checkers of others.
type checkerNetwork struct {
	from     ais.NodeID
	checkers map[ais.NodeID]*restorecheck.Checker
}

func (n checkerNetwork) Call(ctx context.Context, to ais.NodeID, path string, request []byte) ([]byte, error) {
	if c := n.checkers[to]; c != nil {
		for _, r := range c.Routes() {
			if r.Path == path {
				return r.Serve(ctx, rpc.Peer{Node: n.from}, request)
			}
		}
	}
	return nil, ais.Errorf(ais.Unavailable, "connection refused")
}

// checkAgainst compares a target with its live peers, as its node does at a start.
func (s *script) checkAgainst(id ais.NodeID, peers ...ais.NodeID) {
	checkers := map[ais.NodeID]*restorecheck.Checker{}
	ctx, cancel := context.WithCancel(s.ctx)
	defer cancel()
	s.checkAtStart(checkers, append(peers, id)...)
	if err := checkers[id].Run(ctx, cancel); err != nil {
		s.t.Fatal(err)
	}
}

// checkAtStart gives nodes new checkers, which run side by side and must find no restore.
func (s *script) checkAtStart(checkers map[ais.NodeID]*restorecheck.Checker, ids ...ais.NodeID) {
	s.t.Helper()
	for _, id := range ids {
		checkers[id] = restorecheck.NewChecker(restorecheck.Config{FS: disk.NewMem(disk.Options{}), Dir: "/", Network: checkerNetwork{id, checkers}, Log: slog.New(slog.DiscardHandler),
			Index: func() ais.ControlIndex { return 0 }, Reach: func(context.Context, ais.ControlIndex) error { return nil }, Lease: func() error { return nil }})
	}
	errs := flow.Map(len(ids), flow.Unlimited, func(i int) error {
		return checkers[ids[i]].Check(s.ctx, s.nodes[ids[i]].target.RestoreDisks(), false, func(context.Context, []ais.MountpathID) error { return restorecheck.Error{} })
	})
	if err := errors.Join(errs...); err != nil {
		s.t.Fatal(err)
	}
}

// noticesAlone reports whether the checks of a start find a restore on the only target of a cluster.
func (s *script) noticesAlone(t *Target) bool {
	checker := restorecheck.NewChecker(restorecheck.Config{FS: disk.NewMem(disk.Options{}), Dir: "/", Log: slog.New(slog.DiscardHandler)})
	err := checker.Check(s.ctx, t.RestoreDisks(), false, func(context.Context, []ais.MountpathID) error { return restorecheck.Error{} })
	return errors.Is(err, restorecheck.Error{})
}

// Node 1 stands in for node 2. It has no commit watermark that could prove the loss on node 3.
func TestLostLastRecordsComeBackFromAPeerThatIsNotInSync(t *testing.T) {
	for _, value := range []string{"new", absent} {
		for name, between := range map[string]func(*script){
			"at once":                 func(*script) {},
			"after a second restart":  func(s *script) { s.revive(3); s.nodes[3].crash(disk.LoseAll) },
			"after the peer has left": func(s *script) { s.revive(2) },
		} {
			t.Run(name, func(t *testing.T) {
				runScript(t, 3, 2, func(s *script) {
					s.kill(2)
					home := s.nodes[3]
					snapshot := home.mem.Clone()
					s.wantAcknowledged(s.startPut(3, value))
					home.crash(disk.LoseAll)
					home.mem = snapshot.Crash(home.rng, disk.LoseAll)
					between(s)
					home.start()
					s.checkAgainst(3, 1)
					s.step()
					s.sleep(townLife)
					s.wantValue(value, 3)
					if s.state(2) != cmap.Alive {
						s.revive(2)
					}
					s.settleMap()
					s.wantConverged(value, 3, 2)
				})
			})
		}
	}
}

func TestLostLastRecordsComeBackAfterTheClaimWasCopied(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		s.kill(2)
		home := s.nodes[3]
		snapshot := home.mem.Clone()
		s.wantAcknowledged(s.startPut(3, "new"))
		home.crash(disk.LoseAll)
		home.mem = snapshot.Crash(home.rng, disk.LoseAll)
		s.kill(1)
		s.revive(3)
		s.revive(2)
		s.awaitBackfill(2)
		s.nodes[1].start()
		s.checkAgainst(3, 1, 2)
		s.step()
		s.settleMap()
		s.wantConverged("new", 3, 2)
	})
}

// After a power cut, a record that only the late node has may never have been acknowledged, or the other disk may have lost
// it. The nodes hold the same records in both cases, so it cannot be dropped, although the older value has been read.
func TestRecordOfALateNodeIsKeptAfterAPowerCut(t *testing.T) {
	for name, acknowledged := range map[string]bool{"never acknowledged": false, "lost by the other disk": true} {
		t.Run(name, func(t *testing.T) {
			runScript(t, 3, 2, func(s *script) {
				s.fill(false)
				other := s.nodes[2]
				for _, st := range other.target.disks.Stores() {
					s.must(st.Flush()) // with the commit watermark, or the older value would get a new stamp
				}
				before := other.mem.Clone()
				if acknowledged {
					s.wantAcknowledged(s.startPut(3, "new"))
				} else {
					blocked := s.links.drop(writeMessages, 3, 2)
					s.startPut(3, "new")
					s.nodes[3].crash(disk.LoseAll)
					blocked.lift()
				}
				s.kill(3, 2)
				other.mem = before.Crash(other.rng, disk.LoseAll)
				s.revive(2)
				s.wantValue("old", 2)
				s.revive(3)
				s.wantValue("new", 3)
			})
		})
	}
}

// loseLastCopy cuts a node's power, and takes the record of a value and the index that covers it from its disks.
func (s *script) loseLastCopy(id ais.NodeID, value string) {
	s.t.Helper()
	node := s.nodes[id]
	node.crash(disk.KeepAll)
	for _, file := range (&wrecker{teller: s.teller}).volumes(node) {
		all, err := node.mem.ReadFile(file)
		if i := bytes.Index(all, []byte(value)); i >= 0 {
			index := path.Join(file, "../../index")
			err = errors.Join(node.mem.Truncate(file, int64(i-i%disk.Alignment)), node.mem.Rename(index, index+".lost"))
		}
		if err != nil {
			s.t.Fatal(err)
		}
	}
}

// Node 3 becomes the home. Its claim is in another volume than the copy, and survives.
func TestLostLastCopiesOfABackfillComeBack(t *testing.T) {
	for _, copies := range []int{1, 2} {
		runScript(t, 2, copies, func(s *script) {
			s.wantAcknowledged(s.startPut(2, "a precious value"))
			s.advanceWatermark()
			s.addNode()
			s.awaitBackfill(3)
			s.loseLastCopy(3, "a precious value")
			s.nodes[3].start()
			s.checkAgainst(3, 1, 2)
			s.step()
			s.settleMap()
			s.wantValue("a precious value", 3)
		})
	}
}

// The write keeps its version stamp, which is from before node 1 stood in.
func TestLostRecordThatALaterSetAcknowledgedComesBack(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		home := s.nodes[3]
		snapshot := home.mem.Clone()
		lost := s.links.drop(writeMessages, 3, 2)
		put := s.startPut(3, "new")
		s.kill(2)
		lost.lift()
		s.wantAcknowledged(put)
		home.crash(disk.LoseAll)
		home.mem = snapshot.Crash(home.rng, disk.LoseAll)
		home.start()
		s.checkAgainst(3, 1)
		s.step()
		s.sleep(townLife)
		s.wantValue("new", 3) // also without node 2
		s.revive(2)
		s.settleMap()
		s.wantConverged("new", 3, 2)
	})
}

// Node 2 is in sync at the check, so the record is left to a takeover. But it has no part in that any more.
func TestLostLastRecordComesBackFromADisplacedReplica(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		home := s.nodes[3]
		snapshot := home.mem.Clone()
		// Without a step, in which node 2 could get the commit watermark.
		if _, err := home.target.Put(s.ctx, putRequest(s.b, s.key, content("new", 100))); err != nil {
			t.Fatal(err)
		}
		home.crash(disk.LoseAll)
		home.mem = snapshot.Crash(home.rng, disk.LoseAll)
		s.stall(3)
		home.start()
		checkers := map[ais.NodeID]*restorecheck.Checker{}
		s.checkAtStart(checkers, 1, 2, 3)
		s.addNode()
		s.checkAtStart(checkers, 4)
		s.skipToNewestMap(3)
		ctx, cancel := context.WithCancel(s.ctx)
		defer cancel()
		if err := checkers[3].Run(ctx, cancel); err != nil {
			t.Fatal(err)
		}
		s.step() // the rig learns that the nodes are no longer in sync
		s.settleMap()
		s.wantConverged("new", 4, 3)
	})
}
