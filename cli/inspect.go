package cli

import (
	"strconv"

	"github.com/spf13/cobra"

	api "github.com/ais/ais/api/client"
)

func newShowInspect(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{
		Use:   "inspect [NODE]",
		Short: "Show the progress of background verification, and damaged objects",
		Long: `Show the progress of the background verification (scrub) of each disk. CHECKED counts the volumes verified
within inspect.period. OLDEST is when the least recently verified volume was last checked. FOUND counts damaged
records, which are repaired from other replicas.

Objects with no intact copy are listed below the table. Reads of them fail until they are overwritten or deleted.`,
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
				nodes = []api.Node{*n}
			}
			return printInspections(s, g, nodes)
		}),
	}
	c.ValidArgsFunction = completeArgs(g, completeNode)
	return c
}

func printInspections(s Surroundings, g *globals, nodes []api.Node) error {
	if g.json {
		all := map[string]map[string]*api.Inspection{}
		for _, n := range nodes {
			for _, m := range n.Mountpaths {
				if all[n.ID] == nil {
					all[n.ID] = map[string]*api.Inspection{}
				}
				all[n.ID][m.Path] = m.Inspection
			}
		}
		return printJSON(s.Stdout, all)
	}
	t := table{headers: []string{"NODE", "MOUNTPATH", "VOLUMES", "CHECKED", "BYTES", "OLDEST", "FOUND", "REPAIRED", "UNREPAIRABLE"}}
	lost := table{headers: []string{"BUCKET", "NAME", "VERSION", "NODE", "MOUNTPATH"}}
	any := false
	for _, n := range nodes {
		for _, m := range n.Mountpaths {
			i := m.Inspection
			if i == nil {
				t.add(n.ID, orDash(m.Path), "-", "-", "-", "-", "-", "-", "-")
				continue
			}
			oldest := "-"
			if !i.Oldest.IsZero() {
				oldest = moment(i.Oldest)
			}
			t.add(n.ID, orDash(m.Path), strconv.FormatInt(i.Volumes, 10), strconv.FormatInt(i.Checked, 10), g.units.size(i.Bytes), oldest,
				strconv.FormatInt(i.Found, 10), strconv.FormatInt(i.Repaired, 10), strconv.FormatInt(i.Unrepairable, 10))
			for _, o := range i.Objects {
				any = true
				lost.add(printable(o.Bucket), printable(o.Name), orDash(o.Version), n.ID, m.Path)
			}
		}
	}
	g.addHosts(&t, "NODE")
	g.addHosts(&lost, "NODE")
	if err := t.print(s.Stdout, !g.noHeaders); err != nil || !any || g.noHeaders {
		return err // scripts read one table
	}
	notice(s.Stdout, "\nObjects with no intact copy:")
	return lost.print(s.Stdout, true)
}
