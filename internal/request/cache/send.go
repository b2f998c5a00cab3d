package cache

import (
	"bytes"
	"context"
	"crypto/md5"
	"errors"
	"io"
	"maps"
	"net/http"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/jobs/remote"
)

const (
	// A body of up to repeatBytes is sent from memory, with its MD5, and again after a failure.
	repeatBytes = 256 << 10
	// A body of unknown size goes in parts of bufferBytes, from at most buffersMax buffers of a node. Further ones wait.
	bufferBytes = 16 << 20
	buffersMax  = 8
)

// send stores a body of size bytes, or of -1, on the remote. The object appears there only after seal has accepted the body.
func (w *write) send(ctx context.Context, buffers chan struct{}, header http.Header, body io.Reader, size int64, seal func() error) (remote.Receipt, error) {
	if size > ais.PartMax {
		left := size
		return w.sendParts(ctx, header, seal, func() (remote.Content, error) {
			n := min(left, ais.PartMax)
			left -= n
			return remote.Stream(body, n), nil
		})
	}
	if size < 0 {
		select {
		case buffers <- struct{}{}:
			defer func() { <-buffers }()
		case <-ctx.Done():
			return remote.Receipt{}, canceled(ctx)
		}
		parts := &buffered{body: body}
		first, err := parts.next()
		if err != nil {
			return remote.Receipt{}, err
		}
		if !parts.ended {
			pending := true
			return w.sendParts(ctx, header, seal, func() (remote.Content, error) {
				if pending {
					pending = false
					return first, nil
				}
				return parts.next()
			})
		}
		body, size = first.Body, first.Size
	}
	content, err := sealedContent(body, size, len(w.conditions) == 0, seal) // a repeat could fail on its own first try
	if err != nil {
		return remote.Receipt{}, err
	}
	maps.Copy(header, w.conditions)
	return w.remote.Send(ctx, w.prefix+w.key, header, content)
}

// sendParts makes a multipart object. next returns an empty content after the last part.
func (w *write) sendParts(ctx context.Context, header http.Header, seal func() error, next func() (remote.Content, error)) (receipt remote.Receipt, err error) {
	key := w.prefix + w.key
	id, err := w.remote.CreateUpload(ctx, key, header)
	if err != nil {
		return receipt, err
	}
	defer func() {
		if err != nil {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), answerMax)
			defer cancel()
			_ = w.remote.Abort(ctx, key, id) // a failure costs only space
		}
	}()
	var parts []remote.Part
	for {
		content, err := next()
		switch {
		case err != nil:
			return receipt, err
		case content.Size == 0:
			if err := seal(); err != nil {
				return receipt, err
			}
			receipt.ETag, err = w.remote.Join(ctx, key, id, parts, w.conditions)
			return receipt, err
		case len(parts) == ais.PartsMax:
			return receipt, ais.NounErrorf(ais.Invalid, ais.NounSize, "an upload of this size to a cached bucket needs a Content-Length")
		}
		sent, err := w.remote.SendPart(ctx, key, id, len(parts)+1, content)
		if err != nil {
			return receipt, err
		}
		parts = append(parts, remote.Part{Number: len(parts) + 1, ETag: sent.ETag})
	}
}

// buffered cuts a body into parts, each of which is valid until the next.
type buffered struct {
	body   io.Reader
	buffer bytes.Buffer
	ended  bool
}

func (b *buffered) next() (remote.Content, error) {
	if b.buffer.Reset(); !b.ended {
		_, err := io.CopyN(&b.buffer, b.body, bufferBytes)
		if b.ended = err == io.EOF; err != nil && !b.ended { // a wrapped EOF is a broken connection
			return remote.Content{}, err
		}
	}
	return inMemory(b.buffer.Bytes()), nil
}

func inMemory(p []byte) remote.Content {
	return remote.Content{Body: bytes.NewReader(p), Size: int64(len(p)), MD5: md5.Sum(p)}
}

// sealedContent returns a body whose last bytes are sent only if seal accepts it.
func sealedContent(body io.Reader, size int64, mayRepeat bool, seal func() error) (remote.Content, error) {
	s := &sealing{body: body, left: size, seal: seal}
	switch {
	case size == 0:
		return inMemory(nil), seal()
	case size > repeatBytes || !mayRepeat:
		return remote.Stream(s, size), nil
	}
	p := make([]byte, size)
	_, err := io.ReadFull(s, p)
	return inMemory(p), err
}

type sealing struct {
	body io.Reader
	left int64
	seal func() error
}

func (s *sealing) Read(p []byte) (int, error) {
	if s.left == 0 {
		return 0, io.EOF
	}
	n, err := s.body.Read(p[:min(int64(len(p)), s.left)])
	if s.left -= int64(n); s.left == 0 && (err == nil || err == io.EOF) {
		err = s.seal()
	}
	if _, hasKind := errors.AsType[*ais.Error](err); !hasKind && (errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)) {
		err = ais.NounErrorf(ais.Invalid, ais.NounBody, "the body lacks %d bytes: %w", s.left, io.ErrUnexpectedEOF)
	}
	if err != nil {
		return 0, err
	}
	return n, nil
}
