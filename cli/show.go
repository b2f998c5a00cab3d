package cli

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/plural"
)

func newShow(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{Use: "show", Short: "Show the state of the cluster, its configuration, jobs and disks", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	c.AddCommand(newShowCluster(s, g), newShowMap(s, g), newShowConfig(s, g), newShowRebalance(s, g), newShowJob(s, g), newShowStorage(s, g), newShowInspect(s, g),
		newShowPerformance(s, g), newShowLog(s, g))
	c.AddCommand(newShowReplication(s, g), newShowSpace(s, g))
	return c
}

func newShowCluster(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:   "cluster",
		Short: "Show the nodes, failure tolerance and warnings",
		Long: `Show the state of the cluster, its warnings, and tables of nodes, job runners and buckets. The output
fits 100 columns: a wider table continues in a second one. --no-headers prints only the nodes, one line each.
The line "room" says how much more fits; 'ais show space' has the details.

Nodes:
  VOTE     the node's part in electing the primary
  EPOCH    boot epoch: a counter that rises at each start of the node
  VERSION  moves to a line above the table if space is short and all nodes have the same

Job runners:
  RUNNER   a node that runs background jobs, such as erasure coding
  JOBS     jobs that it is running, and how many it can run at once
  LOAD     load average per CPU
  MEMORY   memory that its jobs may use
  SEEN     time of its last heartbeat
  NEAR     number of targets whose data is local to it or that it prefers (jobs.preferred_targets)
  KINDS    kinds of jobs that it runs (--json lists all); measured speeds follow in objects per second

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
	t := table{headers: []string{"NODE", "ROLES", "STATE", "VOTE", "ZONE", "EPOCH", "ADDRESS", "CAPACITY", "USED", "VERSION"}}
	for _, n := range cluster.Nodes {
		capacity, used := fill(g, n.Mountpaths)
		t.add(n.ID, strings.Join(n.Roles, ","), n.State, vote(cluster, &n), orDash(n.Zone), strconv.FormatInt(n.Epoch, 10),
			n.Addresses.Public, capacity, used, orDash(n.Version))
	}
	if g.noHeaders {
		return t.print(s.Stdout, false) // scripts read one table
	}
	printLabelled(s.Stdout, "cluster", cluster.ID+" is "+cluster.State)
	if h := cluster.Health; h != nil && h.Severity != api.SeverityOK {
		printLabelled(s.Stdout, "health", printable(h.Severity+": "+h.Summary))
	}
	printLabelled(s.Stdout, "primary", describePrimary(cluster))
	printLabelled(s.Stdout, "map", describeMap(cluster.Map))
	if cluster.Quorum != nil {
		printLabelled(s.Stdout, "quorum", describeQuorum(cluster.Quorum))
	}
	if cluster.Space != nil {
		printRoom(s, g, cluster.Space)
	}
	if cluster.PlainData {
		printLabelled(s.Stdout, "network", "object data is not encrypted between nodes (cluster.encrypt_data=false)")
	}
	for _, text := range describeRepair(g, cluster.Repair) {
		printLabelled(s.Stdout, "repair", g.hosts.annotate(text))
	}
	for _, pool := range cluster.Pools {
		printLabelled(s.Stdout, "pool", describePool(g, pool, cluster.Nodes))
	}
	if bytes := waitingBytes(cluster); bytes > 0 {
		printLabelled(s.Stdout, "waiting", g.units.size(bytes)+" of emptied files stay for a backup that may be running (vacuum.copy_time)")
	}
	_, width := t.columnWidths()
	if n := cluster.Nodes; width > pageWidth && !slices.ContainsFunc(n, func(other api.Node) bool { return other.Version != n[0].Version }) {
		printLabelled(s.Stdout, "version", printable(orDash(n[0].Version)))
		t.headers = t.headers[:len(t.headers)-1]
		for i := range t.rows {
			t.rows[i] = t.rows[i][:len(t.headers)]
		}
	}
	printNotes(s, g, cluster)
	notice(s.Stdout, "")
	if err := t.printFitted(s.Stdout); err != nil {
		return err
	}
	if err := printRunners(s, g, cluster.Nodes); err != nil {
		return err
	}
	return printTolerances(s, cluster.Buckets)
}

func waitingBytes(cluster *api.Cluster) (bytes int64) {
	for _, n := range cluster.Nodes {
		for _, m := range n.Mountpaths {
			bytes += m.WaitingBytes
		}
	}
	return bytes
}

func printNotes(s Surroundings, g *globals, cluster *api.Cluster) {
	if r := cluster.Rebalance; r != nil && r.State != "completed" {
		printLabelled(s.Stdout, "job", fmt.Sprintf("rebalance %s is %s: %d%%, %d slots lacking", r.ID, r.State, r.Percent, r.Lacking))
	}
	if cluster.Health == nil { // the node is not upgraded yet
		for _, note := range cluster.Notes {
			printLabelled(s.Stdout, "note", g.hosts.annotate(printable(note)))
		}
		return
	}
	for _, note := range cluster.Health.Notes {
		printNote(s.Stdout, g, note)
	}
}

// printNote gives each command a line of its own, which is never wrapped, so that it can be pasted.
func printNote(w io.Writer, g *globals, note api.Note) {
	printLabelled(w, "note", g.hosts.annotate(printable(fmt.Sprintf("%s [%s, %s]", note.Text, note.Severity, note.Code))))
	label := "  next"
	for _, step := range note.Steps {
		if step.Command == "" {
			printLabelled(w, label, g.hosts.annotate(printable(step.Sentence()+".")))
		} else {
			printLabelled(w, label, g.hosts.annotate(printable(step.Sentence()+":")))
			notice(w, "           %s", printable(step.Command))
		}
		label = ""
	}
}

// printRunners says who does jobs, and how.
func printRunners(s Surroundings, g *globals, nodes []api.Node) error {
	t := table{headers: []string{"RUNNER", "JOBS", "LOAD", "MEMORY", "SEEN", "NEAR", "KINDS"}}
	var speeds []string
	for i := range nodes {
		r := nodes[i].Runner
		if r == nil {
			continue
		}
		var measured []string
		for _, kind := range r.Kinds {
			if speed := r.Speeds[kind].ObjectsPerSecond; speed > 0 {
				measured = append(measured, fmt.Sprintf("%s %d/s", kind, speed))
			}
		}
		if len(measured) > 0 {
			speeds = append(speeds, nodes[i].ID+": "+strings.Join(measured, ", "))
		}
		kinds := strings.Join(r.Kinds, ", ")
		if len(r.Kinds) > 2 {
			kinds = plural.Of(len(r.Kinds), "kind")
		}
		t.add(nodes[i].ID, fmt.Sprintf("%d of %d", r.Jobs, r.Tasks), strconv.FormatFloat(r.Load, 'f', 1, 64), g.units.size(r.Memory), shortMoment(&r.Seen),
			plural.Of(len(r.Near), "target"), kinds)
	}
	if len(t.rows) == 0 {
		return nil
	}
	notice(s.Stdout, "")
	g.addHosts(&t, "RUNNER")
	err := t.printFitted(s.Stdout)
	for _, line := range speeds {
		printLabelled(s.Stdout, "speed", g.hosts.annotate(printable(line)))
	}
	return err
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
	if slices.ContainsFunc(mountpaths, api.Mountpath.Unmeasured) {
		return api.StateUnknown, api.StateUnknown
	}
	var total, free float64
	for _, m := range mountpaths {
		share := float64(max(m.Sharing, 1))
		total += float64(m.Total) / share
		free += float64(m.Free)/share + float64(m.WaitingBytes)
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
counts the slots and shards that must move off the disk; slots shown as waiting need a backfill first.
MISSED counts the slots and shards of a disk that is out of service that are not restored yet. POOL is
shown if there are capacity disks. Files that are kept for a backup count as free, because they go when
space is short. A target that does not answer has one row, with the state unknown.`,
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
			sizes := []string{g.units.size(m.Used - m.WaitingBytes), g.units.size(m.Reserved), g.units.size(m.Free + m.WaitingBytes), g.units.size(m.Total)}
			if m.Total == 0 && m.Free == 0 { // the disk has not answered
				sizes = slices.Repeat([]string{api.StateUnknown}, len(sizes))
			}
			t.add(slices.Concat([]string{n.ID, orDash(m.Path), m.State}, sizes, []string{describeLeaving(&m), strconv.FormatInt(m.Missed, 10), describeTrouble(&m)})...)
		}
	}
	addPoolColumn(&t, nodes)
	for _, n := range nodes {
		if len(n.Mountpaths) == 0 && slices.Contains(n.Roles, "target") {
			t.add(unknownDisks(&n, len(t.headers))...)
		}
	}
	g.addHosts(&t, "NODE")
	return t.print(s.Stdout, !g.noHeaders)
}

// unknownDisks is the row of a target that has not reported its disks.
func unknownDisks(n *api.Node, columns int) []string {
	why := "the node is " + n.State
	switch {
	case n.Started != nil:
		why = "the node has not opened its disks yet"
	case n.State == "alive":
		why = "the node does not answer"
	}
	return slices.Concat([]string{n.ID, "-", api.StateUnknown}, slices.Repeat([]string{"-"}, columns-4), []string{why})
}

// describeTrouble is what is wrong with a disk.
func describeTrouble(m *api.Mountpath) string {
	switch {
	case m.Reopening != nil && m.Paused:
		return "paused: " + m.Reopening.String()
	case m.Reopening != nil:
		return m.Reopening.String()
	case m.Paused:
		return "paused: the disk hangs, and is expected back"
	case m.Slow && m.Error == "":
		return "slow"
	}
	return orDash(m.Error)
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
