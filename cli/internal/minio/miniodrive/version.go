package miniodrive

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/tinylib/msgp/msgp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/checksum"
)

// NullVersion is the id of a version that was written without versioning.
const NullVersion = "null"

// Version is one version of a key, or a delete marker.
type Version struct {
	ID       string
	Modified time.Time
	Marker   bool
	Size     int64
	ETag     string
	Parts    []Part
	Tags     string       // as the query of a URL
	Headers  []ais.Pair   // content headers, user metadata and locks, with names in lower case
	Checksum ais.Checksum // the additional checksum of a single-part object

	// Obstacle says why only MinIO can read the content, such as "encrypted". It is usually "".
	Obstacle string

	deleted    bool           // it only awaits its removal from a tier or a replica
	compressed bool           // each part is an S2 stream
	plainSize  *int64         // of compressed content, if it is recorded
	indexes    map[int]string // of the S2 streams of large parts, by position
	dataDir    string
	blockSize  int64
	inline     *extent // in xl.meta; nil if the parts have files
}

// Part is one part of a version. The numbers may have gaps.
type Part struct {
	Number, Size int64
	stored       int64 // bytes on the drive, without the hashes
}

// Saved returns the part of Size that compression saves on the drive. It can be negative.
func (p Part) Saved() int64 { return p.Size - p.stored }

type extent struct{ offset, size int64 }

// The values of Version.Obstacle.
const (
	obstacleEncrypted = "encrypted"
	obstacleTiered    = "in a remote tier"
	obstacleFormat    = "in a format that ais does not read"
	obstacleSize      = "a key with more than 32 MiB of metadata"
)

const (
	typeObject = 1
	typeMarker = 2

	blockSizeMax = 16 << 20 // MinIO uses 1 MiB
	fieldsMax    = 4096     // of the metadata of a version
)

// memory estimates the bytes that a decoded version takes. A part has 24, but may have only 2 in the file.
func (v *Version) memory() int64 {
	const versionBytes, partBytes, headerBytes = 320, 24, 32
	bytes := versionBytes + len(v.ETag) + len(v.Tags) + cap(v.Parts)*partBytes + cap(v.Headers)*headerBytes
	for _, h := range v.Headers {
		bytes += len(h.Name) + len(h.Value)
	}
	for _, index := range v.indexes {
		bytes += headerBytes + len(index)
	}
	return int64(bytes)
}

func decodeVersion(encoded []byte) (Version, error) {
	var v Version
	var kind int64
	var err error
	in := &values{rest: encoded}
	in.fields(func(name string) {
		switch name {
		case "Type":
			kind = in.number()
		case "V2Obj", "DelObj":
			if !in.null() {
				v = Version{Marker: name == "DelObj"}
				err = v.decode(in)
			}
		default:
			in.skip()
		}
	})
	switch {
	case in.err != nil || err != nil:
		return v, cmp.Or(in.err, err)
	case kind != typeObject && kind != typeMarker:
		return Version{Obstacle: obstacleFormat}, nil
	case v.ID == "" || v.Marker != (kind == typeMarker):
		return v, errors.New("a version is incomplete")
	}
	return v, nil
}

func (v *Version) decode(in *values) error {
	var numbers, sizes, plainSizes []int64
	var dataBlocks, hashAlgorithm int64
	in.fields(func(name string) {
		switch name {
		case "ID":
			v.ID = uuid(in.bytes())
		case "DDir":
			v.dataDir = uuid(in.bytes())
		case "MTime":
			v.Modified = time.Unix(0, in.number()).UTC()
		case "Size":
			v.Size = in.number()
		case "EcM":
			dataBlocks = in.number()
		case "EcBSize":
			v.blockSize = in.number()
		case "CSumAlgo":
			hashAlgorithm = in.number()
		case "PartNums":
			numbers = in.numbers(ais.PartsMax)
		case "PartSizes":
			sizes = in.numbers(ais.PartsMax)
		case "PartASizes":
			plainSizes = in.numbers(ais.PartsMax)
		case "PartIdx":
			v.readIndexes(in)
		case "MetaSys":
			in.fields(func(name string) { v.readSystemField(strings.ToLower(name), in.bytes()) })
		case "MetaUsr":
			in.fields(func(name string) { v.readUserField(strings.ToLower(name), string(in.bytes())) })
		default:
			in.skip()
		}
	})
	if v.Marker || v.Obstacle != "" {
		return nil
	}
	if dataBlocks != 1 || hashAlgorithm != 1 || v.blockSize <= 0 || v.blockSize > blockSizeMax {
		v.Obstacle = obstacleFormat
		return nil
	}
	if len(v.Headers) > fieldsMax {
		return errors.New("a version has too much metadata")
	}
	if !v.compressed {
		plainSizes = sizes
	} else if len(sizes) == 1 && v.plainSize != nil { // the part of an upload of unknown length has no size
		plainSizes = []int64{*v.plainSize}
	}
	return v.setParts(numbers, sizes, plainSizes)
}

