package cache

import (
	"context"
	"errors"
	"io"
	"net/http"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/remote"
)

// send stores the plain body of a write on the remote. The object appears there only after seal has accepted the body.
func (w *write) send(ctx context.Context, r *ais.PutRequest, header http.Header, body io.Reader, seal func() error) (remote.Receipt, error) {
	body, err := sealed(body, r.Size, seal)
	if err != nil {
		return remote.Receipt{}, err
	}
	t := remote.Transfer{Key: w.prefix + w.key, Header: header, Conditions: w.conditions, Body: body, Size: r.Size}
	if r.Origin == ais.OriginPut && r.Size >= 0 {
		t.MD5 = r.Declared.ETag.Sum
	}
	if r.Size > ais.PartMax { // a smaller PUT stays one request, because clients compare its ETag with their MD5
		t.Parts = remote.Split(r.Size)
	}
	return w.remote.Send(ctx, t)
}

// sealed returns a body of size bytes, or of -1, that ends only if seal accepts it. One of a known size withholds its last bytes until then.
func sealed(body io.Reader, size int64, seal func() error) (io.Reader, error) {
	s := &sealing{body: body, left: size, seal: seal}
	if size == 0 {
		return s, seal()
	}
	return s, nil
}

type sealing struct {
	body io.Reader
	left int64 // negative while an unknown number is
	seal func() error
}

func (s *sealing) Read(p []byte) (int, error) {
	sized := s.left > 0
	if s.left == 0 {
		return 0, io.EOF
	}
	if sized {
		p = p[:min(int64(len(p)), s.left)]
	}
	n, err := s.body.Read(p)
	s.left -= int64(n)
	if !sized && err == io.EOF { // a wrapped EOF is a broken connection
		s.left = 0
	}
	if s.left == 0 && (err == nil || err == io.EOF) {
		err = s.seal()
	}
	if _, hasKind := errors.AsType[*ais.Error](err); !hasKind && (errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)) {
		err = ais.NounErrorf(ais.Invalid, ais.NounBody, "the body ends too early: %w", io.ErrUnexpectedEOF)
	}
	if err != nil {
		return 0, err
	}
	return n, nil
}
