package target

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/neighbor"
)

// mending copies the uncommitted items of a slot, for one copy count, to all of its replicas.
type mending struct {
	t      *Target
	slot   ais.Slot
	tn     *tenure
	mounts []*mount
	from   map[itemKey]ais.NodeID // a member that has listed the item; none if it is here
}

// replicate fetches those of the items that are not here, and then sends all of them to the other replicas.
func (m *mending) replicate(ctx context.Context, items []replica.Item) error {
	remote := map[ais.NodeID][]replica.Item{}
	for i := range items {
		if id, ok := m.from[neighbor.KeyOf(&items[i])]; ok {
			remote[id] = append(remote[id], items[i])
		}
	}
	for id, listed := range remote {
		if _, err := m.t.neighbors.Pull(ctx, id, m.slot, listed, m.mounts, false); err != nil {
			return err
		}
	}
	for i := range items {
		if err := m.t.spread(ctx, m.slot, m.tn, m.mounts, &items[i]); err != nil {
			return err
		}
	}
	return nil
}
