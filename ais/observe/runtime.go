package observe

import (
	"context"
	"fmt"
	"runtime/pprof"
	"strings"

	"github.com/prometheus/common/expfmt"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/rpc"
)

var runtimeMethod = rpc.Method[rpc.None, nodeRuntime]{Path: "/node/runtime"}

// Runtime implements restapi.Diagnostics.
func (d *Diagnostics) Runtime(ctx context.Context, id ais.NodeID) (api.NodeRuntime, error) {
	if id == d.Self {
		own, err := d.runtime()
		return api.NodeRuntime(own), err
	}
	other, err := runtimeMethod.Call(ctx, d.Network, id, rpc.None{})
	return api.NodeRuntime(other), err
}

func (d *Diagnostics) runtime() (nodeRuntime, error) {
	const groupedStacks = 1 // level 2 would print arguments, which can be parts of keys
	var goroutines, metrics strings.Builder
	if err := pprof.Lookup("goroutine").WriteTo(&goroutines, groupedStacks); err != nil {
		return nodeRuntime{}, err
	}
	families, err := d.Metrics.Gather()
	if err != nil {
		fmt.Fprintf(&metrics, "# incomplete: %q\n", err.Error())
	}
	for _, family := range families {
		if _, err := expfmt.MetricFamilyToText(&metrics, family); err != nil {
			return nodeRuntime{}, err
		}
	}
	return nodeRuntime{Metrics: metrics.String(), Goroutines: goroutines.String()}, nil
}
