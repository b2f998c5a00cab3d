package api

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/front"
	"github.com/ais/ais/internal/request/aistore"
	"github.com/ais/ais/internal/request/gate"
)

// newAIStore returns the handler for AIStore's clients, which shares the gate and the job routes of h.
func newAIStore(h *Handler) *aistore.Handler {
	return aistore.New(aistore.Config{Gate: h.gate, Cluster: aistoreCluster{h}, Scratch: h.config.Scratch,
		Authenticate: h.config.Verifier.Authenticate, Members: h.members, Batches: h.config.Batches, Log: h.config.Log,
		Explain: func(ctx *fasthttp.RequestCtx, err error) (int, string) {
			path, _ := front.Target(ctx)
			status, reply := h.word(err, string(ctx.Method()), string(path), string(front.RequestID(ctx)))
			return status, reply.Error.Message
		}})
}

// aistoreCluster implements aistore.Cluster.
type aistoreCluster struct{ h *Handler }

func (a aistoreCluster) View() *control.View { return a.h.config.State.View() }

func (a aistoreCluster) Primary(ctx context.Context) (ais.NodeID, error) {
	report, err := a.h.scheduled(ctx)()
	if err != nil {
		return 0, err
	}
	return report.Node, nil
}

func (a aistoreCluster) RemoveBucket(ctx context.Context, c *gate.Caller, b *ais.Bucket) error {
	return a.h.forceDelete(ctx, c, b)
}

// StartJob goes through the REST route, so that both APIs decide alike who may start what.
func (a aistoreCluster) StartJob(ctx context.Context, c *gate.Caller, kind, bucket string, parameters map[string]string) (string, error) {
	start := route{http.MethodPost, "/v1/xactions", (*Handler).startXaction}
	r, err := http.NewRequestWithContext(context.WithValue(ctx, askedKey{}, controlAsked{caller: c, at: time.Now()}), start.method, start.pattern,
		bytes.NewReader(mustJSON(XactionStart{Kind: kind, Bucket: bucket, Parameters: parameters})))
	if err != nil {
		return "", err
	}
	w := &buffered{header: http.Header{}}
	if err := start.serve(a.h, w, r); err != nil {
		return "", err
	}
	var started Xaction
	err = json.Unmarshal(w.body.Bytes(), &started)
	return started.ID, err
}

func (a aistoreCluster) Job(ctx context.Context, c *gate.Caller, id string) (*aistore.Job, error) {
	x, err := a.h.xactionNamed(ctx, id, time.Now())
	for err == nil && x.DuplicateOf != "" { // the other job does the work
		x, err = a.h.xactionNamed(ctx, x.DuplicateOf, time.Now())
	}
	if err != nil {
		return nil, err
	}
	if !a.h.showJobTo(c, x) {
		return nil, noXaction(id)
	}
	j := &aistore.Job{ID: id, Kind: x.Kind, Node: x.Node, Started: x.Created, Objects: x.Objects, Bytes: x.Bytes,
		Aborted: x.State == control.XactionAborted.String()}
	if x.Ended != nil {
		j.Ended = *x.Ended
		if x.State != control.XactionCompleted.String() || x.Left > 0 {
			j.Failure = cmp.Or(x.Error, x.Why, x.State)
		}
	}
	return j, nil
}
