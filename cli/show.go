package cli

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	api "github.com/ais/ais/api/client"
)

func newShow(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{Use: "show", Short: "Show the state of the cluster, its configuration, jobs and disks", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	c.AddCommand(newShowCluster(s, g), newShowMap(s, g), newShowConfig(s, g), newShowRebalance(s, g), newShowJob(s, g), newShowStorage(s, g), newShowInspect(s, g),
		newShowPerformance(s, g), newShowLog(s, g))
	c.AddCommand(newShowReplication(s, g))
	return c
}

func newShowCluster(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:   "cluster",
		Short: "Show the nodes, failure tolerance and warnings",
		Long: `Show the state of the cluster, its warnings, and tables of nodes, job runners and buckets.

Nodes:
  VOTE     the node's part in electing the primary
  EPOCH    boot epoch: a counter that rises at each start of the node

Job runners:
  RUNNER   a node that runs background jobs, such as erasure coding
  JOBS     jobs that it is running, and how many it can run at once
  LOAD     load average per CPU
  MEMORY   memory that its jobs may use
  SEEN     time of its last heartbeat
  NEAR     number of targets whose data is local to it or that it prefers (jobs.preferred_targets)
  KINDS    kinds of jobs that it runs, with their speed in objects per second

Buckets:
  NODE TOLERANCE, DISK TOLERANCE  failures that the bucket survives now / by its policy
  ZONE TOLERANCE                  the same for whole zones, if there are several`,
		Args: cobra.NoArgs,
		RunE: g.connected(func(c *cobra.Command, _ []string, r *remote) error {
			cluster, err := r.Cluster(c.Context())
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, cluster)
			}
			return printCluster(s, g, cluster)
		}),
	}
}

func printCluster(s Surroundings, g *globals, cluster *api.Cluster) error {
	if !g.noHeaders {
		notice(s.Stdout, "cluster  %s is %s", cluster.ID, cluster.State)
		notice(s.Stdout, "primary  %s", describePrimary(cluster))
		notice(s.Stdout, "map      %s", describeMap(cluster.Map))
		if r := cluster.Rebalance; r != nil && r.State != "completed" {
			notice(s.Stdout, "job      rebalance %s is %s: %d%%, %d slots lacking", r.ID, r.State, r.Percent, r.Lacking)
		}
		for _, note := range cluster.Notes {
			notice(s.Stdout, "note     %s", printable(note))
		}
		for _, n := range cluster.Nodes {
			if n.Why != "" {
				notice(s.Stdout, "note     node %s is %s: %s", n.ID, n.State, printable(n.Why))
			} else if n.State == "down" { // a new primary does not know the reason
				notice(s.Stdout, "note     node %s is down", n.ID)
			}
		}
		notice(s.Stdout, "")
	}
	t := table{headers: []string{"NODE", "ROLES", "STATE", "VOTE", "ZONE", "EPOCH", "ADDRESS", "CAPACITY", "USED", "VERSION"}}
	for _, n := range cluster.Nodes {
		capacity, used := fill(g, n.Mountpaths)
		t.add(n.ID, strings.Join(n.Roles, ","), n.State, vote(cluster, &n), orDash(n.Zone), strconv.FormatInt(n.Epoch, 10),
			n.Addresses.Public, capacity, used, orDash(n.Version))
	}
	if err := t.print(s.Stdout, !g.noHeaders); err != nil || g.noHeaders {
		return err // scripts read one table
	}
	if err := printRunners(s, g, cluster.Nodes); err != nil {
		return err
	}
	return printTolerances(s, cluster.Buckets)
}

// printRunners says who does jobs, and how.
func printRunners(s Surroundings, g *globals, nodes []api.Node) error {
	t, any := table{headers: []string{"RUNNER", "JOBS", "LOAD", "MEMORY", "SEEN", "NEAR", "KINDS"}}, false
	for i := range nodes {
		r := nodes[i].Runner
		if r == nil {
			continue
		}
		any = true
		kinds := make([]string, len(r.Kinds))
		for k, kind := range r.Kinds {
			if kinds[k] = kind; r.Speeds[kind].ObjectsPerSecond > 0 {
				kinds[k] += fmt.Sprintf(" %d/s", r.Speeds[kind].ObjectsPerSecond)
			}
		}
		t.add(nodes[i].ID, fmt.Sprintf("%d of %d", r.Jobs, r.Tasks), strconv.FormatFloat(r.Load, 'f', 1, 64), g.units.size(r.Memory), shortMoment(&r.Seen),
			count(int64(len(r.Near)), "target"), strings.Join(kinds, ", "))
	}
	if !any {
		return nil
	}
	notice(s.Stdout, "")
	return t.print(s.Stdout, true)
}

