package thrash

import (
	"context"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/xact"
)

// pack has all that lies in the bucket packed into coded sets, or a node read and verify all that it has.
func (s *scheduler) pack(load context.Context, c chance) {
	start := api.XactionStart{Kind: xact.EC, Bucket: s.bucket}
	if running := s.fleet.running(); c.flavour < 30 && len(running) > 0 {
		id := s.fleet.idOf(running[int(c.node%uint32(len(running)))])
		start = api.XactionStart{Kind: xact.Inspect, Parameters: map[string]string{xact.ParameterTarget: id}}
	}
	var job *api.Xaction
	err := s.operate(load, func(c *api.Client) (err error) { job, err = c.StartXaction(load, start); return err })
	if err != nil {
		s.skipped(c.nemesis)
		return
	}
	s.ledger.event("job %s %s begins", start.Kind, job.ID)
	s.done(c.nemesis)
}
