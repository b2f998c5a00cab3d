package cli

import (
	"context"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

func newStorage(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{Use: "storage", Short: "Operate the disks of the nodes", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	m := &cobra.Command{Use: "mountpath", Short: "Attach, detach, disable and enable disks while their nodes serve", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	m.AddCommand(
		mountpathVerb(s, g, api.AttachMountpath, "Take a new disk into use", `Take a new disk into use: PATH is a directory on NODE, best a filesystem of its own. Its share of the
node's objects moves there.`),
		mountpathVerb(s, g, api.DetachMountpath, "Empty a disk, and take it off the node for good", `Empty a disk, and take it off the node for good. Everything moves to the other disks of the node first;
'ais show storage NODE' lists the disk until that is done, and 'ais wait resilver' waits. What a dead disk
held is filled from other copies by itself: detach it too, so that the node forgets it. The command is refused
if a bucket would then survive no disk failure.`),
		mountpathVerb(s, g, api.DisableMountpath, "Empty a disk, and take it out of service", `Empty a disk, and take it out of service until it is enabled. Everything moves to the other disks of the
node first.`),
		mountpathVerb(s, g, api.EnableMountpath, "Take a disabled or lost disk into service again", `Take a disk into service again that was disabled, or was lost and works again. If it is mounted elsewhere
now, say where by --at.`))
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
		RunE: func(c *cobra.Command, args []string) error {
			r, err := g.connect()
			if err != nil {
				return err
			}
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
		},
		ValidArgsFunction: func(c *cobra.Command, args []string, toComplete string) ([]string, cobra.ShellCompDirective) {
			if len(args) == 1 && verb != api.AttachMountpath {
				return completeMountpath(c.Context(), g, args[0]), cobra.ShellCompDirectiveNoFileComp
			}
			return completeArgs(g, completeNode, completeFiles)(c, args, toComplete)
		},
	}
	switch verb {
	case api.EnableMountpath:
		c.Flags().StringVar(&change.At, "at", "", "the directory where the disk is now")
	case api.DetachMountpath, api.DisableMountpath:
		c.Flags().BoolVar(&change.Force, "force", false, "at once, as if the disk had died: what it holds is filled from other copies, if there are any")
	}
	if verb == api.AttachMountpath || verb == api.DetachMountpath {
		c.Flags().BoolVar(&change.Weigh, "weigh", false, "have the node's share of the cluster follow at once, not after an hour")
	}
	return c
}

// describeMountpath says how a disk stands after something was done about it.
func describeMountpath(node, path string, all []api.Mountpath) string {
	i := slices.IndexFunc(all, func(m api.Mountpath) bool { return m.Path == filepath.Clean(path) || m.ID == path })
	if i < 0 {
		return "mountpath " + path + " of node " + node + " is detached"
	}
	text := "mountpath " + all[i].Path + " of node " + node + " is " + all[i].State
	if n := all[i].Leaving; n > 0 {
		text += ": " + strconv.FormatInt(n, 10) + " slots are still to move ('ais wait resilver' waits)"
	}
	if n := all[i].Missed; n > 0 {
		text += ": of " + strconv.FormatInt(n, 10) + " slots it held what no other disk of the node has; other nodes may"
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

// forgetMountpath takes a lost disk off the list of a node. What may be lost with it is shown first.
func forgetMountpath(ctx context.Context, s Surroundings, r *remote, n *api.Node, path string, force bool) (*api.Changed, error) {
	all, err := r.Mountpaths(ctx, n.ID)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(all, func(m api.Mountpath) bool { return m.Path == filepath.Clean(path) || m.ID == path })
	if i < 0 {
		return nil, ais.Errorf(ais.NotFound, "node %s has no mountpath %q; 'ais show storage %s' lists them", n.ID, path, n.ID)
	}
	if m := &all[i]; m.Missed > 0 {
		notice(s.Stderr, "of %d slots mountpath %s held what no other disk of the node has whole yet", m.Missed, m.Path)
		if !force {
			noticeUnreadable(ctx, s, r)
			return nil, ais.Errorf(ais.Precondition, "mountpath %s may hold objects that nobody else has: nothing was done (--force gives them up)", m.Path)
		}
	}
	return r.ForgetMountpath(ctx, n.ID, all[i].ID, force)
}

func newAdvanced(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{Use: "advanced", Short: "What is seldom needed, since it happens by itself", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	c.AddCommand(&cobra.Command{
		Use:   "resilver [NODE]",
		Short: "Have nodes move what does not lie on the disk on which it is to lie",
		Long: `Have one node, or all, move what does not lie on the disk on which it is to lie. That begins by itself after
every change of the disks; this goes on where a resilver that was stopped has ended.`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			r, err := g.connect()
			if err != nil {
				return err
			}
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
		},
		ValidArgsFunction: completeArgs(g, completeNode),
	})
	return c
}
