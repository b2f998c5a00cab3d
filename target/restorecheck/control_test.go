package restorecheck

import (
	"context"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/mountpath/volume"
)

// recallLine is the connection on which one machine asks another about its past.
type recallLine struct{ from, to *machine }

func (l recallLine) Call(ctx context.Context, _ ais.NodeID, _ string, request []byte) ([]byte, error) {
	if l.to.checker == nil || l.to.unreachable {
		return nil, ais.Errorf(ais.Unavailable, "connection refused")
	}
	route := l.to.checker.RecallRoute(func() (*cmap.Map, ais.ControlIndex, []ais.SeatID) {
		return l.to.Map(), l.to.checker.Index(), l.to.r.voters
	})
	return route.Serve(ctx, rpc.Peer{Node: l.from.id}, request)
}

// boot starts replica a with all checks of this package, in the order of a node. Its peers become reachable afterwards.
func (r *rig) boot() {
	n := r.a
	peers := map[string]*machine{"b": r.b, "next": r.next}
	recalled := Recall(r.t.Context(), []string{"b", "next"}, func(host string) rpc.Caller { return recallLine{n, peers[host]} })
	begin := Start{Generation: r.m.Generation(), Epoch: n.epoch + 1, Seat: ais.SeatID(n.id), Logged: ais.ControlIndex(n.Map().Version())}
	if begin.Judge(recalled) != nil {
		n.noticed = true
		return
	}
	n.start()
	r.cutOff(false, r.b, r.next)
	r.locked(func() { n.stale = nil })
	r.pass(patience)
	if Superseded(r.m, n.id, n.epoch) != nil {
		n.noticed = true
	}
	if me, _ := r.m.Node(n.id); me.Epoch < n.epoch {
		reborn := *me
		reborn.Epoch = n.epoch
		r.change(func(m *cmap.Map) (*cmap.Map, error) { return m.Join(reborn) })
	}
}

// undoStarts restores all of replica a to the time before some starts, each with a write that no peer has. The peers'
// ticks then look like those of the new start.
func (r *rig) undoStarts(count int) {
	r.a.crash()
	before := *r.a
	tick := r.snapshotFile(r.a.data, tickBase)
	book := r.snapshotFile(r.a.files, ticksBase)
	for range count {
		r.boot()
		r.store(r.stamp(volume.ItemEntry, "alone"), r.a)
		r.a.crash()
	}
	r.wantNoticed()
	r.a.restore(before.content)
	r.a.epoch = before.epoch
	tick()
	book()
}

func TestARepeatedIncarnationIsNoticed(t *testing.T) {
	runRig(t, func(r *rig) {
		r.undoStarts(1)
		r.boot()
		r.wantNoticed(r.a)
	})
}

func TestAnOldIncarnationIsNoticedWhenPeersReturn(t *testing.T) {
	runRig(t, func(r *rig) {
		r.undoStarts(2)
		r.cutOff(true, r.b, r.next)
		r.boot()
		r.wantNoticed(r.a)
	})
}

func TestTheOnlyVotersOldLogIsNoticed(t *testing.T) {
	runRig(t, func(r *rig) {
		r.voters = []ais.SeatID{ais.SeatID(r.a.id)}
		r.a.crash()
		r.boot()
		r.wantNoticed()
		snapshot := r.m
		r.change((*cmap.Map).Touch)
		r.a.crash()
		r.a.stale = snapshot
		r.boot()
		r.wantNoticed(r.a)
	})
}
