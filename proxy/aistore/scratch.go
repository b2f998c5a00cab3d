package aistore

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"io"
	"path/filepath"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
)

// The limits of one node's Scratch.
const (
	scratchBytesMax = 5 << 30
	scratchFilesMax = 1024
	appendIdleMax   = time.Hour
)

// scratchStepBytes is the unit in which a file reserves space.
const scratchStepBytes = 1 << 20

// Scratch holds a node's temporary files. They have no names, so a crash leaves none behind, and they are encrypted with
// keys that exist only in memory, because their buckets may be encrypted.
type Scratch struct {
	fs       disk.FS
	dir      string
	bytesMax int64

	mu      sync.Mutex
	files   int
	bytes   int64               // reserved by the files
	appends map[string]*pending // by id; without those that a request is using
	uploads map[ais.WriteID]*smallParts
}

// NewScratch returns a Scratch that keeps its files in dir.
func NewScratch(fsys disk.FS, dir string) *Scratch {
	return &Scratch{fs: fsys, dir: dir, bytesMax: scratchBytesMax, appends: map[string]*pending{}, uploads: map[ais.WriteID]*smallParts{}}
}

// Run drops what abandoned appends and uploads have left, and all of that when ctx ends.
func (s *Scratch) Run(ctx context.Context) error {
	for flow.Sleep(ctx, time.Minute) == nil {
		s.dropIdle(appendIdleMax)
		s.dropIdleUploads(appendIdleMax)
	}
	s.dropIdle(0)
	s.dropIdleUploads(0)
	return nil
}

// create returns an empty file, which the caller closes.
func (s *Scratch) create() (*scratchFile, error) {
	key := make([]byte, 32)
	_, _ = rand.Read(key) // it never fails
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	name := filepath.Join(s.dir, "scratch-"+rand.Text())
	file, err := s.fs.OpenFile(name, disk.Create)
	if err != nil {
		return nil, fmt.Errorf("create a temporary file: %w", err)
	}
	err = s.fs.Remove(name)
	if err == nil {
		err = s.reserve(1, 0)
	}
	if err != nil {
		_ = file.Close() // it is empty
		return nil, err
	}
	return &scratchFile{scratch: s, file: file, block: block}, nil
}

// reserve takes at most half of the free space, because the node's Raft log is on the same disk.
func (s *Scratch) reserve(files int, bytes int64) error {
	usage, err := s.fs.Usage(s.dir)
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if limit := min(s.bytesMax, (usage.Free+s.bytes)/2); s.bytes+bytes > limit || s.files+files > scratchFilesMax {
		return ais.Errorf(ais.Exhausted, "this node holds at most %d bytes in %d bulk uploads, unflushed appends and unstreamed batches: "+
			"put whole objects, or stream the batch", limit, scratchFilesMax)
	}
	s.files, s.bytes = s.files+files, s.bytes+bytes
	return nil
}

// scratchFile is a temporary file for one goroutine at a time.
type scratchFile struct {
	scratch  *Scratch
	file     disk.File
	block    cipher.Block
	size     int64
	reserved int64
	buffer   []byte
}

// Write appends to the file.
func (f *scratchFile) Write(p []byte) (int, error) {
	if lack := f.size + int64(len(p)) - f.reserved; lack > 0 {
		lack = max(lack, scratchStepBytes)
		if err := f.scratch.reserve(0, lack); err != nil {
			return 0, err
		}
		f.reserved += lack
	}
	f.buffer = append(f.buffer[:0], p...)
	f.keystream(f.size).XORKeyStream(f.buffer, f.buffer)
	n, err := f.file.WriteAt(f.buffer, f.size)
	f.size += int64(n)
	return n, err
}

// truncate drops the content from an offset on, and frees its space.
func (f *scratchFile) truncate(size int64) error {
	f.size = size
	if err := f.file.Truncate(size); err != nil {
		return fmt.Errorf("truncate a temporary file: %w", err)
	}
	f.scratch.mu.Lock()
	defer f.scratch.mu.Unlock()
	f.scratch.bytes, f.reserved = f.scratch.bytes-f.reserved+size, size
	return nil
}

// keystream returns the AES-CTR stream from an offset on. The key belongs to this file alone, so the counter starts at zero.
func (f *scratchFile) keystream(offset int64) cipher.Stream {
	var counter, skipped [aes.BlockSize]byte
	binary.BigEndian.PutUint64(counter[8:], uint64(offset/aes.BlockSize))
	stream := cipher.NewCTR(f.block, counter[:])
	stream.XORKeyStream(skipped[:], skipped[:offset%aes.BlockSize])
	return stream
}

// content reads the file from its start.
func (f *scratchFile) content() io.Reader { return f.section(0, f.size) }

func (f *scratchFile) section(offset, size int64) io.Reader {
	return cipher.StreamReader{S: f.keystream(offset), R: io.NewSectionReader(f.file, offset, size)}
}

// Close frees the file's space.
func (f *scratchFile) Close() error {
	f.scratch.mu.Lock()
	f.scratch.files, f.scratch.bytes = f.scratch.files-1, f.scratch.bytes-f.reserved
	f.scratch.mu.Unlock()
	return f.file.Close()
}
