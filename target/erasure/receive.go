package erasure

import (
	"context"
	"encoding/binary"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/target/compress"
)

// serveWrites takes in the shards of a stream. Each is durable before it is confirmed, by an empty frame or by the end of
// the stream.
func (s *Sets) serveWrites(ctx context.Context, st transport.Stream, admit func() error) error {
	header, offer, err := st.Receive(ctx)
	for err == nil {
		in := incoming{stream: st}
		if err := in.readOrder(header, offer); err != nil {
			return err
		}
		if err := s.receive(ctx, &in); err != nil {
			return err
		}
		if s.idleServed.Load() >= idleMost {
			s.noteConfirmed(in.volume, st.CloseSend())
			return nil
		}
		s.noteConfirmed(in.volume, st.Send(ctx, nil, nil))
		header, offer, err = s.awaitOrder(ctx, st)
		if err == nil {
			err = admit() // the sender may have left the cluster since
		}
	}
	return err
}

// noteConfirmed takes the result of sending a confirmation. A sender that has given up may have looked for the shard too
// early to have it freed.
func (s *Sets) noteConfirmed(v ais.VolumeID, err error) {
	if err != nil {
		s.hurtSet(v)
	}
}

// awaitOrder fails as Unavailable after idleLimit.
func (s *Sets) awaitOrder(ctx context.Context, st transport.Stream) (header, offer []byte, err error) {
	s.idleServed.Add(1)
	defer s.idleServed.Add(-1)
	ctx, cancel := context.WithTimeout(ctx, idleLimit)
	defer cancel()
	return st.Receive(ctx)
}

// receive stores one shard.
func (s *Sets) receive(ctx context.Context, in *incoming) error {
	w, err := s.create(in.class, in.order)
	if err != nil {
		return err
	}
	defer w.Abort()
	if err := in.stream.Send(ctx, []byte{streamVersion}, nil); err != nil {
		return err
	}
	if err := in.readBody(ctx, w); err != nil {
		return err
	}
	if err := in.readChecksum(ctx, w); err != nil {
		return err
	}
	if err := w.Finish(ctx); err != nil {
		return err
	}
	invariant.Mark(s.log, invariant.Event{Step: invariant.ShardReceived})
	if in.existing {
		s.arrivals.add(s.opt.Map().Version(), in.size)
	}
	return nil
}

// incoming is a shard that another node sends.
type incoming struct {
	order
	stream     transport.Stream
	class      disktime.Class
	compressed bool
	existing   bool // its set is not new; known after readChecksum
}

func (in *incoming) readOrder(header, offer []byte) (err error) {
	if first(offer) < streamVersion {
		return ais.Errorf(ais.Invalid, "malformed shard request: stream version %d", first(offer))
	}
	in.compressed = compress.Unflag(header)
	in.class = takeClass(header)
	in.order, err = readOrder(header)
	return err
}

func (in *incoming) readBody(ctx context.Context, to sink) error {
	for left := in.size; left > 0; {
		method, p, err := in.stream.Receive(ctx)
		if err == nil && in.compressed {
			p, err = compress.Decode(first(method), p, transport.FrameBytesMax)
		}
		if err != nil {
			return ais.Errorf(ais.Unavailable, "shard %s: %d bytes are missing: %w", in.volume, left, err)
		}
		if len(p) == 0 {
			return ais.Errorf(ais.Invalid, "shard %s: an empty frame", in.volume)
		}
		if err := to.Write(ctx, p); err != nil {
			return err
		}
		left -= int64(len(p))
	}
	return nil
}

// readChecksum reads the frame behind the body. Its header is empty for a shard of a new set.
func (in *incoming) readChecksum(ctx context.Context, to sink) error {
	header, payload, err := in.stream.Receive(ctx)
	switch {
	case err != nil:
		return ais.Errorf(ais.Unavailable, "shard %s: its checksum is missing: %w", in.volume, err)
	case len(payload) > 0 || len(header) != 0 && len(header) != 8:
		return ais.Errorf(ais.Invalid, "shard %s: malformed checksum frame", in.volume)
	case len(header) > 0:
		to.Expect(binary.LittleEndian.Uint64(header))
	}
	in.existing = len(header) > 0
	return nil
}
