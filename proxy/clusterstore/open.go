package clusterstore

import (
	"context"
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/hedge"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport"
)

// Open opens an object wherever it lies: what a copy reads that is made elsewhere. The caller closes the reader,
// which is for use within ctx.
func (s *Store) Open(ctx context.Context, b *ais.Bucket, name string, v *ais.VersionID) (ais.ObjectReader, error) {
	r, err := s.open(ctx, b, name, v)
	if _, remote := r.(*reader); remote && r.Inline() == nil {
		return &resuming{ObjectReader: r, store: s, bucket: b}, nil
	}
	return r, err
}

func (s *Store) open(ctx context.Context, b *ais.Bucket, name string, v *ais.VersionID) (ais.ObjectReader, error) {
	return ask(ctx, s, func(under context.Context, m *cmap.Map) (ais.ObjectReader, error) {
		if s.config.Own != nil {
			r, err := s.config.Own.Open(ctx, b, name, v)
			if err == nil || !passing(err) {
				return r, err
			}
		}
		from, err := s.others(m, b, name)
		if err != nil {
			return nil, err
		}
		try := func(ctx context.Context, i int) (found, error) {
			r, err := s.openAt(ctx, from[i], b, name, v)
			if err == nil || passing(err) || ctx.Err() != nil {
				return found{r: r}, err
			}
			return found{says: err}, nil
		}
		answer, errs := hedge.First(under, len(from), s.config.Limits.Patience, try, found.drop)
		if errs != nil {
			return nil, ais.Errorf(ais.Unavailable, "no replica of the key is reachable: %w", errs[0])
		}
		answer.Release() // the stream lives on
		if answer.Value.says != nil {
			return nil, answer.Value.says
		}
		return answer.Value.r, nil
	})
}

// found is the answer of a node: the object, or what it says in its place, as that there is none.
type found struct {
	r    *reader
	says error
}

func (f found) drop() {
	if f.r != nil {
		_ = f.r.Close() // nothing was read
	}
}

// others are the nodes that may have a name, but for this one: the home first.
func (s *Store) others(m *cmap.Map, b *ais.Bucket, name string) ([]ais.NodeID, error) {
	home, err := s.home(m, b, name)
	if err != nil {
		return nil, err
	}
	from := []ais.NodeID{home}
	for _, id := range m.Group(s.config.Cluster.Slot(b.ID, name), s.config.Cluster.Copies(b)) {
		if id != home && id != s.config.Self {
			from = append(from, id)
		}
	}
	if home == s.config.Self {
		from = from[1:]
	}
	if len(from) == 0 {
		return nil, ais.Errorf(ais.Unavailable, "the only node that has the key is temporarily unavailable")
	}
	return from, nil
}

// openSmallCall returns the description of an object, and its bytes if they are inline.
var openSmallCall = rpc.Method[smallRequest, smallReply]{Path: "/objects/open-small", Rule: rpc.Rule{InFlight: openedMost}}

// openAt opens an object at one node. A stream needs a new connection with its TLS handshake, so it tries a call first.
// In a cached bucket it does not, because each opening may ask the backend.
func (s *Store) openAt(ctx context.Context, from ais.NodeID, b *ais.Bucket, name string, v *ais.VersionID) (r *reader, err error) {
	to, err := s.address(from)
	if err != nil {
		return nil, err
	}
	request := appendOpen(nil, b, name, v)
	if !b.Cached() {
		r, err = s.openByCall(ctx, to, request)
	}
	if err == nil && (r == nil || r.inline == nil) {
		r, err = s.openByStream(ctx, to, request)
	}
	if err != nil {
		return nil, err
	}
	r.object.Bucket, r.object.Name = b.ID, name
	return r, nil
}

func (s *Store) openByCall(ctx context.Context, to transport.Address, request []byte) (*reader, error) {
	via := rpc.CallerFunc(func(ctx context.Context, _ ais.NodeID, route string, request []byte) ([]byte, error) {
		return s.config.Network.Call(ctx, to, route, request)
	})
	reply, err := openSmallCall.Call(ctx, via, to.Node, smallRequest{Open: request})
	if err != nil {
		return nil, err
	}
	o, err := decodeOpened(reply.Opened)
	if err != nil {
		return nil, err
	}
	return &reader{opened: *o}, nil
}

