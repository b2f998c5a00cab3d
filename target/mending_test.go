package target

import (
	"fmt"
	"testing"

	"github.com/ais/ais"
)

// rotUncommitted writes the key at its home, node 4, and damages it on a replica before that learns the commit watermark.
func (s *script) rotUncommitted(size int, on ais.NodeID) {
	s.t.Helper()
	if _, err := s.nodes[4].target.Put(s.ctx, putRequest(s.b, s.key, content("acknowledged", size))); err != nil {
		s.t.Fatal(err)
	}
	s.rotOn(on, orderOf(s.nodes[on].target, s.slot(s.key))[0], "acknowledged")
}

func TestTakeoverRepairsADamagedRecordOfTheNewHome(t *testing.T) {
	for _, size := range []int{100, 300 << 10} {
		t.Run(fmt.Sprint(size), func(t *testing.T) {
			runScript(t, 4, 3, func(s *script) {
				s.rotUncommitted(size, 3)
				s.kill(4)
				s.sleep(townLife)
				if !s.nodes[3].target.AllReady() {
					t.Fatal("node 3 has not taken the slot over")
				}
				s.wantValue("acknowledged", 3)
			})
		})
	}
}

// The new home has missed a write, which nodes 2 and 1 have.
func TestTakeoverFetchesPastADamagedMember(t *testing.T) {
	for _, damaged := range []ais.NodeID{1, 2} {
		t.Run(fmt.Sprint(damaged), func(t *testing.T) {
			runScript(t, 4, 4, func(s *script) {
				s.links.drop(writeMessages, 4, 3)
				s.startPut(4, "in flight")
				s.rotOn(damaged, orderOf(s.nodes[damaged].target, s.slot(s.key))[0], "in flight")
				s.kill(4)
				s.sleep(townLife)
				s.wantValue("in flight", 3)
			})
		})
	}
}
