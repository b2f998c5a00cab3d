package clusterstore

import (
	"context"
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/nodenet"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/objectio"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport"
)

const (
	routeCopyFor = "/objects/copy-for"
	routeOpen    = "/objects/open"
)

// openedMost bounds the objects that are read for other nodes at once; one more is refused as Unavailable.
const openedMost = 1024

// Serve answers other nodes by this node's target, if it has one. admit says whether a node may ask.
func (s *Store) Serve(m *transport.Mux, admit func(transport.Peer) error) {
	nodenet.Serve(m, func(from transport.Peer) error { return s.admit(from, admit) },
		deleteCall.Handle(s.serveDelete), handleForJob(s, deleteForCall, s.serveDelete), deleteAs.Handle(s.serveDeleteAs),
		abortCall.Handle(s.serveAbort), handleForJob(s, abortForCall, s.serveAbort), openSmallCall.Handle(s.serveOpenSmall),
		sumCall.Handle(s.serveSum))
	m.HandleStream(routeCopyFor, transport.Rule{InFlight: copiesMost}, func(ctx context.Context, from transport.Peer, stream transport.Stream) error {
		if err := s.admit(from, admit); err != nil {
			return err
		}
		return s.serveCopyFor(ctx, stream)
	})
	m.HandleStream(routePut, transport.Rule{InFlight: putsMost}, func(ctx context.Context, from transport.Peer, stream transport.Stream) error {
		if err := s.admit(from, admit); err != nil {
			return err
		}
		return s.servePut(ctx, stream)
	})
	m.HandleStream(routeOpen, transport.Rule{InFlight: openedMost}, func(ctx context.Context, from transport.Peer, stream transport.Stream) error {
		if err := s.admit(from, admit); err != nil {
			return err
		}
		return s.serveOpen(ctx, stream)
	})
}

// admit refuses with kind StaleMap: nothing was done, and the asker may try another node, or this one later.
func (s *Store) admit(from transport.Peer, admit func(transport.Peer) error) error {
	if err := admit(from); err != nil {
		return ais.Errorf(ais.StaleMap, "node %s is not in this node's cluster map: %w", from.Node, err)
	}
	if s.config.Own == nil {
		return ais.Errorf(ais.StaleMap, "this node is not a target and stores no objects")
	}
	return nil
}

func (s *Store) serveDelete(ctx context.Context, _ ais.NodeID, q deletion) ([]ais.DeleteOutcome, error) {
	b, err := s.config.Cluster.Bucket(q.bucket.id, q.bucket.revision)
	if err != nil {
		return nil, err
	}
	for _, r := range q.requests {
		r.Bucket = b
	}
	return s.deleteHere(ctx, q.requests), nil
}

func (s *Store) serveAbort(ctx context.Context, _ ais.NodeID, q upload) (rpc.None, error) {
	b, err := s.config.Cluster.Bucket(q.bucket.id, q.bucket.revision)
	if err == nil {
		err = s.config.Own.Abort(ctx, b, q.name, q.id)
	}
	return rpc.None{}, err
}

// serveOpen reads one object for another node: the first frame says which, each later one which bytes.
func (s *Store) serveOpen(ctx context.Context, stream transport.Stream) error {
	request, _, err := stream.Receive(ctx)
	if err != nil {
		return ended(err)
	}
	r, err := s.openAsked(ctx, request)
	if err != nil {
		return err
	}
	defer r.Close()
	if err := stream.Send(ctx, nil, describe(r).appendTo(nil)); err != nil {
		return err
	}
	for {
		request, _, err := stream.Receive(ctx)
		if err != nil {
			return ended(err)
		}
		offset, size, err := decodeRange(request)
		if err != nil {
			return err
		}
		if size > chunk || offset > r.Object().Size || size > r.Object().Size-offset {
			return ais.Errorf(ais.Invalid, "cannot read %d bytes at offset %d of an object of %d bytes", size, offset, r.Object().Size)
		}
		if err := sendRange(ctx, stream, r, offset, size); err != nil {
			return err
		}
	}
}

func sendRange(ctx context.Context, stream transport.Stream, r ais.ObjectReader, offset, size int64) error {
	buffer := bufpool.Get(int(size))
	defer bufpool.Put(buffer)
	if err := objectio.Fill(ctx, r, buffer, offset); err != nil {
		return err
	}
	return transport.SendBulk(ctx, stream, buffer)
}

func (s *Store) serveOpenSmall(ctx context.Context, _ ais.NodeID, q smallRequest) (smallReply, error) {
	r, err := s.openAsked(ctx, q.Open)
	if err != nil {
		return smallReply{}, err
	}
	reply := smallReply{Opened: describe(r).appendTo(nil)}
	return reply, r.Close()
}

// openAsked opens the object that another node has named.
func (s *Store) openAsked(ctx context.Context, request []byte) (ais.ObjectReader, error) {
	ref, name, v, err := decodeOpen(request)
	if err != nil {
		return nil, err
	}
	b, err := s.config.Cluster.Bucket(ref.id, ref.revision)
	if err != nil {
		return nil, err
	}
	return s.config.Own.Open(ctx, b, name, v)
}

// ended is nil where the asker has read what it wanted, or went away: there is nobody to tell.
func ended(err error) error {
	if err == io.EOF || ais.IsKind(err, ais.Unavailable) || ais.IsKind(err, ais.Canceled) {
		return nil
	}
	return err
}

// describe is all of an object but the bytes that are read later.
func describe(r ais.ObjectReader) *opened {
	o := &opened{object: *r.Object(), inline: r.Inline()}
	for n := 1; n <= o.object.PartCount; n++ {
		_, size, ok := r.Part(n)
		if !ok {
			break
		}
		o.parts = append(o.parts, size)
	}
	if o.object.Size == 0 {
		o.inline = []byte{}
	}
	return o
}
