package upgrade

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
)

const (
	previous = feature.Automatic
	week     = 7 * 24 * time.Hour
)

// cluster is a control state with the primary's part in an upgrade.
type cluster struct {
	*control.Memory
	t *testing.T

	now         time.Time
	doubt       time.Duration // how far the clocks disagree
	unconfirmed error
}

func (c *cluster) Confirmed() error    { return c.unconfirmed }
func (c *cluster) Earliest() time.Time { return c.now }
func (c *cluster) Latest() time.Time   { return c.now.Add(c.doubt) }

// found returns a cluster of three nodes that support a level.
func found(t *testing.T, level, capacity uint32) *cluster {
	c := &cluster{Memory: control.NewMemory(control.NewView()), t: t, now: time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)}
	c.apply(control.ClusterInit{Cluster: 7, HashSeed: 8, CreatedUnix: 9})
	for id := ais.NodeID(1); id <= 3; id++ {
		c.apply(control.NodeJoin{Node: cmap.Node{ID: id, Seat: ais.SeatID(id), Roles: ais.RoleTarget, Weight: 1, Capacity: capacity, Epoch: 1,
			Versions: cmap.Versions{Command: level}}})
	}
	if level < feature.Automatic { // as the primary of that release did
		c.apply(control.ClusterLevel{Level: level})
	}
	c.decide()
	return c
}

func (c *cluster) apply(command control.Command) {
	c.t.Helper()
	if _, _, err := c.Propose(c.t.Context(), command); err != nil {
		c.t.Fatalf("%s: %v", command.Kind(), err)
	}
}

func (c *cluster) decide() {
	for due := Due(c.View()); due != nil; due = Due(c.View()) {
		c.apply(due)
	}
}

// record restarts nodes under a primary of the previous release.
func (c *cluster) record(level uint32, ids ...ais.NodeID) {
	for _, id := range ids {
		n, _ := c.View().Map().Node(id)
		c.apply(control.NodeStart{Starts: []cmap.Start{{ID: id, Seat: n.Seat, Epoch: n.Epoch + 1, Versions: cmap.Versions{Command: level}}}})
	}
}

// upgrade restarts nodes with this release, under a primary of this release.
func (c *cluster) upgrade(ids ...ais.NodeID) {
	c.decide()
	c.record(control.Level, ids...)
	c.pass(0)
}

func (c *cluster) pass(d time.Duration) {
	c.t.Helper()
	c.now = c.now.Add(d)
	c.decide()
	if err := (Finalizer{State: c, Time: c, Log: slog.New(slog.DiscardHandler)}).step(c.t.Context()); err != nil {
		c.t.Fatal(err)
	}
	c.decide()
}

func (c *cluster) want(phase Phase, level uint32) {
	c.t.Helper()
	if s := StatusOf(c.View()); s.Phase != phase || c.View().Level() != level {
		c.t.Fatalf("got %+v at level %d, want phase %d at level %d", s, c.View().Level(), phase, level)
	}
}

func TestANewClusterHasEverythingAtOnce(t *testing.T) {
	for _, capacity := range []uint32{0, 900} {
		c := found(t, control.Level, capacity)
		c.want(Finalized, control.Level)
		if raised, err := Finalize(t.Context(), c); raised || err != nil {
			t.Errorf("got %v, %v, want nothing to do", raised, err)
		}
	}
}

func TestTheLevelIsHeldAfterAnUpgradeFromEveryRelease(t *testing.T) {
	for _, release := range []uint32{2, 5, 11, 13, 14, 15} {
		c := found(t, release, 0)
		c.upgrade(1, 2)
		c.want(InProgress, release)
		_, err := Finalize(t.Context(), c)
		if !ais.IsKind(err, ais.Precondition) || !strings.Contains(err.Error(), ais.NodeID(3).String()) {
			t.Errorf("got %v, want a refusal that names node 3", err)
		}

		c.upgrade(3)
		c.want(Reversible, max(release, previous))
		if raised, err := Finalize(t.Context(), c); !raised || err != nil {
			t.Errorf("got %v, %v, want the level raised", raised, err)
		}
		c.want(Finalized, control.Level)
	}
}

