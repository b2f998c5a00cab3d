package nodestate_test

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/test/nodetest"
)

type grantedReplica struct {
	nodestate.Replica
	deadline atomic.Int64
}

func (r *grantedReplica) LeaseDeadline() ais.Instant { return ais.Instant(r.deadline.Load()) }

func TestLeaseWaitsForALateRenewal(t *testing.T) {
	const expiry = time.Minute
	for name, test := range map[string]struct {
		states   []cmap.State  // the node goes through them a second after the expiry,
		deadline time.Duration // and then has this deadline
		held     bool
		waits    time.Duration
	}{
		"renewed":        {nil, time.Hour, true, time.Second},
		"not renewed":    {nil, expiry, false, 3800 * time.Millisecond},
		"returned":       {nil, 0, false, time.Second},
		"down meanwhile": {[]cmap.State{cmap.Down, cmap.Alive}, time.Hour, false, time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			c, began := nodetest.New(t, 2), time.Now()
			r := &grantedReplica{Replica: c.Nodes[0]}
			r.deadline.Store(int64(expiry))
			state := nodestate.New(1, r, func() ais.Instant { return ais.Instant(expiry + time.Since(began)) })
			time.AfterFunc(time.Second-time.Millisecond, func() {
				for _, s := range test.states {
					c.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: 1, State: s}}})
				}
				r.deadline.Store(int64(test.deadline))
			})
			if wholeGrant := state.View().LeaseMost(); state.LeaseMost() < wholeGrant+test.waits {
				t.Errorf("%s: a takeover waits %v, less than a grant of %v and %v", name, state.LeaseMost(), wholeGrant, test.waits)
			}
			if err := state.Lease(); (err == nil) != test.held || time.Since(began) != test.waits {
				t.Errorf("%s: got %v after %v, want a lease (%t) after %v", name, err, time.Since(began), test.held, test.waits)
			}
		})
	}
}
