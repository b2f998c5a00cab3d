package rollout

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
)

const (
	preflightMax = 4 * time.Minute // below Helm's default timeout, so that Helm gets the reason
	askingMax    = 20 * time.Second
)

// errHoldsData is a refusal that waiting does not change.
var errHoldsData = errors.New("cannot lower replicas")

// Preflight checks a change of a StatefulSet before Helm makes it. It needs no access to Kubernetes.
type Preflight struct {
	Cluster     Cluster
	StatefulSet string
	Replicas    int  // after the change
	Restart     bool // Kubernetes may then replace the last pod, whatever the state of the others
}

// Run returns why the change must not be made, or nil. It waits for a decommission to end, and until the last pod may stop.
func (p Preflight) Run(ctx context.Context) error {
	start := time.Now()
	var refusal error // the last answer, which stands if the cluster falls silent
	for {
		err := p.check(ctx)
		if err == nil || errors.Is(err, errHoldsData) {
			return err
		}
		if !errors.Is(err, ErrUnasked) {
			refusal = err
		}
		waited := time.Since(start)
		if refusal == nil && waited >= askingMax {
			return err
		}
		if waited >= preflightMax {
			return refusal
		}
		err = flow.Sleep(ctx, stepEvery)
		if err != nil {
			return err
		}
	}
}

func (p Preflight) check(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, askingMax)
	defer cancel()
	status, err := p.Cluster.Cluster(ctx)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrUnasked, err)
	}
	if !slices.ContainsFunc(status.Nodes, p.inSet) {
		return fmt.Errorf("%w: none of its nodes runs in the StatefulSet %q", ErrUnasked, p.StatefulSet)
	}
	err = p.checkRemoved(status)
	if err != nil || !p.Restart {
		return err
	}
	last := fmt.Sprintf("%s-%d", p.StatefulSet, p.Replicas-1)
	err = MayStop(ctx, p.Cluster, last)
	if err != nil {
		return fmt.Errorf("%s may not stop: %w. Bring the other pods back first. If they need this change to start, "+
			"make it with updateStrategy=OnDelete and delete them", last, err)
	}
	return nil
}

// checkRemoved fails if the cluster still needs the node of a pod that the change removes.
func (p Preflight) checkRemoved(status *client.Cluster) error {
	var members, leaving []string
	for _, n := range status.Nodes {
		ordinal, ours := p.ordinal(n)
		replaced := n.State == "out" && !n.Vote && status.Map.Settled == status.Map.Version
		if !ours || ordinal < p.Replicas || replaced {
			continue
		}
		name := fmt.Sprintf("%s-%d (node %s)", p.StatefulSet, ordinal, n.ID)
		if n.State == "decommission" || n.State == "out" {
			leaving = append(leaving, name)
		} else {
			members = append(members, name)
		}
	}
	if len(members) > 0 {
		return ais.Errorf(ais.Precondition, "%w to %d, because data is still on %s. Run 'ais cluster decommission NODE' for each, "+
			"then 'ais wait rebalance', and try again", errHoldsData, p.Replicas, strings.Join(members, ", "))
	}
	if len(leaving) > 0 {
		return ais.Errorf(ais.Precondition, "cannot lower replicas to %d yet, because the data of %s is still being moved. "+
			"Run 'ais wait rebalance', and try again", p.Replicas, strings.Join(leaving, ", "))
	}
	return nil
}

func (p Preflight) inSet(n client.Node) bool {
	_, ours := p.ordinal(n)
	return ours
}

// ordinal returns the number of a node's pod. The chart's pods advertise SET-NUMBER.SET-nodes.NAMESPACE.
func (p Preflight) ordinal(n client.Node) (int, bool) {
	pod, _, inDomain := strings.Cut(n.Addresses.Cluster, "."+p.StatefulSet+"-nodes.")
	number, inSet := strings.CutPrefix(pod, p.StatefulSet+"-")
	ordinal, err := strconv.Atoi(number)
	return ordinal, inDomain && inSet && err == nil
}
