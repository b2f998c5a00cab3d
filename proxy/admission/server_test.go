package admission

import (
	"strings"
	"testing"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/test/nodetest"
)

type fakeHandler struct {
	serve  func(*fasthttp.RequestCtx)
	served bool
}

func (h *fakeHandler) Serve(ctx *fasthttp.RequestCtx) {
	h.served = true
	h.serve(ctx)
}

func (h *fakeHandler) ServeProbe(ctx *fasthttp.RequestCtx) bool {
	return string(ctx.Path()) == "/probe"
}

func (h *fakeHandler) ErrorBody(int, string, string) (string, []byte) {
	return "text/plain", []byte("no lease")
}

func TestLeaseIsCheckedBeforeAndAfterTheHandler(t *testing.T) {
	const never, before, during = 0, 1, 2
	for _, c := range []struct {
		request             string
		expires             int
		maintenance, stream bool
		served              bool
		refused             ais.Kind
	}{
		{request: "GET /photos", expires: never, served: true},
		{request: "GET /photos", expires: before, refused: ais.StaleMap},
		{request: "GET /photos", expires: during, served: true, refused: ais.Unavailable},
		{request: "GET /photos/cat", expires: during, stream: true, served: true},
		{request: "PUT /photos/cat", expires: during, served: true, refused: ais.Unavailable},
		{request: "PUT /photos/cat", expires: during, maintenance: true, served: true},
		{request: "PUT /photos/cat", expires: before, maintenance: true, refused: ais.StaleMap},
		{request: "GET /photos", expires: during, maintenance: true, served: true, refused: ais.Unavailable},
		{request: "GET /probe", expires: before},
		{request: "GET /v1/buckets", expires: before, refused: ais.StaleMap},
		{request: "GET /v1/buckets", expires: during, served: true, refused: ais.Unavailable},
		{request: "GET /v1/cluster/map", expires: before, served: true},
		{request: "GET /v1/nodes/1/mountpaths", expires: before, served: true},
	} {
		cluster := nodetest.New(t, 2)
		n := cluster.Nodes[0]
		if c.maintenance {
			cluster.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: 1, State: cmap.Maintenance}}})
		}
		if c.expires == before {
			n.Expire()
		}
		h := &fakeHandler{serve: func(ctx *fasthttp.RequestCtx) {
			if c.stream {
				ctx.Response.SetBodyStream(strings.NewReader("cat"), 3)
			}
			if c.expires == during {
				n.Expire()
			}
		}}
		s := &Server{State: n.State}
		s.Store(&Handlers{S3: h, API: h})
		method, path, _ := strings.Cut(c.request, " ")
		ctx, serve := &fasthttp.RequestCtx{}, s.Front().S3
		ctx.Request.Header.SetMethod(method)
		ctx.Request.SetRequestURI(path)
		if strings.HasPrefix(path, "/v1/") {
			serve = s.Front().API
		}
		serve(ctx)
		status, failure := ctx.Response.StatusCode(), httpserver.Failure(ctx)
		right := status == 200 && failure == nil
		if c.refused != 0 {
			right = status == 503 && ais.IsKind(failure, c.refused) && string(ctx.Response.Body()) == "no lease"
		}
		if !right || h.served != c.served {
			t.Errorf("%+v: got status %d, failure %v, served %t", c, status, failure, h.served)
		}
	}
}

func TestServingDoesNotAllocate(t *testing.T) {
	h := &fakeHandler{serve: func(*fasthttp.RequestCtx) {}}
	s := &Server{State: nodetest.New(t, 1).Nodes[0].State}
	s.Store(&Handlers{S3: h, API: h})
	ctx, handlers := &fasthttp.RequestCtx{}, s.Front()
	ctx.Request.SetRequestURI("/v1/objects/photos/" + strings.Repeat("x", 100))
	if n := testing.AllocsPerRun(10, func() { handlers.S3(ctx); handlers.API(ctx) }); n != 0 {
		t.Errorf("got %v allocations, want 0", n)
	}
}
