package chunk

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport"
)

// chunksCall lies in pooled buffers at both ends. A decoded message refers to its buffer.
var chunksCall = rpc.Method[pooledRequest, pooledReply]{Path: "/block/chunks",
	Rule: rpc.Rule{MaxBytes: requestBytesMax, InFlight: requestsMax, ReuseRequests: true, ReuseReplies: true}}

// resultRoom is enough for a result without its data, even if it has an error.
const resultRoom = 1 << 10

// replyRoom returns how many bytes to provide for the reply. A request whose errors might not fit on the trunk gets more
// room than the trunk takes.
func (r *request) replyRoom() int {
	room := min(len(r.Ops)*resultRoom, transport.ShortBytesMax+1)
	for i := range r.Ops {
		room += len(r.Ops[i].into)
	}
	return room
}

// pooledRequest is encoded into a buffer from bufpool.
type pooledRequest struct{ request }

func (r *pooledRequest) MarshalMsg([]byte) ([]byte, error) {
	return r.request.MarshalMsg(bufpool.Get(r.Msgsize())[:0])
}

// pooledReply is a reply whose data lie in a buffer from bufpool.
type pooledReply struct {
	reply
	content []byte
}

// MarshalMsg encodes the reply into another pooled buffer, and releases its content.
func (r *pooledReply) MarshalMsg([]byte) ([]byte, error) {
	defer bufpool.Put(r.content)
	return r.reply.MarshalMsg(bufpool.Get(r.Msgsize())[:0])
}

// intoRoom makes one call, whose reply it reads into room. It releases the request.
type intoRoom struct {
	network rpc.RoomCaller
	room    []byte
}

func (c intoRoom) Call(ctx context.Context, to ais.NodeID, route string, request []byte) ([]byte, error) {
	defer bufpool.Put(request)
	return c.network.CallInto(ctx, to, route, request, c.room)
}
