package node

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/control"
	"github.com/ais/ais/transport"
)

// routeIndex is the call by which the primary says how far the control state is: an ais.ControlIndex as JSON, StaleMap from
// a node that is not primary.
const routeIndex = "/control/index"

// routeReach is the call that a node answers once it has applied the control state up to an ais.ControlIndex, as JSON.
const routeReach = "/control/reach"

const (
	// catchUpMax bounds the requests that wait for this node to catch up; one more is Unavailable.
	catchUpMax = 64
	// catchUpPatience is how long they wait; longer: Unavailable.
	catchUpPatience = 2 * time.Second
)

// buckets are those of the control state, under a name that is none of their methods.
type buckets = control.Buckets

// knownBuckets finds buckets, those too that a client has just made by another node: before it says that there is
// none, this node catches up with the primary.
type knownBuckets struct {
	*buckets
	node  *node
	slots chan struct{}
}

// Bucket implements s3.Buckets and api.Buckets.
func (k knownBuckets) Bucket(name string) (*ais.Bucket, error) {
	b, err := k.buckets.Bucket(name)
	if !ais.IsKind(err, ais.NotFound) || k.node.replica.Status().Primary == k.node.record.Node {
		return b, err
	}
	select {
	case k.slots <- struct{}{}:
		defer func() { <-k.slots }()
	default:
		return nil, ais.NounErrorf(ais.Unavailable, ais.NounBucket, "bucket %q is not known here, and too many ask for such: try again", name)
	}
	if err := k.node.catchUp(k.node.group.ctx); err != nil {
		return nil, ais.NounErrorf(ais.Unavailable, ais.NounBucket, "bucket %q is not known here, and whether it exists cannot be found out: %w", name, err)
	}
	return k.buckets.Bucket(name)
}

// UpdateBucket implements s3.Buckets and api.Buckets. When it returns, all nodes that can be reached go by the change; any
// other goes on without it no longer than its lease.
func (k knownBuckets) UpdateBucket(ctx context.Context, bucket ais.Bucket) (*ais.Bucket, error) {
	b, err := k.buckets.UpdateBucket(ctx, bucket)
	if err == nil {
		k.node.spread(ctx, b.Revision)
		k.node.awaitConvertJob(ctx, b)
	}
	return b, err
}

// spread waits until the other nodes have applied the control state up to an index, or do not answer.
func (n *node) spread(ctx context.Context, index ais.ControlIndex) {
	ctx, cancel := context.WithTimeout(ctx, catchUpPatience)
	defer cancel()
	request, err := json.Marshal(index)
	if err != nil {
		panic(err) // of a number
	}
	var asking sync.WaitGroup
	for _, other := range n.replica.View().Map().Nodes() {
		host, ok := n.book.find(other.ID)
		if other.ID == n.record.Node || other.State != cmap.Alive || !ok {
			continue
		}
		asking.Go(func() {
			if _, err := n.network.Call(ctx, transport.Address{Node: other.ID, Host: host}, routeReach, request); err != nil {
				n.log.Debug("whether a node goes by a change of a bucket is not known", "node", other.ID, "err", err)
			}
		})
	}
	asking.Wait()
}

// serveReach answers routeReach.
func (n *node) serveReach(ctx context.Context, _ transport.Peer, request []byte) ([]byte, error) {
	var index ais.ControlIndex
	if err := json.Unmarshal(request, &index); err != nil {
		return nil, ais.Errorf(ais.Invalid, "%s: %w", routeReach, err)
	}
	ctx, cancel := context.WithTimeout(ctx, catchUpPatience)
	defer cancel()
	return nil, n.reach(ctx, index)
}

// reach waits until this node has applied the control state up to an index.
func (n *node) reach(ctx context.Context, index ais.ControlIndex) error {
	for view := n.replica.View(); view.Index() < index; {
		var err error
		if view, err = n.replica.Watch(ctx, view.Index()); err != nil {
			return err
		}
	}
	return nil
}

// catchUp waits until this node has applied all that was agreed on when it was called.
func (n *node) catchUp(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, catchUpPatience)
	defer cancel()
	primary := n.replica.Status().Primary
	if primary == 0 {
		return ais.Errorf(ais.Unavailable, "no primary is known")
	}
	var index ais.ControlIndex
	if err := n.ask(ctx, primary, routeIndex, &index); err != nil {
		return err
	}
	return n.reach(ctx, index)
}

// serveIndex answers routeIndex. Without a lease there may be another primary.
func (n *node) serveIndex(context.Context, transport.Peer, []byte) ([]byte, error) {
	if n.replica.Status().Primary != n.record.Node {
		return nil, ais.Errorf(ais.StaleMap, "node %s is not the primary", n.record.Node)
	}
	if err := n.leased(); err != nil {
		return nil, err
	}
	return json.Marshal(n.replica.View().Index())
}
