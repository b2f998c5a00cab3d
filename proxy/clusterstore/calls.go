package clusterstore

import (
	"cmp"
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/xact/job"
)

var (
	deleteRule = rpc.Rule{MaxBytes: 2 * batchBytes}
	deleteCall = rpc.Method[deletion, []ais.DeleteOutcome]{Path: "/objects/delete", Rule: deleteRule,
		Request: rpc.Binary(deletion.appendTo, decodeDeletion), Reply: rpc.Binary(appendAllOutcomes, decodeOutcomes), Malformed: ais.Invalid}
	deleteForCall = rpc.Method[forJob[deletion], []ais.DeleteOutcome]{Path: "/objects/delete-for", Rule: deleteRule,
		Request: withPass(deletion.appendTo, decodeDeletion), Reply: deleteCall.Reply, Malformed: ais.Invalid}
	abortCall    = rpc.Method[upload, rpc.None]{Path: "/objects/abort", Request: rpc.Binary(upload.appendTo, decodeUpload)}
	abortForCall = rpc.Method[forJob[upload], rpc.None]{Path: "/objects/abort-for", Request: withPass(upload.appendTo, decodeUpload)}
)

// deletion is a batch of deletes. The sender gives the bucket in the requests, and the receiver gets it in bucket.
type deletion struct {
	bucket   bucketRef
	requests []*ais.DeleteRequest
}

func (q deletion) appendTo(b []byte) []byte { return appendDeletes(b, q.requests) }

func decodeDeletion(b []byte) (q deletion, err error) {
	q.bucket, q.requests, err = decodeDeletes(b)
	return q, err
}

func appendAllOutcomes(all []ais.DeleteOutcome, b []byte) []byte { return appendOutcomes(b, all) }

// upload names a multipart upload.
type upload struct {
	bucket bucketRef
	name   string
	id     ais.WriteID
}

func (q upload) appendTo(b []byte) []byte {
	return appendAbort(b, &ais.Bucket{ID: q.bucket.id, Revision: q.bucket.revision}, q.name, q.id)
}

func decodeUpload(b []byte) (q upload, err error) {
	q.bucket, q.name, q.id, err = decodeAbort(b)
	return q, err
}

// forJob is a request that a job's runner makes.
type forJob[Q any] struct {
	pass    job.Pass
	request Q
}

func withPass[Q any](appendTo func(Q, []byte) []byte, decode func([]byte) (Q, error)) rpc.Layout[forJob[Q]] {
	return rpc.Binary(func(q forJob[Q], b []byte) []byte { return appendTo(q.request, appendPass(b, q.pass)) },
		func(b []byte) (q forJob[Q], err error) {
			if q.pass, b, err = cutPass(b); err == nil {
				q.request, err = decode(b)
			}
			return q, err
		})
}

// handleForJob returns a route that calls serve only if the runner may act.
func handleForJob[Q, R any](s *Store, m rpc.Method[forJob[Q], R], serve func(context.Context, ais.NodeID, Q) (R, error)) rpc.Route {
	return m.Handle(func(ctx context.Context, from ais.NodeID, q forJob[Q]) (reply R, err error) {
		refused := s.guarded(ctx, &q.pass, func(ctx context.Context) { reply, err = serve(ctx, from, q.request) })
		return reply, cmp.Or(refused, err)
	})
}

// caller implements rpc.Caller. It sends a change to a home, once, and waits until that is marked down at most.
type caller struct{ *Store }

func (s caller) Call(ctx context.Context, home ais.NodeID, route string, request []byte) ([]byte, error) {
	to, err := s.address(home)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, s.config.Limits.Answer)
	defer cancel()
	alive, stop := s.until(ctx, func(m *cmap.Map) bool {
		n, ok := m.Node(home)
		return !ok || n.State == cmap.Down
	})
	defer stop()
	reply, err := s.config.Network.Call(alive, to, route, request)
	if err != nil && alive.Err() != nil && ctx.Err() == nil {
		err = ais.Errorf(ais.Unavailable, "node %s is down: %w", home, err)
	}
	return reply, err
}
