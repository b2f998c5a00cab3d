package miniometrics

import (
	"context"
	"strings"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/expfmt"
	"github.com/valyala/fasthttp"

	"github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/httpserver"
)

// Cluster is the state of all nodes and their disks.
type Cluster struct {
	Healthy                     bool // it serves reads and writes
	NodesOnline, NodesOffline   int
	DrivesOnline, DrivesOffline int
	Buckets                     int
	Total, Free                 int64        // bytes of the filesystems
	Room                        *client.Room // under the default policy; nil if it is not known
}

// Handler answers scrapes. It gathers for one at a time, because anyone may be allowed to ask.
type Handler struct {
	Metrics prometheus.Gatherer
	Cluster func(context.Context) Cluster
	Server  string // the public address of this node

	turn sync.Mutex
}

// Serve answers in Prometheus's text format.
func (h *Handler) Serve(ctx *fasthttp.RequestCtx) {
	h.turn.Lock()
	defer h.turn.Unlock()
	families, err := h.Metrics.Gather()
	if err != nil && len(families) == 0 { // as on the admin port, one failed collector does not hide the others
		ctx.Error("The metrics cannot be gathered.\n", fasthttp.StatusInternalServerError)
		return
	}
	path, _ := httpserver.Target(ctx)
	call := strings.Trim(strings.TrimPrefix(string(path), "/minio/"), "/")
	cluster := sync.OnceValue(func() Cluster { return h.Cluster(httpserver.Context(ctx)) })
	ctx.SetContentType(string(expfmt.NewFormat(expfmt.TypeTextPlain)))
	for _, family := range append(translate(call, h.Server, families, cluster), families...) {
		_, _ = expfmt.MetricFamilyToText(ctx, family) // into memory
	}
}
