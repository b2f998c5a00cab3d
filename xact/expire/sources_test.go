package expire

import (
	"context"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

type memoryState struct {
	job.State
	*control.Memory
}

func (s memoryState) View() *control.View      { return s.Memory.View() }
func (s memoryState) Changed() <-chan struct{} { return nil }

func TestADestinationExpiresCopiesOnlyWithoutItsSender(t *testing.T) {
	state := control.NewMemory(control.NewView())
	env := &job.Env{State: memoryState{Memory: state}, Propose: func(ctx context.Context, c control.Command) error {
		_, _, err := state.Propose(ctx, c)
		return err
	}}
	propose := func(c control.Command) {
		t.Helper()
		if err := env.Propose(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	propose(control.ClusterInit{Cluster: 1, HashSeed: 1})
	propose(control.NodeJoin{Node: cmap.Node{ID: 1, Seat: 1, Roles: ais.RoleProxy | ais.RoleTarget, Weight: 100, Epoch: 1, Versions: cmap.Versions{Command: control.Level}}})
	propose(control.ClusterLevel{Level: control.Level})
	propose(control.BucketCreate{Bucket: ais.Bucket{Name: "copies", Policy: "copies=1"}})
	b, _ := state.View().Bucket("copies")
	propose(control.ReceiptPut{Bucket: b.ID, Receipt: control.Receipt{From: 7, Serial: 1, Map: state.View().Map().Version(), GovernsUnix: 1000}})
	for _, now := range []int64{999, 1000} {
		s := sources{env: env, bucket: b, now: time.Unix(now, 0)}
		left, err := s.expire(t.Context(), &ais.ListEntry{DeleteMarker: true})
		if lapsed := state.View().Receipt(b.ID, 7).Lapsed; err != nil || left != (now < 1000) || lapsed == left {
			t.Errorf("at %d: left to the sender %t, lapsed %t, %v", now, left, lapsed, err)
		}
	}
}
