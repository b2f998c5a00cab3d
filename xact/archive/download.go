package archive

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/remote"
)

// verify reads a copy and compares it with the hash of the stored bytes.
func (s *store) verify(ctx context.Context, c remoteCopy, size int64, want [sha256.Size]byte) error {
	d, hash := s.open(ctx, c, size), sha256.New()
	defer d.close()
	if _, err := io.Copy(hash, d); err != nil {
		return err
	}
	if [sha256.Size]byte(hash.Sum(nil)) != want {
		return s.damaged("reads back with another SHA-256")
	}
	return nil
}

// download reads a copy. Its reader verifies the content.
type download struct {
	*store
	ctx          context.Context
	path         string
	offset, size int64
	body         io.ReadCloser
}

func (s *store) open(ctx context.Context, c remoteCopy, size int64) *download {
	return &download{store: s, ctx: ctx, path: s.path(c), size: size}
}

func (d *download) Read(p []byte) (int, error) {
	if d.offset == d.size {
		return 0, io.EOF
	}
	if err := d.connect(); err != nil {
		return 0, err
	}
	n, err := d.body.Read(p)
	d.offset += int64(n)
	if err != nil && d.offset < d.size {
		return n, d.judge(err)
	}
	return n, d.moved(n)
}

func (d *download) connect() error {
	if d.body != nil {
		return nil
	}
	body, err := d.remote.Fetch(d.ctx, d.path, d.size)
	if err != nil {
		return d.judge(err)
	}
	d.body = body
	return nil
}

// judge turns the error of a read into errDamaged, if the remote works and the copy does not.
func (s *store) judge(err error) error {
	size, wrongSize := errors.AsType[*remote.SizeError](err)
	switch {
	case wrongSize:
		return s.damaged(size.Error())
	case remote.VerdictOf(err) == remote.Absent:
		return s.damaged("is missing")
	case ais.NounOf(err) == remote.NounArchived:
		return s.damaged("is itself archived there: restore it on the remote")
	case ais.NounOf(err) == remote.NounFailing:
		return s.damaged("cannot be read: " + err.Error())
	}
	return err
}

func (s *store) checkSize(got, want int64) error {
	if got < 0 || got == want {
		return nil
	}
	return s.judge(&remote.SizeError{Got: got, Want: want})
}

func (d *download) close() {
	if d.body != nil {
		_ = d.body.Close() // it was only read
		d.body = nil
	}
}
