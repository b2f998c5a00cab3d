package target

import (
	"sync/atomic"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/transport"
)

func (c *citizen) plainCounts() (set uint32) {
	changed := *c.policy.Load()
	for _, b := range c.w.bucket {
		if changed[b.ID] == nil {
			set |= 1 << c.copies(b.ID)
		}
	}
	return set
}

func TestJoinAndStatusDoNotVisitBuckets(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		var visits atomic.Int64
		s.equip = func(_ *citizen, o *Options, _ *transport.Mux, _ *transport.Endpoint) {
			o.Buckets = func() []*ais.Bucket {
				visits.Add(1)
				return s.bucket
			}
		}
		s.addNode()
		s.settleMap()
		s.nodes[2].target.BucketsChanged()
		s.nodes[2].target.Holdings()
		s.wantValue("old", 2)
		if got := visits.Load(); got != 0 {
			s.t.Errorf("the new node visited all buckets %d times, want 0", got)
		}
	})
}
