package target

import (
	"bytes"
	"errors"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/target/tolerance"
)

type noProgress struct{}

func (noProgress) Expect(int64, int64) {}
func (noProgress) Done(int64, int64)   {}
func (noProgress) Lose(LostObject)     {}

// The volume was inspected just before it went missing.
func TestMissingVolumeIsDueForRepairAndLowersTolerance(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		node := s.nodes[1]
		restart := func(between func()) {
			node.cancel()
			node.life.Wait()
			node.crash(disk.KeepAll)
			between()
			s.revive(1)
			s.settleMap()
		}
		inspect := func() {
			if err := node.target.Inspect(s.ctx, InspectRequest{Since: 1 << 62, All: true, Bandwidth: func() int64 { return 0 }}, noProgress{}); err != nil {
				t.Fatal(err)
			}
		}
		disks := func() int {
			r := node.target.Holdings()
			var all ais.SlotSet
			for slot := range ais.Slots { // the other slots of the script count as equal to its own
				all.Add(ais.Slot(slot))
			}
			r.Replicas[0].Slots = all.AppendTo(nil)
			return new(tolerance.Assessor).Assess(tolerance.Survey{Map: s.Newest(), Reports: []*tolerance.Report{r}})(s.b.ID, ais.Policy{Copies: 2}, 2).Now.Disks
		}
		s.wantAcknowledged(s.startPut(1, "a precious value"))
		restart(func() {})
		inspect()
		restart(func() {
			for _, file := range (&wrecker{teller: s.teller}).volumes(node) {
				if all, _ := node.mem.ReadFile(file); bytes.Contains(all, []byte("a precious value")) && node.mem.Remove(file) == nil {
					return
				}
			}
			t.Fatal("no volume has the value")
		})
		hurt := 0
		for _, x := range node.target.Inspections(0) {
			if hurt += x.Hurt; x.HurtSince != 0 {
				t.Errorf("the damage counts as inspected at %d", x.HurtSince)
			}
		}
		if got := disks(); got != 0 || hurt != 1 {
			t.Errorf("with %d damaged volumes the node tolerates %d disk failures, want 1 and 0", hurt, got)
		}
		if inspect(); disks() != 1 {
			t.Errorf("after the repair the node tolerates %d disk failures, want 1", disks())
		}
	})
}

func TestDiskCountsAsDamagedUntilItsVolumesAreChecked(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		node := s.nodes[1]
		body := make([]byte, 12*ais.ExtentMax) // each extent takes a volume, and a start reads only eight
		if _, err := node.target.Put(s.ctx, putRequest(s.b, s.key, body)); err != nil {
			t.Fatal(err)
		}
		for _, st := range node.target.disks.Stores() {
			if err := errors.Join(st.SealOpen(s.ctx, false), st.Flush()); err != nil {
				t.Fatal(err)
			}
		}
		node.crash(disk.KeepAll)
		s.revive(1)
		if got := node.target.Holdings().Damaged; got != 1 {
			t.Errorf("before the check %d disks count as damaged, want 1", got)
		}
		s.await("no disk counts as damaged", time.Minute, func() bool { return node.target.Holdings().Damaged == 0 })
	})
}

func TestDamageInAnOpenVolumeIsDueForRepair(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		node := s.nodes[1].target
		due := func() (volumes int) {
			for _, x := range node.Inspections(0) {
				if x.HurtSince == 0 {
					volumes += x.Hurt
				}
			}
			return volumes
		}
		s.wantAcknowledged(s.startPut(1, "a precious value"))
		s.rotOn(1, orderOf(node, s.slot(s.key))[0], "a precious value")
		if s.wantValue("a precious value", 1); due() != 1 {
			t.Fatalf("after a read met damage, %d volumes are due for repair, want 1", due())
		}
		if err := node.Inspect(s.ctx, InspectRequest{Bandwidth: func() int64 { return 0 }}, noProgress{}); err != nil || due() != 0 {
			t.Errorf("after the inspection %d volumes are due for repair (%v), want none", due(), err)
		}
	})
}

// Holdings reports which slots this target holds, and which coded sets and damaged objects each bucket has here.
func (t *Target) Holdings() *tolerance.Report {
	r := t.SlotHoldings()
	t.AddReferences(r, tolerance.Question{})
	return r
}
