package member

import (
	"archive/tar"
	"errors"
	"io"
	"strings"
)

const (
	tarBlock   = 512
	tarMagicAt = 257
)

// tarStream is the uncompressed bytes of a tar archive.
type tarStream interface {
	io.Reader
	position() int64
}

func (s *scan) tar(stream tarStream) error {
	r := tar.NewReader(stream)
	var knownHeader int64 // the offset of the header after the last file that is not sparse
	for {
		h, err := nextHeader(r)
		switch {
		case err != nil && s.seen == 0 && stream.position() <= tarBlock && (err != io.EOF || stream.position() == 0):
			return errNoArchive
		case err == io.EOF:
			return nil
		case err != nil:
			return err
		}
		if err := s.count(); err != nil {
			return err
		}
		if !isFile(h) {
			continue
		}
		e := entry{offset: stream.position(), size: h.Size}
		if isSparse(h) {
			e.offset, e.flags = knownHeader, sparse
		} else {
			knownHeader = e.offset + padded(e.size)
		}
		if err := s.table.add([]byte(h.Name), e); err != nil {
			return err
		}
	}
}

// padded returns the bytes that content of a size takes in a tar.
func padded(size int64) int64 { return (size + tarBlock - 1) / tarBlock * tarBlock }

// nextHeader accepts any name, whatever GODEBUG says: names are not used as paths.
func nextHeader(r *tar.Reader) (*tar.Header, error) {
	h, err := r.Next()
	if errors.Is(err, tar.ErrInsecurePath) {
		err = nil
	}
	return h, err
}

func isFile(h *tar.Header) bool {
	return h.Name != "" && (h.Typeflag == tar.TypeReg || h.Typeflag == tar.TypeCont || h.Typeflag == tar.TypeGNUSparse)
}

func isSparse(h *tar.Header) bool {
	for name := range h.PAXRecords {
		if strings.HasPrefix(name, "GNU.sparse.") {
			return true
		}
	}
	return h.Typeflag == tar.TypeGNUSparse
}

// sparseContent returns the content of the first file with a name, with its holes filled. stream stands at a header.
func sparseContent(stream io.Reader, name string) (io.Reader, error) {
	r := tar.NewReader(stream)
	for {
		h, err := nextHeader(r)
		if err != nil || isFile(h) && h.Name == name {
			return r, err
		}
	}
}
