package tarspool

import (
	"archive/tar"
	"bufio"
	"bytes"
	"compress/bzip2"
	"errors"
	"io"
	"strings"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/s2"
	"github.com/klauspost/compress/zstd"

	"github.com/ais/ais"
)

const (
	bufferBytes = 64 << 10
	// zstdWindowMax bounds the memory of one upload. The zstd command stays within it up to level 20.
	zstdWindowMax = 32 << 20
)

// File is an empty temporary file that limits its own size. Write appends.
type File interface {
	io.Writer
	io.ReaderAt
}

// Spool is a complete tar file whose members are regular files and directories. Symbolic links have no content, and are skipped.
type Spool struct {
	file File
	size int64
}

// Fill reads an upload to its end. It stops at the first error of check, before it has read that member's content.
// A malformed upload is Invalid; the errors of the upload, the file and check are returned unchanged.
func Fill(file File, upload io.Reader, check func(*tar.Header) error) (*Spool, error) {
	source := &watched{from: upload}
	s := &Spool{file: file}
	err := s.fill(source, check)
	if source.err != nil {
		return nil, source.err
	}
	return s, err
}

func (s *Spool) fill(upload io.Reader, check func(*tar.Header) error) error {
	plain, err := decompress(bufio.NewReaderSize(upload, bufferBytes))
	if err != nil {
		return malformed(err)
	}
	kept := bufio.NewWriterSize(s.file, bufferBytes)
	counted := &watched{from: io.TeeReader(plain, kept)}
	err = eachMember(counted, check)
	if err == nil {
		_, err = io.Copy(padding{}, counted) // a compressed stream ends with its checksum
		err = malformed(err)
	}
	if err := kept.Flush(); err != nil {
		return err
	}
	s.size = counted.size
	return err
}

// Walk calls visit for the members in order. Their contents may be read later, and concurrently.
func (s *Spool) Walk(visit func(*tar.Header, io.Reader) error) error {
	whole := io.NewSectionReader(s.file, 0, s.size)
	return eachMember(whole, func(h *tar.Header) error {
		offset, err := whole.Seek(0, io.SeekCurrent)
		if err != nil {
			return err
		}
		return visit(h, io.NewSectionReader(s.file, offset, h.Size))
	})
}

func eachMember(from io.Reader, visit func(*tar.Header) error) error {
	archive := tar.NewReader(from)
	for {
		h, err := archive.Next()
		switch {
		case err == io.EOF:
			return nil
		case err != nil:
			return malformed(err)
		case h.Typeflag == tar.TypeXGlobalHeader, h.Typeflag == tar.TypeSymlink:
			continue
		case h.Typeflag == tar.TypeDir:
			h.Size = 0
		case h.Typeflag != tar.TypeReg || sparse(h):
			return ais.Errorf(ais.Invalid, "the member %.200q is a hard link, a device or a sparse file", h.Name)
		case strings.HasSuffix(h.Name, "/"): // minio-py writes every member as a file
			if h.Size > 0 {
				return ais.Errorf(ais.Invalid, "the member %.200q has the name of a directory, but is not empty", h.Name)
			}
			h.Typeflag = tar.TypeDir
		}
		if err := visit(h); err != nil {
			return err
		}
	}
}

func sparse(h *tar.Header) bool {
	for name := range h.PAXRecords {
		if strings.HasPrefix(name, "GNU.sparse.") {
			return true
		}
	}
	return false
}

// decompress recognizes a format by its first bytes. A plain tar file begins with a name, which can be any text.
func decompress(from *bufio.Reader) (io.Reader, error) {
	magic, err := from.Peek(10)
	switch {
	case err != nil && err != io.EOF:
		return nil, err
	case bytes.HasPrefix(magic, []byte("\x1f\x8b")):
		return gzip.NewReader(from)
	case bytes.HasPrefix(magic, []byte("\xff\x06\x00\x00")):
		return s2.NewReader(from), nil
	case bytes.HasPrefix(magic, []byte("BZh")) && bytes.HasSuffix(magic, []byte("1AY&SY")): // the stream's, and its first block's
		return bzip2.NewReader(from), nil
	case bytes.HasPrefix(magic, []byte("\x28\xb5\x2f\xfd")): // with one decoder it starts no goroutine, and needs no Close
		return zstd.NewReader(from, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true), zstd.WithDecoderMaxMemory(zstdWindowMax))
	}
	return from, nil
}

func malformed(err error) error {
	if err == nil {
		return nil
	}
	return ais.Errorf(ais.Invalid, "the body is not a tar file, either plain or compressed with gzip, bzip2, zstd or S2: %w", err)
}

// padding takes what follows the end of an archive. Anything but zeros may be members that would be left out.
type padding struct{}

func (padding) Write(p []byte) (int, error) {
	if len(bytes.Trim(p, "\x00")) > 0 {
		return 0, errors.New("data follows its end")
	}
	return len(p), nil
}

// watched counts the bytes of a reader, and keeps its failure.
type watched struct {
	from io.Reader
	size int64
	err  error
}

func (w *watched) Read(p []byte) (int, error) {
	n, err := w.from.Read(p)
	w.size += int64(n)
	if err != nil && err != io.EOF {
		w.err = err
	}
	return n, err
}
