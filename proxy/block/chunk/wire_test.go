package chunk

import (
	"bytes"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/transport"
)

// connect makes the nodes use the real transport, and returns the endpoint of node 1.
func (r *rig) connect() *transport.Endpoint {
	for _, n := range r.Nodes {
		c := r.clients[n.Peer.Node]
		c.Network = n.Network.ByID()
		c.Home.Serve(n.Mux)
	}
	r.Start()
	e, err := r.Nodes[0].Network.Endpoint()
	r.must(err)
	return e
}

func TestSmallReadsShareTheTrunkAndPassASlowOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		endpoint := r.connect()
		k, offset := r.open(), r.offsetAt(r.id, 2)
		r.write(k, offset, 7, testChunk)
		synctest.Wait() // the trunk opens
		dialed := endpoint.Counts().Dialed

		var slow sync.WaitGroup
		release := make(chan struct{})
		for range 10 {
			r.locked(func() { r.beforeKey = func() { <-release } })
			slow.Go(func() {
				if err := k.Read(t.Context(), offset, make([]byte, testChunk)); err != nil {
					t.Error(err)
				}
			})
			synctest.Wait()
		}
		r.want(k, offset, 7, testChunk)
		close(release)
		slow.Wait()
		if n := endpoint.Counts().Dialed - dialed; n != 0 {
			t.Errorf("%d further connections, want none", n)
		}
	})
}

// A reply that is too long for the trunk would look like a silent home, and be repeated for ever.
func TestRequestWithManyPossibleErrorsAvoidsTheTrunk(t *testing.T) {
	r := request{Verb: verbDiscard, Ops: make([]op, opsMax)}
	if room := r.replyRoom(); room <= transport.ShortBytesMax {
		t.Errorf("room for %d bytes, want more than %d", room, transport.ShortBytesMax)
	}
}

func TestDecodingCopiesNoData(t *testing.T) {
	data := bytes.Repeat([]byte{1}, ais.InlineMax)
	q, _ := (&pooledRequest{request{Ops: []op{{Patches: []patch{{Data: data}}}}}}).MarshalMsg(nil)
	a, _ := (&pooledReply{reply: reply{[]result{{Data: data}}}}).MarshalMsg(nil)
	var gotRequest pooledRequest
	var gotReply pooledReply
	if _, err := gotRequest.UnmarshalMsg(q); err != nil {
		t.Fatal(err)
	}
	if _, err := gotReply.UnmarshalMsg(a); err != nil {
		t.Fatal(err)
	}
	clear(q)
	clear(a)
	if gotRequest.Ops[0].Patches[0].Data[0] != 0 || gotReply.Results[0].Data[0] != 0 {
		t.Error("a decoded message does not refer to its buffer")
	}
}
