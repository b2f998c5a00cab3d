package cli

import (
	"context"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/plural"
)

func newStorage(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{Use: "storage", Short: "Manage the disks of the nodes", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	m := &cobra.Command{Use: "mountpath", Short: "Attach, detach, replace, disable and enable the disks of running nodes", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	m.AddCommand(
		mountpathVerb(s, g, api.AttachMountpath, "Add a disk to a node", `Add a disk to a node. PATH is a directory on NODE, preferably on a filesystem of its own. A share of the
node's data moves to the new disk. The command prints the room before and after.

While the cluster has fewer disks than a bucket has copies, a new disk adds a copy and no room. The command is
refused if the stored objects would then no longer fit.`),
		mountpathVerb(s, g, api.DetachMountpath, "Drain and permanently remove a disk", `Move all data to other disks, and then remove the disk permanently. 'ais show storage NODE' lists
the disk until it is empty, and 'ais wait resilver' waits for that. The command is refused if a bucket would
then survive no disk failure.

If the policy auto needs a narrower code without the disk, the disk stays enabled until the coded sets are
rewritten. The command is refused if they would not fit. Until then, enabling the disk cancels its removal.

The data of a failed disk is restored from other replicas automatically. Detach the failed disk to remove it
from the node's list.`),
		mountpathVerb(s, g, api.DisableMountpath, "Drain a disk and take it out of service", `Move all data to other disks, and then take the disk out of service until it is enabled again.`),
		mountpathVerb(s, g, api.EnableMountpath, "Return a disabled or lost disk to service", `Return a disk to service after it was disabled, or was lost and works again. If it is now mounted at another
path, give that path with --at.`),
		mountpathVerb(s, g, api.AcceptMountpathLoss, "Accept the loss from damage to a disk, or from an incomplete backup", `Accept that damage to a disk has destroyed some writes and deletes. This is needed if a crash or an index
rebuild meets the damage, and no other replica has the data. Until then, keys that may be affected return an
error. Afterwards such a key may have an older value, be missing, or be back although it was deleted.

It also ends the warning about a disk that was restored from an incomplete copy.`))
	m.AddCommand(newMountpathReplace(s, g), newMountpathPool(s, g))
	c.AddCommand(m)
	return c
}

// mountpathVerb makes a command that does something about one disk.
func mountpathVerb(s Surroundings, g *globals, verb api.MountpathVerb, short, long string) *cobra.Command {
	var change api.MountpathChange
	c := &cobra.Command{
		Use:   string(verb) + " NODE PATH",
		Short: short,
		Long:  long,
		Args:  cobra.ExactArgs(2),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			n, err := r.node(c.Context(), args[0])
			if err != nil {
				return err
			}
			change.Path = args[1]
			all, err := r.ChangeMountpath(c.Context(), n.ID, verb, change)
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, all)
			}
			notice(s.Stdout, "%s", describeMountpath(n.ID, args[1], all))
			return nil
		}),
		ValidArgsFunction: func(c *cobra.Command, args []string, toComplete string) ([]string, cobra.ShellCompDirective) {
			if len(args) == 1 && verb != api.AttachMountpath {
				return completeMountpath(c.Context(), g, args[0]), cobra.ShellCompDirectiveNoFileComp
			}
			return completeArgs(g, completeNode, completeFiles)(c, args, toComplete)
		},
	}
	switch verb {
	case api.AttachMountpath:
		c.Flags().BoolVar(&change.Force, "force", false, "attach the disk even if that leaves no room for uploads")
		c.Flags().StringVar(&change.Pool, "pool", "", "main (the default), or capacity for a disk that holds only erasure-coded shards")
		_ = c.RegisterFlagCompletionFunc("pool", cobra.FixedCompletions(poolNames(), cobra.ShellCompDirectiveNoFileComp)) // the flag exists
	case api.EnableMountpath:
		c.Flags().StringVar(&change.At, "at", "", "the new directory of the disk")
	case api.DetachMountpath, api.DisableMountpath:
		c.Flags().BoolVar(&change.Force, "force", false, "remove the disk immediately, as if it had failed; its data is restored from other replicas, if there are any")
	}
	if verb == api.AttachMountpath || verb == api.DetachMountpath {
		c.Flags().BoolVar(&change.Weigh, "weigh", false, "update the node's weight immediately instead of after an hour")
	}
	return c
}

// describeMountpath says how a disk stands after something was done about it.
func describeMountpath(node, path string, all []api.Mountpath) string {
	i := slices.IndexFunc(all, func(m api.Mountpath) bool { return m.Named(path) })
	if i < 0 {
		return "mountpath " + path + " of node " + node + " is detached"
	}
	text := "mountpath " + all[i].Path + " of node " + node + " is " + all[i].State
	if all[i].Pool == api.PoolCapacity {
		text += " in the capacity pool"
	}
	if n := all[i].Leaving; n > 0 {
		shards := all[i].LeavingShards
		text += ": " + plural.Of(n-shards, "slot") + " and " + plural.Of(shards, "shard") + " are still to move ('ais wait resilver' waits)"
	}
	if n := all[i].Missed; n > 0 && all[i].State == "enabled" {
		text += ": it returns the data of " + strconv.FormatInt(n, 10) + " slots ('ais wait resilver' and 'ais wait rebalance' wait)"
	} else if n > 0 {
		text += ": " + strconv.FormatInt(n, 10) + " slots have no complete copy on the node's other disks; other nodes may have one"
	}
	return text
}

// completeMountpath offers the disks of a node.
func completeMountpath(ctx context.Context, g *globals, node string) (paths []string) {
	ask(ctx, g, func(ctx context.Context, r *remote) error {
		n, err := r.node(ctx, node)
		if err != nil {
			return err
		}
		for _, m := range n.Mountpaths {
			paths = append(paths, cobra.CompletionWithDesc(m.Path, m.State))
		}
		return nil
	})
	return paths
}

func newAdvanced(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{Use: "advanced", Short: "Start tasks that normally run automatically", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	c.AddCommand(&cobra.Command{
		Use:   "resilver [NODE]",
		Short: "Move misplaced data to its assigned disk",
		Long: `Move misplaced data to its assigned disk, on one node or on all. A resilver starts automatically after every
disk change. Use this command to resume one that was stopped.`,
		Args: cobra.MaximumNArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			id := ""
			if len(args) == 1 {
				n, err := r.node(c.Context(), args[0])
				if err != nil {
					return err
				}
				id = n.ID
			}
			x, err := r.StartResilver(c.Context(), id)
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, x)
			}
			notice(s.Stdout, "Started %s %q, use 'ais show job xaction %s' to monitor the progress", x.Kind, x.ID, x.ID)
			return nil
		}),
		ValidArgsFunction: completeArgs(g, completeNode),
	})
	return c
}
