package cli

import (
	"bufio"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
)

func newCluster(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{Use: "cluster", Short: "Maintain, remove and recover nodes", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	c.AddCommand(newOKToStop(s, g), newMaintenance(s, g), newDecommission(s, g), newSetPrimary(s, g), newForget(s, g), newExport(s, g), newKeyVerb(s, g), newForceNew(s, g), newMarkRestored(s, g))
	c.AddCommand(newRollout(s, g), newPreflight(s, g), newFinalize(s, g), newReport(s, g))
	return c
}

// nodeVerb makes a command that does something about one node, and says what it did. Its argument is
// the node.
func nodeVerb(s Surroundings, g *globals, use, short, long string, verb api.NodeVerb, did string) *cobra.Command {
	return &cobra.Command{
		Use:   use + " NODE",
		Short: short,
		Long:  long,
		Args:  cobra.ExactArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			n, err := r.node(c.Context(), args[0])
			if err != nil {
				return err
			}
			changed, err := r.ChangeNode(c.Context(), n.ID, verb)
			if err != nil {
				return err
			}
			return printChangedNode(s, g, did, n.ID, changed)
		}),
		ValidArgsFunction: completeArgs(g, completeNode),
	}
}

// printChangedNode says what was done to a node; did has a place for its id.
func printChangedNode(s Surroundings, g *globals, did, id string, changed *api.Changed) error {
	if g.json {
		return printJSON(s.Stdout, changed)
	}
	notice(s.Stdout, did+" (map version %d)", g.hosts.annotate(id), changed.Map.Version)
	return nil
}

func newMaintenance(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{Use: "maintenance", Short: "Take a node out of service temporarily, or return it", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	c.AddCommand(
		newMaintenanceStart(s, g),
		nodeVerb(s, g, "stop", "Return a node to service, or cancel its decommission", "", api.Activate, "node %s is back in service"))
	return c
}

func newMaintenanceStart(s Surroundings, g *globals) *cobra.Command {
	const did = "node %s is in maintenance"
	var force bool
	c := nodeVerb(s, g, "start", "Put a node into maintenance without moving its data",
		`Put a node into maintenance. It stops serving, and its data is not moved. A warning names each bucket that
survives fewer failures in the meantime. If data would be unreadable while the node is offline, the command
needs --force.`, api.Maintain, did)
	do := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		if !force {
			return do(c, args)
		}
		r, err := g.connect()
		if err != nil {
			return err
		}
		n, err := r.node(c.Context(), args[0])
		if err != nil {
			return err
		}
		changed, err := r.ForceMaintenance(c.Context(), n.ID)
		if err != nil {
			return err
		}
		return printChangedNode(s, g, did, n.ID, changed)
	}
	c.Flags().BoolVar(&force, "force", false, "accept that some data is unreadable while the node is offline")
	return c
}

// decommissioned says that a node is planned out.
const decommissioned = "node %s is being decommissioned"

func newDecommission(s Surroundings, g *globals) *cobra.Command {
	var dry, force bool
	c := nodeVerb(s, g, "decommission", "Drain and remove a node",
		`Move a node's data to the other targets, and then remove the node from the cluster map. Use
'ais wait rebalance' to wait for the move. Until the node is removed, 'ais cluster maintenance stop' cancels
the decommission. If the policy auto needs a narrower code without the node, the node stays in service until
the coded sets are rewritten.

Without --force, the command is refused if a bucket would have more replicas than there are targets (auto and
copies=3 may shrink to two), if a bucket would survive no node failure, or if the data does not fit on the
remaining targets.`, api.Decommission, decommissioned)
	do := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		if !dry && !force {
			return do(c, args)
		}
		r, err := g.connect()
		if err != nil {
			return err
		}
		n, err := r.node(c.Context(), args[0])
		if err != nil {
			return err
		}
		if !dry {
			changed, err := r.ForceDecommission(c.Context(), n.ID)
			if err != nil {
				return err
			}
			return printChangedNode(s, g, decommissioned, n.ID, changed)
		}
		p, err := r.DecommissionPlan(c.Context(), n.ID)
		if err != nil {
			return err
		}
		return printPlan(s, g, p)
	}
	c.Flags().BoolVar(&dry, "dry-run", false, "show what would move and the remaining failure tolerance, and change nothing")
	c.Flags().BoolVar(&force, "force", false, "skip the redundancy and capacity checks; if the node already waits for narrower coded sets, end that wait")
	return c
}

func newSetPrimary(s Surroundings, g *globals) *cobra.Command {
	return nodeVerb(s, g, "set-primary", "Make a node the primary", "", api.MakePrimary, "node %s is the primary")
}

