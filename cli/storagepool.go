package cli

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/plural"
)

func poolNames() []string { return []string{api.PoolMain, api.PoolCapacity} }

func describePool(g *globals, p api.Pool, nodes []api.Node) string {
	late := func(m api.Mountpath) bool { return m.Unmeasured() && cmp.Or(m.Pool, api.PoolMain) == p.Name }
	if slices.ContainsFunc(nodes, func(n api.Node) bool { return slices.ContainsFunc(n.Mountpaths, late) }) {
		return p.Name + ": unknown, because a disk has not answered in time"
	}
	return fmt.Sprintf("%s: %s used, %s free of %s on %s", p.Name, g.units.size(p.Used), g.units.size(p.Free), g.units.size(p.Total),
		plural.Of(int64(p.Mountpaths), "disk"))
}

// addPoolColumn adds the column after STATE to the table of the nodes' disks, if any of them is a capacity disk.
func addPoolColumn(t *table, nodes []api.Node) {
	var pools []string
	for _, n := range nodes {
		for _, m := range n.Mountpaths {
			pools = append(pools, cmp.Or(m.Pool, api.PoolMain))
		}
	}
	if !slices.Contains(pools, api.PoolCapacity) {
		return
	}
	at := slices.Index(t.headers, "STATE") + 1
	t.headers = slices.Insert(t.headers, at, "POOL")
	for i, pool := range pools {
		t.rows[i] = slices.Insert(t.rows[i], at, pool)
	}
}

func newMountpathPool(s Surroundings, g *globals) *cobra.Command {
	var force bool
	c := &cobra.Command{
		Use:   "pool NODE PATH main|capacity",
		Short: "Move a disk to the main or the capacity pool",
		Long: `Move a disk that is in use to another pool. The main pool holds indexes, replicas and new objects. The
capacity pool holds only erasure-coded shards. The data moves in the background, also after a restart, and
'ais wait resilver' waits for that.

A node keeps at least one main disk. The command is also refused if the main pool would be too small for the
node's replicas.`,
		Example: "  ais storage mountpath pool 1a2b /srv/ais/hdd1 capacity",
		Args:    cobra.ExactArgs(3),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			n, err := r.node(c.Context(), args[0])
			if err != nil {
				return err
			}
			all, err := r.ChangeMountpath(c.Context(), n.ID, api.PoolMountpath, api.MountpathChange{Path: args[1], Pool: args[2], Force: force})
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, all)
			}
			notice(s.Stdout, "mountpath %s of node %s is in the %s pool ('ais wait resilver' waits until its data has moved)", args[1], g.hosts.annotate(n.ID), args[2])
			return nil
		}),
		ValidArgsFunction: func(c *cobra.Command, args []string, toComplete string) ([]string, cobra.ShellCompDirective) {
			switch len(args) {
			case 1:
				return completeMountpath(c.Context(), g, args[0]), cobra.ShellCompDirectiveNoFileComp
			case 2:
				return poolNames(), cobra.ShellCompDirectiveNoFileComp
			}
			return completeArgs(g, completeNode)(c, args, toComplete)
		},
	}
	c.Flags().BoolVar(&force, "force", false, "accept a main pool that is too small for the node's replicas")
	return c
}
