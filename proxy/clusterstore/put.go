package clusterstore

import (
	"context"
	"encoding/binary"
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/proxy/events/watch"
)

const (
	routePut      = "/objects/put"
	putsMost      = 1024
	putFrameBytes = 128 << 10
)

// Put stores an object at its home. The request has a known size and Declared, and no condition, time or Reuse.
// Put waits for a home only until one begins to read the body. It never fails with StaleMap.
func (s *Store) Put(ctx context.Context, r *ais.PutRequest) error {
	once := &singleUse{request: r}
	attempt := *r
	attempt.Body = once
	attempt.Seal = once.seal
	w := wait{s: s}
	defer w.end()
	for {
		changed := s.config.Cluster.Changed()
		err := s.putOnce(ctx, &attempt)
		if err == nil || !passing(err) {
			return err
		}
		if once.used || !w.again(ctx, changed) {
			return ais.Errorf(ais.Unavailable, "%w", err)
		}
	}
}

// singleUse notes when a request can no longer be repeated.
type singleUse struct {
	request *ais.PutRequest
	used    bool
}

func (u *singleUse) Read(p []byte) (int, error) {
	u.used = true
	return u.request.Body.Read(p)
}

func (u *singleUse) seal() (ais.Attributes, error) {
	u.used = true
	return u.request.Seal()
}

func (s *Store) putOnce(ctx context.Context, r *ais.PutRequest) error {
	m := s.config.Cluster.Map()
	home, err := s.home(m, r.Bucket, r.Name)
	if err != nil {
		return err
	}
	if home == s.config.Self && s.config.Own != nil {
		_, err := s.config.Own.Put(ctx, r)
		return err
	}
	to, err := s.address(home)
	if err != nil {
		return err
	}
	ctx, stop := s.until(ctx, func(newest *cmap.Map) bool {
		current, _ := s.home(newest, r.Bucket, r.Name)
		return current != home
	})
	defer stop()
	stream, err := s.config.Network.Open(ctx, to, routePut)
	if err != nil {
		return err
	}
	defer func() { _ = stream.Close() }() // the home has answered, or discards the object
	return sendPut(ctx, stream, r)
}

// sendPut answers each of the home's frames with a piece of the body, and the one after the last piece with the final
// attributes. The home's next frame confirms the write.
func sendPut(ctx context.Context, stream transport.Stream, r *ais.PutRequest) error {
	exchange := func(payload []byte) error {
		if err := stream.Send(ctx, nil, payload); err != nil {
			return err
		}
		_, _, err := stream.Receive(ctx)
		return unfinished(err)
	}
	who, _ := watch.RequesterOf(ctx)
	if err := exchange(appendPut(nil, r, who)); err != nil {
		return err
	}
	piece := make([]byte, min(r.Size, putFrameBytes))
	for left := r.Size; left > 0; left -= int64(len(piece)) {
		piece = piece[:min(left, putFrameBytes)]
		if _, err := io.ReadFull(r.Body, piece); err != nil {
			return err
		}
		if err := exchange(piece); err != nil {
			return err
		}
	}
	sealed, err := r.Seal()
	if err != nil {
		return err
	}
	return exchange(format.AppendMeta(nil, &format.Meta{Attributes: sealed}))
}

// unfinished keeps the end of a stream from being taken for the end of a body.
func unfinished(err error) error {
	if err == io.EOF {
		return ais.Errorf(ais.Unavailable, "the other node has ended an unfinished write")
	}
	return err
}

func appendPut(b []byte, r *ais.PutRequest, who watch.Requester) []byte {
	b = appendBlob(appendHead(b, r.Bucket), r.Name)
	b = binary.AppendUvarint(b, uint64(r.Size))
	b = appendBlob(b, format.AppendMeta(nil, &format.Meta{Attributes: *r.Declared}))
	b = appendBlob(b, who.Principal)
	b = appendBlob(b, who.SourceIP)
	return appendBlob(b, who.RequestID)
}

// servePut stores one object for another node, which has authorized it.
func (s *Store) servePut(ctx context.Context, stream transport.Stream) error {
	_, request, err := stream.Receive(ctx)
	if err != nil {
		return ended(err)
	}
	d := decode(request)
	ref := d.ref()
	r := &ais.PutRequest{Name: d.name(), Size: d.size()}
	meta := d.blob()
	who := watch.Requester{Principal: d.text(), SourceIP: d.text(), RequestID: d.text(), Node: stream.Peer().Node}
	if err := d.end("put"); err != nil {
		return err
	}
	declared, err := decodeAttributes(meta)
	if err != nil {
		return err
	}
	if r.Bucket, err = s.config.Cluster.Bucket(ref.id, ref.revision); err != nil {
		return err
	}
	if who.Principal != "" {
		ctx = watch.WithRequester(ctx, who)
	}
	body := &pulledBody{ctx: ctx, stream: stream, left: r.Size}
	r.Declared = &declared
	r.Body = body
	r.Seal = body.seal
	if _, err := s.config.Own.Put(ctx, r); err != nil {
		return err
	}
	return stream.Send(ctx, nil, []byte{codecVersion})
}

func decodeAttributes(b []byte) (ais.Attributes, error) {
	meta, err := format.DecodeMeta(b)
	if err != nil {
		return ais.Attributes{}, ais.Errorf(ais.Invalid, "malformed attributes from another node: %w", err)
	}
	return meta.Attributes, nil
}

// pulledBody is the home's side of sendPut.
type pulledBody struct {
	ctx    context.Context
	stream transport.Stream
	piece  []byte // received and not yet read
	left   int64  // bytes not yet read
}

func (b *pulledBody) Read(p []byte) (n int, err error) {
	if b.left <= 0 {
		return 0, io.EOF
	}
	if len(b.piece) == 0 {
		if b.piece, err = b.pull(); err != nil {
			return 0, err
		}
	}
	n = copy(p, b.piece)
	b.piece = b.piece[n:]
	b.left -= int64(n)
	return n, nil
}

func (b *pulledBody) seal() (ais.Attributes, error) {
	if b.left != 0 || len(b.piece) > 0 {
		return ais.Attributes{}, ais.Errorf(ais.Invalid, "a body from another node does not have its declared size")
	}
	meta, err := b.pull()
	if err != nil {
		return ais.Attributes{}, err
	}
	return decodeAttributes(meta)
}

func (b *pulledBody) pull() ([]byte, error) {
	if err := b.stream.Send(b.ctx, nil, []byte{codecVersion}); err != nil {
		return nil, err
	}
	_, payload, err := b.stream.Receive(b.ctx)
	return payload, unfinished(err)
}
