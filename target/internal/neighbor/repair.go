package neighbor

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/replica"
)

// Repair is Pull for items that a disk has but cannot read. It leaves out those that the disk drops meanwhile.
func (c *Client) Repair(ctx context.Context, from ais.NodeID, slot ais.Slot, items []volume.Item, on *diskset.Disk) error {
	_, err := c.pull(ctx, from, slot, items, []*diskset.Disk{on}, repairing)
	return err
}

// RepairExtents is Repair for an item whose records the disk can read itself. They are stored again if need be, because
// extents that the index did not know stay only if a record follows them.
func (c *Client) RepairExtents(ctx context.Context, from ais.NodeID, slot ais.Slot, it volume.Item, records []replica.Record, on *diskset.Disk) error {
	_, err := c.store(ctx, from, slot, []volume.Item{it}, [][]replica.Record{records}, []*diskset.Disk{on}, repairing)
	return err
}

func repairing(it *volume.Item) diskset.IntakeMode {
	return diskset.IntakeMode{Cold: true, Repairs: it}
}
