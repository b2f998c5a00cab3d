package survey

import (
	"context"
	"maps"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/target/tolerance"
)

// Forecast implements restapi.Safety.
func (s *Service) Forecast(ctx context.Context, next *cmap.Map) tolerance.Forecast {
	limits := s.limits
	limits.Sample = limits.Exact / 2 // one node of a hundred has shards of few of them
	limits.BusySample = limits.Sample
	found, _ := s.inquire(ctx, s.State.View(), limits, tolerance.Removal{}, nil)
	found.Sizes = map[ais.NodeID]*tolerance.Sizes{}
	measure := func(ctx context.Context, id ais.NodeID) (*tolerance.Sizes, error) {
		sizes, err := repairCall.Call(ctx, s.Network, id, tolerance.Reminder{Ranges: found.Question.Ranges})
		return &sizes, err
	}
	unmeasured := reporters(found)
	for try := 1; ; try++ { // a target refuses while it measures for another survey
		maps.Copy(found.Sizes, askAll(ctx, unmeasured, measure))
		forecast := found.Forecast(next)
		unmeasured = forecast.Unmeasured
		if len(unmeasured) == 0 || try == surveyTries || flow.Sleep(ctx, surveyAgain) != nil {
			return forecast
		}
	}
}
