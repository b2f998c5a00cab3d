package rollout

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/ais/ais/api/client"
)

// Cluster is the part of the REST client that MayStop uses.
type Cluster interface {
	Cluster(context.Context) (*client.Cluster, error)
	OKToStop(context.Context, client.StopQuery) (*client.StopCheck, error)
}

// ErrUnasked marks an error after which nothing is known of the cluster.
var ErrUnasked = errors.New("the cluster cannot be asked")

// MayStop returns why the node in a pod must keep running, or nil.
func MayStop(ctx context.Context, c Cluster, pod string) error {
	status, err := c.Cluster(ctx)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrUnasked, err)
	}
	var query client.StopQuery
	for _, n := range status.Nodes {
		if strings.HasPrefix(n.Addresses.Cluster, pod+".") {
			query.Nodes = append(query.Nodes, n.ID)
		}
	}
	if len(query.Nodes) == 0 {
		return nil // it has not joined, or has left
	}
	check, err := c.OKToStop(ctx, query)
	switch {
	case err != nil:
		return err
	case check.OK:
		return nil
	case check.Verdict == client.VerdictUnsafe && check.Repair != nil && check.Repair.Done:
		// If a healthy cluster cannot spare the node, as with one copy or one voter, waiting does not help.
		return healthy(status)
	}
	return errors.New(strings.Join(check.Reasons, "; "))
}

func healthy(status *client.Cluster) error {
	if status.State != "ok" {
		return fmt.Errorf("the cluster is %s: %s", status.State, strings.Join(status.Notes, "; "))
	}
	if status.Map.Settled != status.Map.Version {
		return errors.New("a rebalance has not finished")
	}
	return nil
}