func describePrimary(cluster *api.Cluster) string {
	if cluster.Primary == "" {
		return "none answers"
	}
	at := ""
	if n, err := findNode(cluster.Nodes, cluster.Primary); err == nil {
		at = " at " + n.Addresses.Public
	}
	return fmt.Sprintf("%s%s, %s, term %d", cluster.Primary, at, cluster.Term.State, cluster.Term.Number)
}

func describeMap(m api.MapSummary) string {
	text := fmt.Sprintf("version %d, ", m.Version)
	switch m.Settled {
	case 0:
		text += "nothing settled"
	case m.Version:
		text += "settled"
	default:
		text += fmt.Sprintf("settled at %d", m.Settled)
	}
	if m.Cut > m.Settled {
		text += fmt.Sprintf(", history trimmed at %d", m.Cut)
	}
	if m.Generation > 1 {
		text += fmt.Sprintf(", generation %d", m.Generation)
	}
	return text
}

// vote is a node's part in the control state.
func vote(cluster *api.Cluster, n *api.Node) string {
	switch {
	case n.ID == cluster.Primary:
		return "primary"
	case n.Vote:
		return "voter"
	}
	return "learner"
}

// fill is the size of the filesystems under the mountpaths, each counted once, and how full they are.
func fill(g *globals, mountpaths []api.Mountpath) (capacity, used string) {
	var total, free float64
	for _, m := range mountpaths {
		share := float64(max(m.Sharing, 1))
		total += float64(m.Total) / share
		free += float64(m.Free) / share
	}
	if total == 0 {
		return "-", "-"
	}
	return g.units.size(int64(math.Round(total))), strconv.FormatFloat(100*(total-free)/total, 'f', 0, 64) + "%"
}

func newShowStorage(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{
		Use:   "storage [NODE]",
		Short: "Show the state and free space of the disks",
		Long: `Show the state and free space of each mountpath. RESERVED is space that client writes cannot use. LEAVING
counts the slots that must move to another disk; those shown as waiting need a backfill from other nodes first.
MISSED counts the slots of a lost disk that are not yet in sync on another disk of the node.`,
		Args: cobra.MaximumNArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			cluster, err := r.Cluster(c.Context())
			if err != nil {
				return err
			}
			nodes := cluster.Nodes
			if len(args) == 1 {
				n, err := findNode(nodes, args[0])
				if err != nil {
					return err
				}
				if n.Mountpaths, err = r.Mountpaths(c.Context(), n.ID); err != nil {
					return err
				}
				nodes = []api.Node{*n}
			}
			return printStorage(s, g, nodes)
		}),
	}
	c.ValidArgsFunction = completeArgs(g, completeNode)
	return c
}

func printStorage(s Surroundings, g *globals, nodes []api.Node) error {
	if g.json {
		all := map[string][]api.Mountpath{}
		for _, n := range nodes {
			all[n.ID] = n.Mountpaths
		}
		return printJSON(s.Stdout, all)
	}
	t := table{headers: []string{"NODE", "MOUNTPATH", "STATE", "USED", "RESERVED", "FREE", "TOTAL", "LEAVING", "MISSED", "ERROR"}}
	for _, n := range nodes {
		for _, m := range n.Mountpaths {
			t.add(n.ID, m.Path, m.State, g.units.size(m.Used), g.units.size(m.Reserved), g.units.size(m.Free), g.units.size(m.Total),
				describeLeaving(&m), strconv.FormatInt(m.Missed, 10), orDash(m.Error))
		}
	}
	return t.print(s.Stdout, !g.noHeaders)
}

// describeLeaving is how many slots are still to leave a disk, and how many of them cannot yet.
func describeLeaving(m *api.Mountpath) string {
	text := strconv.FormatInt(m.Leaving, 10)
	if m.Waiting > 0 {
		text += fmt.Sprintf(" (%d waiting)", m.Waiting)
	}
	if m.Failed > 0 {
		text += fmt.Sprintf(" (%d failed)", m.Failed)
	}
	return text
}

// moment prints a time for a table, in the user's time zone.
func moment(t time.Time) string { return t.Local().Format("2006-01-02 15:04:05") }
