package cli

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

func newOKToStop(s Surroundings, g *globals) *cobra.Command {
	var query api.StopQuery
	var mountpaths []string
	var wait bool
	c := &cobra.Command{
		Use:   "ok-to-stop NODE...",
		Short: "Check whether nodes or disks can be stopped or destroyed",
		Long: `Exit with 0 if all reads and writes go on without the nodes, and otherwise with 1 and the reasons. With
--destroy, exit with 0 if nothing is lost when they never return. The check covers replicas, shards and the
quorum. If another target does not answer, the result is unknown, and the exit status is 1.

The answer is about this moment, and reserves nothing. Name all nodes that will stop in one command.`,
		Example: `  ais cluster ok-to-stop 1a2b --wait && ssh ais1 sudo reboot
  ais cluster ok-to-stop 1a2b --mountpath /srv/ais/disk2 --destroy`,
		Args: cobra.MinimumNArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			if len(mountpaths) > 1 || slices.Contains(mountpaths, "") {
				return usagef("--mountpath takes one directory or ID")
			}
			if len(mountpaths) == 1 {
				query.Mountpath = mountpaths[0]
			}
			check, err := askToStop(c.Context(), s, g, r, args, query, wait)
			if err != nil {
				return err
			}
			return printStopCheck(s, g, query, check)
		}),
		ValidArgsFunction: completeEach(g, completeNode),
	}
	c.Flags().StringArrayVar(&mountpaths, "mountpath", nil, "ask only about the disk at this `path` on each node")
	c.Flags().BoolVar(&query.Destroy, "destroy", false, "ask whether data would be lost, instead of whether it stays available")
	c.Flags().BoolVar(&wait, "wait", false, "wait until the answer is yes, unless even a healthy cluster could not stop them")
	return c
}

func askToStop(ctx context.Context, s Surroundings, g *globals, r *remote, names []string, query api.StopQuery, wait bool) (check *api.StopCheck, err error) {
	cluster, err := r.Cluster(ctx)
	if err != nil {
		return nil, err
	}
	listed := true // else the path may be mistyped, and its absence proves nothing
	isAsked := func(m api.Mountpath) bool { return m.ID == query.Mountpath || m.Path == path.Clean(query.Mountpath) }
	for _, name := range names {
		n, err := findNode(cluster.Nodes, name)
		if err != nil {
			return nil, err
		}
		query.Nodes = append(query.Nodes, n.ID)
		listed = listed && (query.Mountpath == "" || slices.ContainsFunc(n.Mountpaths, isAsked))
	}
	check, err = r.OKToStop(ctx, query)
	if err != nil || check.OK || check.Permanent || !wait {
		return check, err
	}
	var notices waitNotices
	err = poll(ctx, func() (bool, error) {
		check, err = r.OKToStop(ctx, query)
		if listed && ais.IsKind(err, ais.NotFound) { // a decommission or a detach has ended
			check, err = askAboutRest(ctx, r, query)
		}
		if err != nil || check.OK || check.Permanent {
			return true, err
		}
		notices.print(s, g.hosts.annotate(strings.Join(slices.Concat(check.Reasons, describeRepair(g, check.Repair)), "; ")))
		return false, nil
	})
	return check, err
}

// askAboutRest leaves out the nodes and disks that are no longer a part of the cluster.
func askAboutRest(ctx context.Context, r *remote, query api.StopQuery) (*api.StopCheck, error) {
	var rest []string
	for _, id := range query.Nodes {
		one := query
		one.Nodes = []string{id}
		if _, err := r.OKToStop(ctx, one); !ais.IsKind(err, ais.NotFound) {
			rest = append(rest, id)
		}
	}
	if len(rest) > 0 {
		query.Nodes = rest
		return r.OKToStop(ctx, query)
	}
	return &api.StopCheck{OK: true, Verdict: api.VerdictSafe, Reasons: []string{}, Unavailable: []api.BucketLoss{}, Lost: []api.BucketLoss{}}, nil
}

func printStopCheck(s Surroundings, g *globals, query api.StopQuery, check *api.StopCheck) error {
	verb, outcome := "stop", "reads and writes go on"
	if query.Destroy {
		verb, outcome = "destroy", "no data would be lost"
	}
	if g.json {
		if err := printJSON(s.Stdout, check); err != nil {
			return err
		}
	} else {
		if check.OK {
			notice(s.Stdout, "safe to %s: %s", verb, outcome)
		}
		for _, text := range describeRepair(g, check.Repair) {
			notice(s.Stdout, "repair: %s", g.hosts.annotate(text))
		}
	}
	reasons := strings.Join(check.Reasons, "; ")
	switch {
	case check.OK:
		return nil
	case check.Verdict == api.VerdictUnknown:
		return ais.Errorf(ais.Precondition, "unknown whether it is safe to %s: %s", verb, reasons)
	}
	return ais.Errorf(ais.Precondition, "not safe to %s: %s", verb, reasons)
}
