package observe

import (
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/expfmt"
	"github.com/valyala/fasthttp"
)

// ServeMetrics returns a handler that answers with the metrics in Prometheus's text format. It gathers for one request
// at a time, because anyone may ask.
func ServeMetrics(metrics prometheus.Gatherer) fasthttp.RequestHandler {
	var turn sync.Mutex
	return func(ctx *fasthttp.RequestCtx) {
		turn.Lock()
		defer turn.Unlock()
		families, err := metrics.Gather()
		if err != nil && len(families) == 0 { // as on the admin port, one failed collector does not hide the others
			ctx.Error("The metrics cannot be gathered.\n", fasthttp.StatusInternalServerError)
			return
		}
		ctx.SetContentType(string(expfmt.NewFormat(expfmt.TypeTextPlain)))
		for _, family := range families {
			_, _ = expfmt.MetricFamilyToText(ctx, family) // into memory
		}
	}
}
