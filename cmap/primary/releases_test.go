package primary

import (
	"context"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport"
)

func TestRunningOlderNodesAreToldFromStoppedOnes(t *testing.T) {
	answers := map[ais.NodeID]error{
		2: nil,
		3: ais.Errorf(ais.Unavailable, "connection refused"),
		4: ais.Errorf(ais.Unavailable, "handshake: %w", transport.ErrOldRelease),
		5: ais.Errorf(ais.NotFound, "no route"), // releases 0.6.0 and 0.7.0
	}
	levels := map[ais.NodeID]uint32{2: feature.Newest, 6: feature.Newest - 1, 7: feature.Newest + 1}
	via := rpc.CallerFunc(func(_ context.Context, to ais.NodeID, _ string, _ []byte) ([]byte, error) {
		if answers[to] != nil {
			return nil, answers[to]
		}
		return (&levelReply{Level: levels[to]}).MarshalMsg(nil)
	})
	state := control.NewMemory(control.NewView())
	commands := []control.Command{control.ClusterInit{Cluster: 7, HashSeed: 8, CreatedUnix: 9}}
	for id := ais.NodeID(1); id <= 7; id++ {
		node := cmap.Node{ID: id, Seat: ais.SeatID(id), Roles: ais.RoleProxy, Epoch: 1, Versions: cmap.Versions{Command: 14}}
		commands = append(commands, control.NodeJoin{Node: node})
	}
	for _, c := range commands {
		if _, _, err := state.Propose(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}

	got := AskReleases(t.Context(), via, 1, state.View().Map())
	if !slices.Equal(got.Older, []ais.NodeID{4, 5, 6}) || !slices.Equal(got.Upgraded, []ais.NodeID{2, 7}) {
		t.Errorf("got %+v, want nodes 4 to 6 older, and nodes 2 and 7 upgraded", got)
	}
	delete(answers, 5)
	levels[5] = feature.Newest
	levels[6] = feature.Newest
	if err := CheckForceNew(t.Context(), via, 1, state.View()); !ais.IsKind(err, ais.Precondition) {
		t.Errorf("force-new beside a node that cannot be asked: got %v, want a refusal", err)
	}
}
