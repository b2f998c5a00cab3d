package target

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath"
)

// pinToSecondDisk has the key's slot move to its second disk. It returns both disks.
func (s *script) pinToSecondDisk(id ais.NodeID) (from, to ais.MountpathID) {
	s.t.Helper()
	c := s.nodes[id]
	order := orderOf(c.target, s.slot(s.key))
	from, to = order[0].Path.ID, order[1].Path.ID
	if err := c.paths.Pin(s.ctx, c.paths.Arrangement(), mountpath.Pinning{s.slot(s.key): {to}}); err != nil {
		s.t.Fatal(err)
	}
	s.enable(id, to) // the target takes up the new arrangement
	return from, to
}

// wantFirstOn checks that the resilver has ended, and that a disk leads the key's slot.
func (s *script) wantFirstOn(id ais.NodeID, want ais.MountpathID) {
	s.t.Helper()
	s.sleep(2 * fillLater)
	node := s.nodes[id].target
	if got := node.disks.View(s.slot(s.key), 1).LeadDisk(1).Path.ID; got != want || node.Disks().Astray() {
		s.t.Fatalf("mountpath %s leads the slot, want %s%s", got, want, node.disksPicture())
	}
}

func TestPowerFailsAtEveryStepOfAMoveToAPin(t *testing.T) {
	for step, reached := 0, true; reached; step += 2 {
		runScript(t, 1, 1, func(s *script) {
			c := s.nodes[1]
			var mu sync.Mutex
			var left *disk.Mem
			changes := 0
			c.mem.SetHook(func(op disk.Op) error {
				mu.Lock()
				defer mu.Unlock()
				if op.Kind.Changes() {
					if changes++; changes == step+1 {
						left = c.mem.Clone()
					}
				}
				return nil
			})
			s.pinToSecondDisk(1)
			s.sleep(time.Second)
			c.crash(disk.LoseAll)
			if reached = left != nil; !reached {
				if step < 20 {
					t.Errorf("the move took fewer than %d changes of the disks", step)
				}
				return
			}
			c.mem = left.Crash(rand.New(rand.NewPCG(uint64(step), 1)), []disk.CrashMode{disk.LoseAll, disk.KeepAll, disk.Random}[step%3])
			s.revive(1)
			s.wantValue("old", 1)
			s.wantAcknowledged(s.startPut(1, "new"))
			s.settleMap()
			s.wantFirstOn(1, orderOf(c.target, s.slot(s.key))[0].Path.ID)
			s.wantValue("new", 1)
		})
	}
}

func TestDiskWithTheOnlyCopyOfAPinnedSlotReturns(t *testing.T) {
	for _, moved := range []bool{false, true} {
		runScript(t, 1, 1, func(s *script) {
			_, resilvering := s.restartWithResilverSwitch(1)
			s.settleMap()
			resilvering.Store(moved)
			holder, to := s.pinToSecondDisk(1)
			if moved {
				s.wantFirstOn(1, to)
				holder = to
			}
			if lost := s.loseFirstDisk(1); lost != holder {
				t.Fatalf("mountpath %s was the first, want %s", lost, holder)
			}
			resilvering.Store(true)
			s.sleep(fillLater)
			s.wantReadRefused(1)
			s.wantAcknowledged(s.startWrite(1, s.sibling, "meanwhile", ais.Condition{}))
			s.enable(1, holder)
			s.settleMap()
			s.wantFirstOn(1, to)
			s.wantValue("old", 1)
			if got, err := s.readAt(s.ctx, 1, s.b, s.sibling); err != nil || got != "meanwhile" {
				t.Errorf("the key written meanwhile: got %q, %v", got, err)
			}
		})
	}
}

// All identities name the disk that the slot has left. The claims still tell where it is.
func TestIdentitiesFromBeforeAPinLoseNothing(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		c, old := s.nodes[1], map[string][]byte{}
		for _, name := range []string{"/node/target.json", "/mnt/a/.ais/identity", "/mnt/b/.ais/identity"} {
			var err error
			if old[name], err = c.mem.ReadFile(name); err != nil {
				t.Fatal(err)
			}
		}
		from, to := s.pinToSecondDisk(1)
		s.wantFirstOn(1, to)
		s.wantAcknowledged(s.startPut(1, "new"))
		c.crash(disk.LoseAll)
		for name, b := range old {
			if err := c.mem.WriteFileSync(name, b); err != nil {
				t.Fatal(err)
			}
		}
		s.revive(1)
		s.wantValue("new", 1)
		s.settleMap()
		s.wantFirstOn(1, from)
		s.wantValue("new", 1)
	})
}

// The two disks change places. The second had only the bucket with two copies.
func TestPinMovesOneCopyAndKeepsTwo(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		single, name := s.bucket[1], ""
		for i := 0; name == "" || s.nodes[1].target.slotOf(single.ID, name) != s.slot(s.key); i++ {
			name = fmt.Sprint("single", i)
		}
		if _, err := s.nodes[1].target.Put(s.ctx, putRequest(single, name, []byte("one"))); err != nil {
			t.Fatal(err)
		}
		from, to := s.pinToSecondDisk(1)
		s.wantFirstOn(1, to)
		node := s.nodes[1].target
		node.Disks().Fail(from, errors.New("pulled out by the test"))
		s.sleep(fillLater)
		if _, err := node.Stat(s.ctx, single, name, nil); err != nil {
			t.Errorf("the object with one copy has not moved: %v", err)
		}
		s.enable(1, from)
		s.settleMap()
		s.loseFirstDisk(1)
		s.wantValue("old", 1)
	}, 1)
}

// unequalDisks shows each mountpath as a filesystem of its own. One is five times as large as the others.
type unequalDisks struct {
	*disk.Mem
	large *atomic.Pointer[string]
}

func (u unequalDisks) Usage(dir string) (disk.Usage, error) {
	name, ok := strings.CutPrefix(dir, "/mnt/")
	if !ok {
		return u.Mem.Usage(dir)
	}
	size := int64(256 << 20)
	if strings.HasPrefix(dir, *u.large.Load()) {
		size *= 5
	}
	return disk.Usage{Total: size, Free: size, DeviceID: uint64(name[0])}, nil
}

func TestObjectsMoveWhenFilesystemsChangeSize(t *testing.T) {
	tell(t, 0, 1, townKeys(24), func(s *teller) {
		var large atomic.Pointer[string]
		large.Store(new("/mnt/a"))
		s.filesystem = func(m *disk.Mem) disk.FS { return unequalDisks{m, &large} }
		c := s.join()
		s.settled()
		for _, key := range s.keys {
			s.put(key, key)
		}
		for _, dir := range []string{"/mnt/b", "/mnt/a"} {
			large.Store(&dir)
			c.paths.Usage(s.ctx, c.paths.Paths())
			s.await("most objects are on "+dir, 5*time.Minute, func() bool {
				there := 0
				for _, key := range s.keys {
					if c.target.disks.View(s.slot(key), 1).LeadDisk(1).Path.Dir == dir {
						there++
					}
				}
				return there > len(s.keys)/2 && !c.target.Disks().Astray()
			})
			for _, key := range s.keys {
				s.want(key, key)
			}
		}
	})
}
