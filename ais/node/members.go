package node

import (
	"github.com/ais/ais"
	"github.com/ais/ais/proxy/aistore"
	"github.com/ais/ais/proxy/batch"
	"github.com/ais/ais/proxy/member"
	"github.com/ais/ais/proxy/member/tablestore"
	"github.com/ais/ais/target/localstore"
)

// openMembers builds the parts that read the members of shards, alone and in batches.
func (n *node) openMembers(g *group) {
	n.scratch = aistore.NewScratch(n.machine.FS, n.cfg.Dir)
	g.start("unflushed appends", storePhase, n.scratch.Run)
	n.tables = tablestore.New(tablestore.Config{State: n.state, Network: n.network.ByID(), Disks: n.dir.Disks, Keys: n.keys, Index: n.indexInSync})
	n.members = member.NewTables(n.shares().ShardTables())
	n.members.Store = n.tables
	n.members.NewSpill = n.scratch.NewSpill
	n.batches = batch.NewService(n.state, localstore.Unrouted{Store: n.local}, n.network.ByID())
	g.start("shards of batches", leavePhase, n.batches.Run)
	n.metrics.MustRegister(n.batches.Metrics(), n.tables.Metrics())
}

// indexInSync implements tablestore.Config.Index.
func (n *node) indexInSync(under ais.MapVersion, slot ais.Slot, copies int) tablestore.Index {
	t, err := n.holds()
	if err != nil {
		return nil
	}
	stores, inSync := t.Replicas(under, slot, copies)
	if !inSync {
		return nil
	}
	return stores[0]
}
