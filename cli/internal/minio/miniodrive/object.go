package miniodrive

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/tinylib/msgp/msgp"

	"github.com/ais/ais"
)

const (
	metaFile     = "xl.meta"
	folderSuffix = "__XLDIR__"

	magic       = "XL2 "
	metadataMax = 32 << 20 // of one key without its inline content, in the file and decoded: about 60,000 versions
	headBytes   = 4096     // what is read of an xl.meta at first; for most it is all
)

// Object is a key with its versions.
type Object struct {
	Key      string
	Versions []Version // the newest first; there may be none

	folder  string    // that has its xl.meta
	digest  uint64    // of the metadata of all versions
	bytes   int64     // of that metadata, in the file or decoded, whichever is more
	written time.Time // when the file last changed
}

// Version returns a version by its id, the newest one for "", or nil.
func (o *Object) Version(id string) *Version {
	for i := range o.Versions {
		if id == "" || o.Versions[i].ID == id {
			return &o.Versions[i]
		}
	}
	return nil
}

// Size adds up the key's versions.
func (o *Object) Size() Size {
	size := Size{Entries: int64(len(o.Versions))}
	for i := range o.Versions {
		size.Bytes += o.Versions[i].Size
	}
	return size
}

// Object reads a key. The error is of kind NotFound if there is none, and Corrupt if its metadata is damaged. The caller
// must not change the result.
func (d *Drive) Object(bucket, key string) (*Object, error) {
	if !isBucket(bucket) {
		return nil, errNoObject
	}
	if d.cache == nil {
		return d.object(bucket, key)
	}
	if o, ok := d.cache.objects.Get(bucket + "/" + key); ok {
		return o, nil
	}
	o, err := d.object(bucket, key)
	if err == nil && o.bytes > headBytes {
		d.cache.objects.Add(bucket+"/"+key, o, o.bytes)
	}
	return o, err
}

var errNoObject = ais.Errorf(ais.NotFound, "the drive has no such object")

// object reads a key below any folder.
func (d *Drive) object(base, key string) (*Object, error) {
	return d.objectWithin(base, key, math.MaxInt64)
}

// objectWithin is object, but returns nil and no error if the key takes more than limit bytes, in its xl.meta or decoded.
func (d *Drive) objectWithin(base, key string, limit int64) (*Object, error) {
	folder := base + "/" + key
	if trimmed, isFolder := strings.CutSuffix(folder, "/"); isFolder {
		folder = trimmed + folderSuffix
	}
	if key == "" || strings.HasSuffix(key, folderSuffix) || !isClean(folder) {
		return nil, errNoObject
	}
	file, info, err := d.openFile(folder + "/" + metaFile)
	if absent(err) {
		return nil, errNoObject
	}
	if err != nil {
		return nil, d.failure(err)
	}
	defer func() { _ = file.Close() }()
	if info.Size() > limit {
		return nil, nil
	}
	o, err := decodeObject(file, info.Size())
	if err != nil {
		return nil, d.failure(fmt.Errorf("%s: %w", metaFile, err))
	}
	if o.bytes > limit {
		return nil, nil
	}
	o.Key = key
	o.folder = folder
	o.written = info.ModTime()
	return o, nil
}

// isClean reports whether a path has no empty, . or .. element. It need not be UTF-8.
func isClean(path string) bool { return fs.ValidPath(strings.ToValidUTF8(path, "?")) }

// metaReader reads an xl.meta, whose start it holds.
type metaReader struct {
	file io.ReaderAt
	size int64
	head []byte
}

// at returns up to length bytes. Only the end of the file makes them fewer.
func (m *metaReader) at(offset, length int64) ([]byte, error) {
	end := min(offset+length, m.size)
	switch {
	case offset >= end:
		return nil, nil
	case end <= int64(len(m.head)):
		return m.head[offset:end], nil
	}
	b := make([]byte, end-offset)
	if n, err := m.file.ReadAt(b, offset); n < len(b) {
		return nil, err
	}
	return b, nil
}

func decodeObject(file io.ReaderAt, size int64) (_ *Object, err error) {
	const prefixBytes, sumBytes = 13, 5
	m := &metaReader{file: file, size: size}
	if m.head, err = m.at(0, headBytes); err != nil {
		return nil, err
	}
	if len(m.head) < prefixBytes || string(m.head[:4]) != magic {
		return nil, errors.New("it does not begin as such a file does")
	}
	if string(m.head[4:8]) != "\x01\x00\x03\x00" {
		return blockedBy(obstacleFormat), nil
	}
	length := int64(binary.BigEndian.Uint32(m.head[9:]))
	if prefixBytes+length+sumBytes > size {
		return nil, errors.New("it is truncated")
	}
	if length > metadataMax {
		return blockedBy(obstacleSize), nil
	}
	metadata, err := m.at(prefixBytes, length+sumBytes)
	if err != nil {
		return nil, err
	}
	digest := xxhash.Sum64(metadata[:length])
	if uint32(digest) != binary.BigEndian.Uint32(metadata[length+1:]) {
		return nil, errors.New("its checksum does not match")
	}
	versions, memory, err := decodeVersions(metadata[:length])
	if err != nil {
		return nil, err
	}
	return &Object{Versions: versions, digest: digest, bytes: max(length, memory)}, m.findInline(prefixBytes+length+sumBytes, versions)
}

// blockedBy returns a key that only MinIO can read.
func blockedBy(obstacle string) *Object { return &Object{Versions: []Version{{Obstacle: obstacle}}} }

func decodeVersions(metadata []byte) (versions []Version, memory int64, _ error) {
	const formatMax = 3
	in := &values{rest: metadata}
	in.number() // the format of the summaries, which are skipped
	format := in.number()
	count := in.number()
	if format > formatMax {
		return blockedBy(obstacleFormat).Versions, 0, nil
	}
	for ; count > 0; count-- {
		in.bytes()
		encoded := in.bytes()
		if in.err != nil {
			break
		}
		v, err := decodeVersion(encoded)
		if err != nil {
			return nil, 0, err
		}
		memory += v.memory()
		if memory > metadataMax {
			return blockedBy(obstacleSize).Versions, 0, nil
		}
		if !v.deleted {
			versions = append(versions, v)
		}
	}
	return versions, memory, in.err
}

// findInline notes where the file has the content of versions. It stops at damage, which a read of the others then reports.
func (m *metaReader) findInline(offset int64, versions []Version) error {
	const entryMax = 64 // an id, and the length of the content
	b, err := m.at(offset, entryMax)
	if len(b) == 0 || b[0] != 1 {
		return err
	}
	byID := make(map[string]*Version, len(versions))
	for i := range versions {
		byID[versions[i].ID] = &versions[i]
	}
	in := &values{rest: b[1:]}
	left := take(in, msgp.ReadMapHeaderBytes)
	offset += int64(len(b) - len(in.rest))
	for ; left > 0 && in.err == nil; left-- {
		if b, err = m.at(offset, entryMax); err != nil {
			return err
		}
		in.rest = b
		v := byID[string(in.bytes())]
		size := int64(take(in, msgp.ReadBytesHeader))
		offset += int64(len(b) - len(in.rest))
		if v != nil && in.err == nil && size > 0 {
			v.inline = &extent{offset: offset, size: size}
		}
		offset += size
	}
	return nil
}
