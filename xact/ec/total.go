package ec

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/pack"
)

var measureIdle = rpc.Method[idleQuery, idleVolumes]{Path: "/job/ec-measure"}

// measureMax bounds the delay of the work, for each bucket.
const measureMax = 3 * time.Second

func (n Needs) routes(env *job.Env) []rpc.Route {
	return append(n.Convert.Coder.Routes(env), measureIdle.Handle(func(_ context.Context, _ ais.NodeID, q idleQuery) (idleVolumes, error) {
		_, bytes := n.Volumes.Packable(ais.BucketID(q.Bucket), time.Duration(q.Idle))
		return idleVolumes{bytes}, nil
	}))
}

// expect sets the job's total to what it will encode of some buckets. The work never depends on it.
func (n Needs) expect(ctx context.Context, env *job.Env, t *job.Task, buckets ...*ais.Bucket) {
	var total int64
	for _, b := range buckets {
		total += n.measure(ctx, env, t, b)
		t.Pulse()
	}
	if total > 0 {
		t.ExpectRemaining(total)
	}
}

func (n Needs) measure(ctx context.Context, env *job.Env, t *job.Task, b *ais.Bucket) int64 {
	ctx, cancel := context.WithTimeout(ctx, measureMax)
	defer cancel()
	uncoded := n.Convert.Uncoded(ctx, env, b)
	if uncoded == 0 || !isCold(t) {
		return uncoded
	}
	return min(uncoded, n.idleBytes(ctx, env, t, b)) // the idle volumes also hold other buckets
}

// idleBytes returns the contents of the volumes that an automatic job takes, without redundancy. A target that does not
// answer counts as the average of the others.
func (n Needs) idleBytes(ctx context.Context, env *job.Env, t *job.Task, b *ais.Bucket) int64 {
	idle := env.Config().Get(control.ECIdle).Duration()
	if n.isEarly(t) {
		idle = pack.AllClosed
	}
	query := idleQuery{Bucket: uint64(b.ID), Idle: int64(idle)}
	view := env.State.View()
	members := view.Map().Members()
	replies := flow.Map(len(members), len(members), func(i int) *idleVolumes {
		if members[i].Still() {
			return nil
		}
		reply, err := measureIdle.Call(ctx, env.Peers, members[i].ID, query)
		if err != nil {
			return nil
		}
		return &reply
	})
	var sum, answered int64
	for _, reply := range replies {
		if reply != nil {
			sum += reply.Bytes
			answered++
		}
	}
	return sum / max(answered, 1) * int64(len(members)) / int64(view.Copies(b))
}