// The upgrade to the previous release may still be reversible when the next one begins. Its nodes then support the level
// Automatic, which must not rise for that reason.
func TestAnUpgradeThatWasNeverFinalizedEndsWithTheLastNodeOfTheNext(t *testing.T) {
	c := found(t, previous-1, 0)
	c.record(previous, 1, 2, 3)
	c.apply(control.SetUpgradeDate(c.now))
	c.upgrade(1, 2)
	c.pass(2 * week)
	c.want(InProgress, previous-1)
	if got := Obstacle(c.View(), nil, true); !strings.Contains(got, "waits for these nodes: "+ais.NodeID(3).String()) {
		t.Errorf("got %q, want it to name node 3", got)
	}
	if _, err := Finalize(t.Context(), c); !ais.IsKind(err, ais.Precondition) || !strings.Contains(err.Error(), "send the command to a node that runs it") {
		t.Errorf("got %v, want a refusal that says where to finalize", err)
	}

	c.upgrade(3)
	c.pass(week - time.Second)
	c.want(Reversible, previous)
	if got := StatusOf(c.View()).Previous; got != feature.PreviousRelease {
		t.Errorf("nodes can go back to %q, want %q", got, feature.PreviousRelease)
	}
	c.pass(time.Second)
	c.want(Finalized, control.Level)
}

func TestAnUpgradeIsFinalizedAWeekAfterItsLastNode(t *testing.T) {
	c := found(t, previous, 0)
	c.upgrade(1, 2)
	c.pass(2 * week)
	c.upgrade(3)
	if got, want := StatusOf(c.View()).FinalizeAt, c.now.Add(week); !got.Equal(want) {
		t.Errorf("scheduled for %v, want %v", got, want)
	}
	c.pass(week - time.Second)
	c.upgrade(1) // a restart does not delay it
	c.want(Reversible, previous)
	c.pass(time.Second)
	c.want(Finalized, control.Level)
}

func TestASecondAttemptGetsAFullPeriod(t *testing.T) {
	c := found(t, previous, 0)
	c.upgrade(1, 2, 3)
	c.record(previous, 1, 2, 3)
	c.now = c.now.Add(2 * week)
	c.upgrade(1, 2, 3)
	c.pass(week - time.Second)
	c.want(Reversible, previous)
}

func TestTheSettingChangesThePeriod(t *testing.T) {
	c := found(t, previous, 0)
	c.upgrade(1, 2, 3)
	c.apply(control.ConfigSet{Values: map[string]string{string(control.UpgradeFinalizeAfter): "0"}})
	c.pass(100 * week)
	c.want(Reversible, previous)
	c.apply(control.ConfigSet{Values: map[string]string{string(control.UpgradeFinalizeAfter): "1h"}})
	c.pass(0)
	c.want(Finalized, control.Level)
}

func TestAWrongClockDoesNotShortenThePeriod(t *testing.T) {
	c := found(t, previous, 0)
	c.unconfirmed = errors.New("no other node has answered")
	c.upgrade(1, 2, 3)
	c.pass(2 * week)
	c.unconfirmed = nil
	c.doubt = week
	c.pass(0)
	c.pass(2*week - time.Second)
	c.want(Reversible, previous)
}

func TestANodeThatIsOutHoldsUpNothing(t *testing.T) {
	c := found(t, previous, 0)
	c.apply(control.NodeState{Changes: []cmap.StateChange{{ID: 3, State: cmap.Out}}})
	c.upgrade(1, 2)
	c.want(Reversible, previous)
}

func TestTheNextUpgradeGoesBackToThisRelease(t *testing.T) {
	c := found(t, previous, 0)
	wantPrevious := func(want string) {
		t.Helper()
		if got := StatusOf(c.View()).Previous; got != want {
			t.Errorf("at level %d nodes can go back to %q, want %q", c.View().Level(), got, want)
		}
	}
	c.upgrade(1, 2, 3)
	wantPrevious(feature.PreviousRelease)
	c.apply(control.ClusterLevel{Level: control.Level})
	wantPrevious("")
	c.record(control.Level+1, 1)
	wantPrevious(feature.Release)
}
