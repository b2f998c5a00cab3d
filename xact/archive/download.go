package archive

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"

	"github.com/minio/minio-go/v7"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/jobs/remote"
)

// resumesMax is how often in a row a download continues after its connection broke without any data.
const resumesMax = 3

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

// download reads a copy, and continues after a broken connection. Its reader verifies the content.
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
	for resumes := 0; ; resumes++ {
		if err := d.connect(); err != nil {
			return 0, err
		}
		n, err := d.body.Read(p[:min(int64(len(p)), d.size-d.offset)])
		if d.offset += int64(n); err != nil {
			d.close()
		}
		if n > 0 || err == nil {
			return n, d.moved(n)
		}
		if resumes == resumesMax {
			return 0, d.client.Error(err)
		}
	}
}

func (d *download) connect() error {
	if d.body != nil {
		return nil
	}
	var options minio.GetObjectOptions
	if d.offset > 0 {
		options.Set("Range", fmt.Sprintf("bytes=%d-", d.offset))
	}
	body, info, _, err := d.core.GetObject(d.ctx, d.at.Bucket, d.path, options)
	if remote.Code(err) == "InvalidObjectState" {
		return d.damaged("is itself archived there: restore it on the remote")
	}
	switch err = d.client.Error(err); {
	case ais.IsKind(err, ais.NotFound) && ais.NounOf(err) == ais.NounObject:
		return d.damaged("is missing")
	case err != nil:
		return err
	}
	if d.body = body; info.Size >= 0 && info.Size != d.size-d.offset {
		d.close()
		return d.damaged(fmt.Sprintf("has %d bytes instead of %d", d.offset+info.Size, d.size))
	}
	return nil
}

func (d *download) close() {
	if d.body != nil {
		_ = d.body.Close() // it was only read
		d.body = nil
	}
}