func (s *Store) openByStream(ctx context.Context, to transport.Address, request []byte) (*reader, error) {
	stream, err := s.config.Network.Open(ctx, to, routeOpen)
	if err != nil {
		return nil, err
	}
	var payload []byte
	if err = stream.Send(ctx, request, nil); err == nil {
		_, payload, err = stream.Receive(ctx)
	}
	if err == io.EOF {
		err = ais.Errorf(ais.Unavailable, "node %s returned no object metadata", to.Node)
	}
	var o *opened
	if err == nil {
		o, err = decodeOpened(payload)
	}
	if err != nil {
		_ = stream.Close() // the error that counts is err
		return nil, err
	}
	return &reader{opened: *o, stream: stream}, nil
}

const (
	chunk     = transport.FrameBytesMax // bytes that are asked for at once, and come in one frame
	readAhead = 3                       // chunks that are asked for before they are needed, of what is read in order
)

// reader is an object that lies elsewhere. It implements ais.ObjectReader. It asks for nothing beyond the first range
// or a long one, which is all that a copy reads. A caller that comes back for short ranges gets whole chunks, and several
// ahead if it reads in order.
type reader struct {
	opened
	stream transport.Stream // nil if a call has returned all bytes
	used   bool             // a range has been asked for
	frame  []byte           // from bufpool; have is its end

	// Of what was asked for: at is where have begins, have was received and not yet given, and due are the
	// lengths of the answers that are still to come, for the bytes behind.
	at   int64
	have []byte
	due  []int
}

func (r *reader) Object() *ais.Object { return &r.object }

func (r *reader) Part(n int) (offset, size int64, ok bool) {
	if r.object.PartCount == 0 {
		return 0, r.object.Size, n == 1
	}
	if n < 1 || n > len(r.parts) {
		return 0, 0, false
	}
	for _, p := range r.parts[:n-1] {
		offset += p
	}
	return offset, r.parts[n-1], true
}

func (r *reader) Inline() []byte { return r.inline }

func (r *reader) WriteRange(ctx context.Context, w io.Writer, offset, size int64) error {
	if offset < 0 || size < 0 || offset > r.object.Size || size > r.object.Size-offset {
		return ais.Errorf(ais.Invalid, "range %d to %d is outside an object of %d bytes", offset, offset+size, r.object.Size)
	}
	if r.inline != nil {
		_, err := w.Write(r.inline[offset : offset+size])
		return err
	}
	inOrder := offset == r.at
	if err := r.seek(ctx, offset); err != nil {
		return err
	}
	limit := r.object.Size
	if !r.used || size > chunk {
		limit = offset + size
	}
	inOrder = inOrder || size > chunk
	r.used = true
	for size > 0 {
		if len(r.have) == 0 {
			if err := r.next(ctx, limit, inOrder); err != nil {
				return err
			}
		}
		n := min(int64(len(r.have)), size)
		if _, err := w.Write(r.have[:n]); err != nil {
			return err
		}
		r.have = r.have[n:]
		r.at += n
		size -= n
	}
	return nil
}

// seek goes to an offset: what was asked for and lies before it, or elsewhere, is let go.
func (r *reader) seek(ctx context.Context, offset int64) error {
	if ahead := offset - r.at; ahead >= 0 && ahead <= int64(len(r.have)) {
		r.have = r.have[ahead:]
		r.at = offset
		return nil
	}
	for len(r.due) > 0 {
		if _, err := r.receive(ctx); err != nil {
			return err
		}
	}
	r.at, r.have = offset, nil
	return nil
}

// next fills have, and asks ahead up to limit.
func (r *reader) next(ctx context.Context, limit int64, inOrder bool) error {
	asked := r.at
	for _, n := range r.due {
		asked += int64(n)
	}
	wanted := int64(chunk)
	if inOrder || len(r.due) > 0 {
		wanted = (1 + readAhead) * chunk
	}
	for asked < min(r.at+wanted, limit) {
		n := min(chunk, limit-asked)
		if err := r.stream.Send(ctx, appendRange(nil, asked, n), nil); err != nil {
			return err
		}
		r.due = append(r.due, int(n))
		asked += n
	}
	var err error
	r.have, err = r.receive(ctx)
	return err
}

// receive takes the next answer, which replaces the previous one.
func (r *reader) receive(ctx context.Context) ([]byte, error) {
	bufpool.Put(r.frame)
	r.have = nil
	_, payload, err := r.stream.Receive(ctx)
	r.frame = payload
	switch {
	case err == io.EOF:
		return nil, ais.Errorf(ais.Unavailable, "the node that has %q became unreachable", r.object.Name)
	case err != nil:
		return nil, err
	case len(payload) != r.due[0]:
		return nil, ais.Errorf(ais.Internal, "received %d bytes of %q, expected %d", len(payload), r.object.Name, r.due[0])
	}
	r.due = r.due[1:]
	return payload, nil
}

func (r *reader) Close() error {
	if r.stream == nil {
		return nil
	}
	return r.stream.Close()
}