func (v *Version) readIndexes(in *values) {
	if in.null() {
		return
	}
	v.indexes = map[int]string{}
	count := take(in, msgp.ReadArrayHeaderBytes)
	for i := 0; int64(i) < int64(count) && in.err == nil; i++ {
		if in.null() {
			continue
		}
		if index := in.bytes(); len(index) > 0 && i < ais.PartsMax {
			v.indexes[i] = string(index)
		}
	}
}

// setParts checks the stored sizes against Size, and then makes that the size of the content.
func (v *Version) setParts(numbers, sizes, plainSizes []int64) error {
	if len(numbers) != len(sizes) || len(numbers) != len(plainSizes) {
		return errors.New("a version has more or fewer parts than sizes")
	}
	var stored, plain int64
	for i, size := range sizes {
		if min(size, plainSizes[i]) < 0 || max(size, plainSizes[i]) > 1<<48 {
			return fmt.Errorf("a part has %d bytes, stored as %d", plainSizes[i], size)
		}
		stored += size
		plain += plainSizes[i]
		v.Parts = append(v.Parts, Part{Number: numbers[i], Size: plainSizes[i], stored: size})
	}
	if stored != v.Size {
		return fmt.Errorf("a version has %d bytes, but its parts have %d", v.Size, stored)
	}
	v.Size = plain
	return nil
}

func (v *Version) readSystemField(name string, value []byte) {
	switch name = strings.TrimPrefix(name, "x-minio-internal-"); {
	case strings.HasPrefix(name, "server-side-encryption"), name == "encrypted-multipart":
		v.Obstacle = obstacleEncrypted
	case name == "compression" && string(value) == "klauspost/compress/s2":
		v.compressed = true
	case name == "compression":
		v.Obstacle = cmp.Or(v.Obstacle, obstacleFormat)
	case name == "actual-size":
		if size, err := strconv.ParseInt(string(value), 10, 64); err == nil && size >= 0 {
			v.plainSize = &size
		}
	case name == "transition-status" && string(value) == "complete":
		v.Obstacle = cmp.Or(v.Obstacle, obstacleTiered)
	case name == "free-version", name == "purgestatus" && len(value) > 0:
		v.deleted = true
	case name == "crc":
		v.Checksum = decodeChecksum(value)
	}
}

func (v *Version) readUserField(name, value string) {
	switch {
	case name == "etag":
		v.ETag = value
	case name == "x-amz-tagging":
		v.Tags = value
	case value == "" && !isUserMetadata(name), len(v.Headers) > fieldsMax:
	case isUserMetadata(name), strings.HasPrefix(name, "x-amz-object-lock-"), isContentHeader(name):
		v.Headers = append(v.Headers, ais.Pair{Name: name, Value: value})
	}
}

func isUserMetadata(name string) bool {
	return strings.HasPrefix(name, "x-amz-meta-") || strings.HasPrefix(name, "x-minio-meta-")
}

func isContentHeader(name string) bool {
	switch name {
	case "content-type", "content-encoding", "content-language", "content-disposition", "cache-control", "expires", "x-amz-website-redirect-location":
		return true
	}
	return false
}

// decodeChecksum reads a varint of flags and a digest. It returns the zero value for the checksum of a multipart object.
func decodeChecksum(encoded []byte) ais.Checksum {
	const trailing = 1 // how the client sent it
	flags, n := binary.Uvarint(encoded)
	var algorithm ais.ChecksumAlgorithm
	switch flags &^ trailing {
	case 1 << 1:
		algorithm = ais.ChecksumSHA256
	case 1 << 2:
		algorithm = ais.ChecksumSHA1
	case 1 << 3:
		algorithm = ais.ChecksumCRC32
	case 1 << 4:
		algorithm = ais.ChecksumCRC32C
	case 1 << 8:
		algorithm = ais.ChecksumCRC64NVME
	default:
		return ais.Checksum{}
	}
	if len(encoded)-n != checksum.Size(algorithm) {
		return ais.Checksum{}
	}
	return ais.Checksum{Algorithm: algorithm, Value: append([]byte(nil), encoded[n:]...)}
}

// uuid returns the text of an id, NullVersion for zeros, or "" if it is no id.
func uuid(id []byte) string {
	switch {
	case len(id) != 16:
		return ""
	case [16]byte(id) == [16]byte{}:
		return NullVersion
	}
	return fmt.Sprintf("%x-%x-%x-%x-%x", id[:4], id[4:6], id[6:8], id[8:10], id[10:])
}
