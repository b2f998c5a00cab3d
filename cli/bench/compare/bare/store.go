package main

import (
	"errors"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"

	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume/format"
)

const (
	pieceBytes = 1 << 20   // are written at once
	blockBytes = 256 << 10 // are read at once, and share a hash
	// reservedBytes of each file are preallocated, which makes syncs cheaper.
	reservedBytes = 1 << 30
)

// piece is a part of an object. Its data is from bufpool.
type piece struct {
	key           string
	offset, total int
	data          []byte
}

type blockKey struct {
	key    string
	offset int
}

type block struct {
	file        disk.File
	at          int64
	size, total int
	hash        uint64
}

// appendFile is written at its end, and read through the page cache.
type appendFile struct {
	writing, reading disk.File
	end              atomic.Int64
}

// store writes whole pieces with direct I/O. Smaller ones share a write and a sync.
type store struct {
	small, large appendFile
	queue        chan queued

	mu     sync.RWMutex
	blocks map[blockKey]block
}

type queued struct {
	piece
	done func()
}

func openStore(name string) (*store, error) {
	s := &store{queue: make(chan queued, 1024), blocks: map[blockKey]block{}}
	if err := errors.Join(s.small.open(name+".small", 0), s.large.open(name+".large", disk.Direct)); err != nil {
		return nil, err
	}
	go s.writeSmall()
	return s, nil
}

func (f *appendFile) open(name string, flags disk.Flag) (err error) {
	if f.writing, err = disk.OS().OpenFile(name, disk.Create|flags); err != nil {
		return err
	}
	f.reading, err = disk.OS().OpenFile(name, disk.ReadOnly)
	return errors.Join(err, f.writing.Preallocate(0, reservedBytes))
}

// put calls done when a piece is written. The last piece of an object makes all of it durable.
func (s *store) put(p piece, done func()) {
	if len(p.data) < pieceBytes {
		s.queue <- queued{p, done}
		return
	}
	go func() {
		at := s.large.end.Add(pieceBytes) - pieceBytes
		s.index(p, &s.large, at)
		_, err := s.large.writing.WriteAt(p.data, at) // Go aligns a buffer of this size to a page
		if check(err); p.offset+2*pieceBytes > p.total {
			check(s.large.writing.Sync())
		}
		done()
	}()
}

func (s *store) writeSmall() {
	var group []queued
	var buffers [][]byte
	for first := range s.queue {
		runtime.Gosched() // others may add to this sync
		for group = append(group[:0], first); len(s.queue) > 0; {
			group = append(group, <-s.queue)
		}
		from := s.small.end.Load()
		buffers = buffers[:0]
		for _, q := range group {
			s.index(q.piece, &s.small, s.small.end.Add(int64(len(q.data)))-int64(len(q.data)))
			buffers = append(buffers, q.data)
		}
		_, err := s.small.writing.WriteVec(buffers, from)
		check(errors.Join(err, s.small.writing.Sync()))
		for _, q := range group {
			q.done()
		}
	}
}

func (s *store) index(p piece, f *appendFile, at int64) {
	for from := 0; from < len(p.data); from += blockBytes {
		data := p.data[from:min(from+blockBytes, len(p.data))]
		b := block{f.reading, at + int64(from), len(data), p.total, format.HashBlock(data)}
		s.mu.Lock()
		s.blocks[blockKey{p.key, p.offset + from}] = b
		s.mu.Unlock()
	}
}

// get returns the verified block at a piece's offset. Its total is 0 if there is none.
func (s *store) get(p piece) piece {
	s.mu.RLock()
	b, ok := s.blocks[blockKey{p.key, p.offset}]
	s.mu.RUnlock()
	if !ok {
		return piece{}
	}
	data := bufpool.Get(b.size)
	_, err := b.file.ReadAt(data, b.at)
	if check(err); format.HashBlock(data) != b.hash {
		check(fmt.Errorf("object %s is damaged at %d", p.key, p.offset))
	}
	return piece{offset: p.offset, total: b.total, data: data}
}
