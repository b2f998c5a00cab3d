package cli

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

func newMountpathReplace(s Surroundings, g *globals) *cobra.Command {
	var force bool
	c := &cobra.Command{
		Use:   "replace NODE PATH",
		Short: "Replace a lost or disabled disk by a new one at the same path",
		Long: `Remove the lost or disabled disk at PATH from the node's list, and attach the new disk that is mounted there
to the same pool. Format and mount the new disk first, and make it writable for the node's user. Until then the
command fails, and keeps the old disk. To replace a disk that still works, disable it and run 'ais wait resilver'
before you unmount it. If the node has just adopted the new disk by itself, the command succeeds and changes nothing.

If the old disk may hold the only copy of some objects, the command shows what is at risk and needs --force.`,
		Example: "  ais storage mountpath replace 1a2b /srv/ais/disk2",
		Args:    cobra.ExactArgs(2),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			n, err := r.node(c.Context(), args[0])
			if err != nil {
				return err
			}
			dir, all, err := replaceMountpath(c.Context(), r, n, args[1], force)
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, all)
			}
			notice(s.Stdout, "%s", describeMountpath(n.ID, dir, all))
			return nil
		}),
		ValidArgsFunction: func(c *cobra.Command, args []string, toComplete string) ([]string, cobra.ShellCompDirective) {
			if len(args) == 1 {
				return completeMountpath(c.Context(), g, args[0]), cobra.ShellCompDirectiveNoFileComp
			}
			return completeArgs(g, completeNode)(c, args, toComplete)
		},
	}
	c.Flags().BoolVar(&force, "force", false, "accept the loss of data that only the old disk holds")
	return c
}

// replaceMountpath takes a mountpath by its directory or id. It returns the directory, and the node's disks afterwards.
func replaceMountpath(ctx context.Context, r *remote, n *api.Node, name string, force bool) (string, []api.Mountpath, error) {
	all, err := r.Mountpaths(ctx, n.ID)
	if err != nil {
		return "", nil, err
	}
	i := slices.IndexFunc(all, func(m api.Mountpath) bool { return m.Named(name) })
	if i < 0 {
		return "", nil, ais.Errorf(ais.NotFound, "node %s has no mountpath %q; 'ais storage mountpath attach' adds a disk at a new path", n.ID, name)
	}
	old := all[i]
	if old.Adopted { // the node has been quicker
		return old.Path, all, nil
	}
	if old.State != "lost" && old.State != "disabled" {
		return "", nil, ais.Errorf(ais.Precondition, "mountpath %s is %s: only a lost or disabled disk can be replaced; "+
			"run 'ais storage mountpath disable' and 'ais wait resilver' first", old.Path, old.State)
	}
	_, err = r.ChangeMountpath(ctx, n.ID, api.CheckMountpathReplacement, api.MountpathChange{Path: old.ID})
	if err != nil && !ais.IsKind(err, ais.NotFound) { // an endpoint that is not upgraded yet has no such check
		return "", nil, fmt.Errorf("the old disk is kept, because no new one can be attached at its place: %w", err)
	}
	if _, err := r.ForgetMountpath(ctx, n.ID, old.ID, force); err != nil {
		return "", nil, err
	}
	change := api.MountpathChange{Path: old.Path}
	arguments := old.Path
	if old.Pool == api.PoolCapacity {
		change.Pool = old.Pool
		arguments += " --pool " + old.Pool
	}
	if all, err = r.ChangeMountpath(ctx, n.ID, api.AttachMountpath, change); err != nil {
		return "", nil, fmt.Errorf("the old disk is removed, but the new one is not attached; correct the cause, and run 'ais storage mountpath attach %s %s': %w",
			n.ID, arguments, err)
	}
	return old.Path, all, nil
}
