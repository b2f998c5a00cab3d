package target

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/neighbor"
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

// takeoverWarnings receives the slot and holder of each warning about a takeover.
type takeoverWarnings chan string

func (takeoverWarnings) Enabled(_ context.Context, l slog.Level) bool { return l >= slog.LevelWarn }
func (w takeoverWarnings) WithAttrs([]slog.Attr) slog.Handler         { return w }
func (w takeoverWarnings) WithGroup(string) slog.Handler              { return w }
func (w takeoverWarnings) Handle(_ context.Context, r slog.Record) error {
	if !strings.HasPrefix(r.Message, "cannot take over") {
		return nil
	}
	values := map[string]slog.Value{}
	for a := range r.Attrs {
		values[a.Key] = a.Value
	}
	select {
	case w <- fmt.Sprint(values["slot"], values["holder"]):
	default:
	}
	return nil
}

func TestTakeoverWarnsOnceOfDamageAndNotOfAnOutage(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		warnings := make(takeoverWarnings, 8)
		s.logger = slog.New(warnings) // node 2 gets it when it restarts
		c := s.completeOnHomeOnly()
		s.sleep(orderTries * takeoverAgain)
		if len(warnings) > 0 {
			t.Fatalf("a warning for a broken link: %s", <-warnings)
		}
		c.damageCommit()
		s.sleep(orderTries * takeoverAgain)
		var got []string
		for len(warnings) > 0 {
			got = append(got, <-warnings)
		}
		if want := []string{fmt.Sprint(s.slot(s.key), ais.NodeID(2))}; !slices.Equal(got, want) {
			t.Errorf("got warnings %q, want %q", got, want)
		}
	})
}

func TestMaintenanceOfTheHolderDiscardsNoAcknowledgedWrite(t *testing.T) {
	runScript(t, 4, 2, func(s *script) {
		s.rotUncommitted(100, 3)
		s.kill(4)
		s.sleep(townLife)
		s.wantReadRefused(3)
		s.setState(cmap.Maintenance, 3)
		s.sleep(townLife)
		if got, err := s.readAt(s.ctx, 2, s.b, s.key); !ais.IsKind(err, ais.Corrupt) { // node 3 is still a witness
			t.Fatalf("got %q, %v, want the damage", got, err)
		}
		s.revive(4)
		s.wantValue("acknowledged", 4)
	})
}

func TestTakeoverRepairsADamagedRecordFromASlowReplica(t *testing.T) {
	runScript(t, 4, 3, func(s *script) {
		s.fill(false)
		s.rotUncommitted(100, 3)
		s.links.fetchDelay.Store(int64(neighbor.StateTimeout + time.Second))
		s.kill(4)
		s.await("node 3 has taken the slot over", 2*time.Minute, s.nodes[3].target.AllReady)
	})
}

func TestRepairByAReadSurvivesACrash(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.rotLastWrite(2, 2, 100)
		s.wantValue("only on one", 2)
		s.await("the repair that follows the read has ended", time.Second, func() bool {
			slot := s.slot(s.key)
			lost, err := orderOf(s.nodes[2].target, slot)[0].Store().LostItems(slot)
			return err == nil && len(lost) == 0
		})
		s.nodes[2].crash(disk.LoseAll)
		s.revive(2)

		store := orderOf(s.nodes[2].target, s.slot(s.key))[0].Store()
		items, err := store.NameItems(s.b.ID, s.key)
		if err != nil || len(items) != 1 {
			t.Fatalf("got %d items and %v, want one", len(items), err)
		}
		if _, err := store.Verify(s.ctx, items[0]); err != nil {
			t.Errorf("the damaged record is in use again: %v", err)
		}
	})
}

// Unless the index is flushed, a replay finds a gap of unknown records in place of the write.
func TestDamageThatAReadHasRepairedIsNoLossAfterACrash(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		if _, err := s.nodes[2].target.Put(s.ctx, putRequest(s.b, s.key, content("damaged", 100))); err != nil {
			t.Fatal(err)
		}
		on := orderOf(s.nodes[2].target, s.slot(s.key))[0]
		config := volume.DefaultConfig()
		config.VacuumAsked = true // vacuum would flush the index
		if err := on.Store().SetConfig(config); err != nil {
			t.Fatal(err)
		}
		if _, err := on.Store().CreateUpload(s.ctx, s.b.ID, s.key, ais.Attributes{}); err != nil { // proves that the write was synced
			t.Fatal(err)
		}
		s.rotOn(2, on, "damaged")
		s.wantValue("damaged", 2)
		s.sleep(2 * time.Second)
		s.nodes[2].crash(disk.LoseAll)
		s.revive(2)

		if loss := orderOf(s.nodes[2].target, s.slot(s.key))[0].Store().LossesAfter(0, &ais.SlotSet{}); loss != 0 {
			t.Errorf("got a loss at %v, want none", loss)
		}
	})
}
