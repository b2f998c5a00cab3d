package localstore

import (
	"bytes"
	"context"
	"encoding/gob"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/target"
	"github.com/ais/ais/test/nodetest"
)

type echoTarget struct{}

func (echoTarget) Commit(_ context.Context, b *ais.Bucket, r *target.Received) (target.Committed, error) {
	return target.Committed{Object: &ais.Object{Name: b.Name + "/" + r.Name, Attributes: r.Attributes}}, nil
}

func TestForward(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := nodetest.New(t, 2)
		home := c.Nodes[1]
		var stopping atomic.Bool
		NewHandover(home.State, nil, echoTarget{}).Serve(home.Mux, func(work func()) bool {
			if stopping.Load() {
				return false
			}
			work()
			return true
		})
		c.Start()
		s := NewHandover(c.Nodes[0].State, c.Nodes[0].Network.ByID(), nil)

		home.Lag(true)
		r := &target.Received{Bucket: c.CreateBucket("photos", nil).ID, Name: "cat", Attributes: ais.Attributes{ContentType: "not UTF-8: \xff"}}
		if _, err := s.Forward(t.Context(), 2, r); !ais.IsKind(err, ais.StaleMap) {
			t.Errorf("to a home that does not know the bucket yet: got %v, want StaleMap", err)
		}
		home.Lag(false)
		if done, err := s.Forward(t.Context(), 2, r); err != nil || done.Object.Name != "photos/cat" || done.Object.Attributes.ContentType != r.Attributes.ContentType {
			t.Errorf("got %+v, %v", done.Object, err)
		}
		stopping.Store(true)
		if _, err := s.Forward(t.Context(), 2, r); !ais.IsKind(err, ais.StaleMap) {
			t.Errorf("to a home that is stopping: got %v, want StaleMap", err)
		}
		stopping.Store(false)
		if _, err := s.Forward(t.Context(), 9, r); !ais.IsKind(err, ais.StaleMap) {
			t.Errorf("to a node that is not on the map: got %v, want StaleMap", err)
		}
		r.Bucket--
		if _, err := s.Forward(t.Context(), 2, r); !ais.IsKind(err, ais.NotFound) {
			t.Errorf("to a deleted bucket: got %v, want NotFound", err)
		}
	})
}

// TestCommitBytes plays a node that uses encoding/gob directly, as the first nodes with the route do.
func TestCommitBytes(t *testing.T) {
	encode := func(v any) []byte {
		var b bytes.Buffer
		if err := gob.NewEncoder(&b).Encode(v); err != nil {
			t.Fatal(err)
		}
		return b.Bytes()
	}
	r, done := target.Received{Bucket: 3, Name: "cat\xff"}, target.Committed{Object: &ais.Object{Name: "cat"}}
	route := commitCall.Handle(func(context.Context, ais.NodeID, target.Received) (target.Committed, error) { return done, nil })
	_, err := commitCall.Call(t.Context(), rpc.CallerFunc(func(ctx context.Context, _ ais.NodeID, _ string, request []byte) ([]byte, error) {
		reply, err := route.Serve(ctx, rpc.Peer{}, request)
		if err != nil || !bytes.Equal(request, encode(&r)) || !bytes.Equal(reply, encode(&done)) {
			t.Errorf("got request %x and reply %x, %v, want %x and %x", request, reply, err, encode(&r), encode(&done))
		}
		return reply[1:], nil
	}), 2, r)
	if !ais.IsKind(err, ais.Unavailable) {
		t.Errorf("malformed reply: got %v, want Unavailable", err)
	}
}
