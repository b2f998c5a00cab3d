package remote

import (
	"bytes"
	"fmt"
	"hash"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/checksum"
)

// A body with a trailing checksum travels in S3's encoding aws-chunked:
//
//	SIZE IN HEX \r\n BYTES \r\n  …  0 \r\n NAME:CHECKSUM \r\n \r\n
const (
	trailerChunk     = 256 << 10
	trailerAlgorithm = ais.ChecksumCRC64NVME
)

func announceTrailer(h http.Header, size int64) {
	h.Set("Content-Encoding", strings.TrimPrefix(h.Get("Content-Encoding")+",aws-chunked", ","))
	h.Set("X-Amz-Decoded-Content-Length", strconv.FormatInt(size, 10))
	h.Set("X-Amz-Trailer", checksum.Header(trailerAlgorithm))
}

func chunkHead(size int64) string { return fmt.Sprintf("%x\r\n", size) }

func trailerOf(sum []byte) string {
	return chunkHead(0) + checksum.Header(trailerAlgorithm) + ":" + checksum.Encode(sum) + "\r\n\r\n"
}

// chunkedSize returns how many bytes travel for a body.
func chunkedSize(size int64) int64 {
	framing := func(chunk int64) int64 { return int64(len(chunkHead(chunk)) + len("\r\n")) }
	total := size + size/trailerChunk*framing(trailerChunk)
	if size%trailerChunk > 0 {
		total += framing(size % trailerChunk)
	}
	return total + int64(len(trailerOf(make([]byte, checksum.Size(trailerAlgorithm)))))
}

// chunker encodes a body that is not empty.
type chunker struct {
	body    io.Reader
	left    int64
	sum     hash.Hash
	encoded bytes.Buffer
}

func newChunker(body io.Reader, size int64) *chunker {
	sum := checksum.New(trailerAlgorithm)
	return &chunker{body: io.TeeReader(body, sum), left: size, sum: sum}
}

func (c *chunker) Read(p []byte) (int, error) {
	if c.encoded.Len() > 0 || c.left == 0 {
		return c.encoded.Read(p)
	}
	size := min(c.left, trailerChunk)
	c.encoded.WriteString(chunkHead(size))
	if _, err := c.encoded.ReadFrom(io.LimitReader(c.body, size)); err != nil {
		return 0, err
	}
	c.encoded.WriteString("\r\n")
	c.left -= size
	if c.left == 0 {
		c.encoded.WriteString(trailerOf(c.sum.Sum(nil)))
	}
	return c.encoded.Read(p)
}
