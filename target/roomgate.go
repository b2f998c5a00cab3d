package target

import (
	"context"
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

// roomGate asks for room before each extent of a body. At those offsets the store holds none of its shared buffers, so
// a wait delays no other write.
type roomGate struct {
	body  io.Reader
	size  int64 // -1 if it is not known
	await func() error

	read int64
	next int64 // the offset at which it asks again
}

// newRoomGate returns a gate that delays only the extents which are replicated.
func (t *Target) newRoomGate(ctx context.Context, bucket *ais.Bucket, staged *volume.Staged, body io.Reader, size int64) *roomGate {
	return &roomGate{body: body, size: size, await: func() error {
		if staged.BeginCoding(ctx) {
			return nil
		}
		return t.opt.AwaitRoom(ctx, bucket, -1)
	}}
}

func (g *roomGate) Read(p []byte) (int, error) {
	if g.read >= g.next && g.read != g.size {
		g.next += ais.ExtentMax
		if err := g.await(); err != nil {
			return 0, err
		}
	}
	n, err := g.body.Read(p)
	g.read += int64(n)
	return n, err
}
