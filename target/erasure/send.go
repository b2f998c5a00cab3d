package erasure

import (
	"context"
	"encoding/binary"
	"errors"
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/target/compress"
)

// thereSink writes a shard on another node.
type thereSink struct {
	stream     transport.Stream // nil once it is idle
	idle       *idleStreams
	to         destination
	volume     ais.VolumeID
	compressed bool
	checksum   []byte // empty without Expect
}

// openThere sends an order to another node, and waits until that has reserved the space.
func (s *Sets) openThere(ctx context.Context, to ais.NodeID, o order, compressed bool) (sink, error) {
	address, err := s.address(to)
	if err != nil {
		return nil, err
	}
	t := &thereSink{idle: &s.idleSent, to: destination{address, routeWrite}, volume: o.volume, compressed: compressed}
	if o.purpose == forArrival {
		t.to.route = routeArrive
	}
	t.stream = s.idleSent.take(t.to)
	if t.stream != nil {
		err = t.place(ctx, o)
		if err == nil {
			return t, nil
		}
		ended := errors.Is(err, io.EOF) || ais.IsKind(err, ais.Unavailable) // perhaps while it was idle
		if !ended || ctx.Err() != nil {
			return nil, t.wrap(err)
		}
	}
	t.stream, err = s.opt.Network.Open(ctx, address, t.to.route)
	if err == nil {
		err = t.place(ctx, o)
	}
	if err != nil {
		return nil, t.wrap(err)
	}
	return t, nil
}

// place sends an order. After an error the stream is closed.
func (t *thereSink) place(ctx context.Context, o order) error {
	header := o.append(nil)
	putClass(header, disktime.Of(ctx))
	if t.compressed {
		header = compress.Flag(header)
	}
	err := t.stream.Send(ctx, header, []byte{streamVersion})
	if err == nil {
		_, _, err = t.stream.Receive(ctx)
	}
	if err != nil {
		t.Abort()
	}
	return err
}

func (t *thereSink) Write(ctx context.Context, p []byte) error { return t.write(ctx, p, nil) }

func (t *thereSink) write(ctx context.Context, p []byte, plain []transport.Span) error {
	defer bufpool.Put(p)
	if !t.compressed {
		return t.wrap(transport.SendMixed(ctx, t.stream, p, plain...))
	}
	method, block := compress.Encode(p)
	return t.wrap(t.stream.Send(ctx, []byte{method}, block))
}

func (t *thereSink) Expect(checksum uint64) {
	t.checksum = binary.LittleEndian.AppendUint64(nil, checksum)
}

func (t *thereSink) Finish(ctx context.Context) error {
	if err := t.stream.Send(ctx, t.checksum, nil); err != nil {
		return t.wrap(err)
	}
	_, _, err := t.stream.Receive(ctx)
	switch {
	case errors.Is(err, io.EOF):
		return nil
	case err != nil:
		return t.wrap(err)
	}
	t.idle.put(t.to, t.stream)
	t.stream = nil
	return nil
}

func (t *thereSink) Abort() {
	if t.stream != nil {
		_ = t.stream.Close() // what the other end has not finished it gives up
	}
}

func (t *thereSink) wrap(err error) error {
	if err == nil {
		return nil
	}
	return ais.Errorf(ais.KindOf(err), "node %v: shard %s: %w", t.to.address.Node, t.volume, err)
}
