package dispatch

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/xact/job"
)

// fence returns once no older runner of the job acts on the node.
var fence = rpc.Method[job.Pass, rpc.None]{Path: "/target/fence-job", Codec: rpc.JSON}

const (
	fenceTimeout = 5 * time.Second
	fenceAgain   = 10 * time.Millisecond
)

// fenceAll returns when every target that may serve has confirmed the token. It waits for a silent target until that has
// lost its lease, because the next lease comes only with a map that is newer than the token.
func (s *Service) fenceAll(ctx context.Context, p job.Pass) error {
	done := map[ais.NodeID]bool{}
	for {
		var left []ais.NodeID
		for _, t := range s.config.State.Map().Targets() {
			if !done[t.ID] && !t.Still() {
				left = append(left, t.ID)
			}
		}
		if len(left) == 0 {
			return nil
		}
		short, cancel := context.WithTimeout(ctx, fenceTimeout)
		errs := flow.Map(len(left), len(left), func(i int) error {
			_, err := fence.Call(short, s, left[i], p)
			return err
		})
		cancel()
		for i, id := range left {
			if done[id] = errs[i] == nil; ais.IsKind(errs[i], ais.Precondition) {
				return errs[i] // the job has another runner by now
			}
		}
		if err := flow.Sleep(ctx, fenceAgain); err != nil {
			return err
		}
	}
}

func (s *Service) serveFence(ctx context.Context, _ ais.NodeID, p job.Pass) (rpc.None, error) {
	return rpc.None{}, s.config.Guard.Fence(ctx, p)
}