func newForget(s Surroundings, g *globals) *cobra.Command {
	var force bool
	c := &cobra.Command{
		Use:   "forget NODE [MOUNTPATH]",
		Short: "Permanently remove a lost node or disk",
		Long: `Permanently remove a node that is out or decommissioned from the cluster map. If the node may hold the only
copy of some objects, the command shows what is at risk and needs --force. That data then counts as lost; if
the node is started again, it exits with an error.

With MOUNTPATH, forget one lost or disabled disk and keep the node.`,
		Args: cobra.RangeArgs(1, 2),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			n, err := r.node(c.Context(), args[0])
			if err != nil {
				return err
			}
			if len(args) == 2 {
				if args[1] == "" {
					return usagef("MOUNTPATH is empty")
				}
				changed, err := r.ForgetMountpath(c.Context(), n.ID, args[1], force)
				if err != nil {
					return err
				}
				if g.json {
					return printJSON(s.Stdout, changed)
				}
				notice(s.Stdout, "mountpath %s of node %s is forgotten (map version %d)", printable(args[1]), g.hosts.annotate(n.ID), changed.Map.Version)
				return nil
			}
			changed, err := forget(c.Context(), r, n, force)
			if err != nil {
				return err
			}
			return printChangedNode(s, g, "node %s is forgotten", n.ID, changed)
		}),
		ValidArgsFunction: func(c *cobra.Command, args []string, toComplete string) ([]string, cobra.ShellCompDirective) {
			if len(args) == 1 {
				return completeMountpath(c.Context(), g, args[0]), cobra.ShellCompDirectiveNoFileComp
			}
			return completeArgs(g, completeNode)(c, args, toComplete)
		},
	}
	c.Flags().BoolVar(&force, "force", false, "accept the loss of data that only this node or disk holds")
	return c
}

// forget leaves it to the cluster to say what would be lost.
func forget(ctx context.Context, r *remote, n *api.Node, force bool) (*api.Changed, error) {
	if force {
		return r.ForceForget(ctx, n.ID)
	}
	return r.ChangeNode(ctx, n.ID, api.Forget)
}

func newExport(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:   "export FILE|-",
		Short: "Export the control state: map, buckets, keys, configuration and secrets",
		Long: `Export the cluster map, buckets, keys, configuration, job table and cluster secrets, for use with
'ais cluster force-new --snapshot'. The secrets are encrypted, so restoring it needs the cluster secret.`,
		Args: cobra.ExactArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			state, err := r.Export(c.Context())
			if err != nil {
				return err
			}
			if args[0] == "-" {
				_, err = s.Stdout.Write(state)
				return err
			}
			if err := replaceFile(args[0], state, 0o600); err != nil {
				return err
			}
			notice(s.Stdout, "%s of control state saved as %s", g.units.size(int64(len(state))), args[0])
			return nil
		}),
		ValidArgsFunction: completeArgs(g, completeFiles),
	}
}

func newKeyVerb(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:   "new-key",
		Short: "Rotate the root encryption key",
		Long: `Encrypt new SSE-S3 and SSE-KMS objects under a new root encryption key. Existing objects keep their key and
stay readable. To move an object to the new key, copy it onto itself.`,
		Args: cobra.NoArgs,
		RunE: g.connected(func(c *cobra.Command, _ []string, r *remote) error {
			if _, err := r.NewKey(c.Context()); err != nil {
				return err
			}
			notice(s.Stdout, "new objects are encrypted under a new root key")
			return nil
		}),
		ValidArgsFunction: completeNothing,
	}
}

func newForceNew(s Surroundings, g *globals) *cobra.Command {
	var snapshot string
	var after uint16
	var yes bool
	c := &cobra.Command{
		Use:   "force-new [--endpoint URL | --dir DIR [--snapshot FILE]]",
		Short: "Recover from the permanent loss of quorum",
		Long: `Recover after a majority of the voters is permanently lost. One surviving node starts a new cluster
generation as its only voter, and messages from the old generation are refused. Nodes that return later
rejoin in the new generation. Control state changes that only the lost nodes had are lost.

With --endpoint, the survivor is the running node at that address. With --dir, it is a stopped node, and
--snapshot replaces its control state with a saved one: a file from 'ais cluster export', or .ais/control on
a mountpath. That also suspends all writes to remotes, until 'ais config cluster remote.read_only=false'.

With --snapshot, an empty directory with empty mountpaths becomes the only node of the saved cluster. It has
the users, keys, settings and buckets, but no objects. For 'ais server DIR', give --dir DIR/.ais.sys.`,
		Example: "  ais cluster force-new --endpoint http://10.0.0.3:8080\n  ais cluster force-new --dir /var/lib/ais",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			confirm := func(question, want string) error { return askFor(s, yes, question, want) }
			if c.Flags().Changed("dir") || c.Flags().Changed("config") {
				return forceNewOffline(c, s, snapshot, ais.Generation(after), confirm)
			}
			if snapshot != "" {
				return usagef("--snapshot needs --dir: stop the node and give its directory")
			}
			if after != 0 {
				return usagef("--after-generation needs --dir: stop the node and give its directory")
			}
			return forceNewOnline(c.Context(), s, g, confirm)
		},
	}
	nodeFlags(c)
	c.Flags().Uint16Var(&after, "after-generation", 0, "with --dir, begin above this generation, which the error of another node names")
	c.Flags().StringVar(&snapshot, "snapshot", "", "with --dir, start from this saved control state")
	c.Flags().BoolVar(&yes, "yes", false, "do not ask for confirmation")
	return c
}

func newMarkRestored(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:   "mark-restored DIR",
		Short: "Tell a stopped node that it was restored from a backup or snapshot",
		Long: `Run this before the first start of a restored node, so that it cannot delete or overwrite what the original has
stored elsewhere. That start suspends replication, archiving and all other writes to remotes, until
'ais config cluster remote.read_only=false'. A node recognizes most copies of its files by itself, but no snapshot.

DIR is the --dir of 'ais node', or the directory of 'ais server'.`,
		Example:           "  sudo ais cluster mark-restored /var/lib/ais",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: completeArgs(g, completeFiles),
		RunE:              func(c *cobra.Command, args []string) error { return markRestored(c, s, args[0]) },
	}
}

func forceNewOnline(ctx context.Context, s Surroundings, g *globals, confirm func(question, want string) error) error {
	r, err := g.connect()
	if err != nil {
		return err
	}
	cluster, err := r.Cluster(ctx)
	if err != nil {
		return err
	}
	alive := 0
	for _, n := range cluster.Nodes {
		if n.Started != nil {
			alive++
		}
	}
	if err := confirm(fmt.Sprintf("Cluster %s has %d nodes, %d of which answer; its primary: %s.\nThe node at %s will become the only voter.",
		cluster.ID, len(cluster.Nodes), alive, describePrimary(cluster), g.endpoint), cluster.ID); err != nil {
		return err
	}
	changed, err := r.ForceNew(ctx, cluster.ID)
	if err != nil {
		return err
	}
	if changed.Map.Generation <= cluster.Map.Generation {
		notice(s.Stderr, "the node is restarting; this takes a little longer than cluster.lease …")
		if changed.Map, err = awaitGeneration(ctx, r, cluster.Map.Generation); err != nil {
			return err
		}
	}
	if g.json {
		return printJSON(s.Stdout, changed)
	}
	notice(s.Stdout, "generation %d has begun (map version %d)", changed.Map.Generation, changed.Map.Version)
	return nil
}

// A node that starts a new generation does not answer for a while.
const (
	generationMax   = 3 * time.Minute
	generationAgain = 500 * time.Millisecond
)

// awaitGeneration waits until the node that is asked serves in a generation after old.
func awaitGeneration(ctx context.Context, r *remote, old int64) (api.MapSummary, error) {
	ctx, cancel := context.WithTimeout(ctx, generationMax)
	defer cancel()
	again := time.NewTicker(generationAgain)
	defer again.Stop()
	var last error // what the node says, or how it does not answer
	for {
		cluster, err := r.Cluster(ctx)
		switch {
		case err == nil && cluster.Map.Generation > old && cluster.Primary != "":
			return cluster.Map, nil
		case err == nil:
			last = fmt.Errorf("it is in generation %d; its primary: %s", cluster.Map.Generation, describePrimary(cluster))
		case ctx.Err() == nil || last == nil:
			last = err
		}
		if !flow.Wait(ctx, again.C) {
			return api.MapSummary{}, ais.Errorf(ais.Unavailable, "no new generation after %s; the node's log has more: %w", generationMax, last)
		}
	}
}

// askFor has the user type want before something is done that cannot be undone.
func askFor(s Surroundings, yes bool, question, want string) error {
	if yes {
		return nil
	}
	fmt.Fprintf(s.Stderr, "%s\nThis cannot be undone. Type %s to continue: ", question, want)
	line, err := bufio.NewReader(s.Stdin).ReadString('\n')
	if strings.TrimSpace(line) != want {
		if err != nil {
			fmt.Fprintln(s.Stderr)
		}
		return ais.Errorf(ais.Canceled, "not confirmed: nothing was done (--yes skips the confirmation)")
	}
	return nil
}
