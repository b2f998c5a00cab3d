package volume

import (
	"bytes"
	"encoding/binary"

	"github.com/ais/ais"
)

// Key spaces of the index. The first byte of a key names its space.
// Names are the last part of a key, or escaped, so that byte order is name order everywhere.
const (
	spaceMeta     byte = 0x00 // format version of the index
	spaceCurrent  byte = 0x10 // bucket, name → row of the current version
	spaceVersion  byte = 0x11 // bucket, escaped name, ^created → row of a noncurrent version or delete marker
	spaceNullAt   byte = 0x12 // bucket, name → created stamp of the null version, where that is in spaceVersion
	spaceTomb     byte = 0x13 // bucket, escaped name, version id → row of a tombstone
	spaceExtent   byte = 0x20 // write id, sequence → place of an extent
	spaceStaged   byte = 0x21 // write id → nothing: extents that no entry names yet
	spaceTrash    byte = 0x22 // write id → nothing: extents that no entry names any more
	spaceShare    byte = 0x23 // first write id, version id → nothing: the version shares these extents
	spaceUpload   byte = 0x30 // bucket, escaped name, upload id → nothing: the open uploads in name order
	spaceUploadID byte = 0x31 // upload id → row of an upload, open or closed
	spacePart     byte = 0x32 // upload id, part number → row of a part
	spaceClosed   byte = 0x33 // bucket, escaped name, upload id → nothing: the closed uploads in name order
	spaceLog      byte = 0x40 // slot, copies, modified → which key was modified
	spaceDigest   byte = 0x41 // slot, copies → digest, count and stable version
	spaceDropping byte = 0x42 // LSN of a floor → slot from which on rows below it may be left
	spaceVolume   byte = 0x50 // volume id → row of a volume
	spaceSystem   byte = 0x51 // system kind, subject → a system record and its place
	spaceDeferred byte = 0x52 // key of a list of places → nothing: recovery could not read its shard

	// Releases up to 0.4.0 ignore the spaces from here to spaceCountedEnd; countIndex fills them.
	spaceShardSum   byte = 0x54 // bucket, data and parity shards → totals of the rows of data shards
	spaceWork       byte = 0x55 // workList, subject → mostly nothing
	spaceDeadList   byte = 0x56 // shard, volume → nothing: the volume has a dead location list of the shard
	spaceDeadListIn byte = 0x57 // volume, shard → nothing: the same
	spaceCountedEnd byte = 0x58

	// Releases up to 0.5.0 ignore this space.
	spaceConfirmation byte = 0x01 // → whether the references to coded sets are confirmed

	// Releases up to 0.6.0 ignore this space. It is empty while a store serves.
	spaceJournal byte = 0x02 // → the checkpoint of a rebuild; volume id → its survey

	// Releases up to 0.7.0 ignore this space.
	spaceWrites byte = 0x24 // first write id, modified → the writes of an entry that has several

	// The spaces from spaceDerived on are new in index version 3; migrateIndex fills them.
	spaceDerived    byte = 0x60
	spaceUsage      byte = 0x60 // bucket, slot → usage
	spaceTag        byte = 0x61 // bucket, escaped tag name, tag value and name, version id → nothing
	spaceTagsOf     byte = 0x62 // bucket, escaped name, version id → the tags of the version
	spaceTagBacklog byte = 0x63 // bucket → nothing: it has versions whose tags may not be indexed yet
	spaceTagCursor  byte = 0x64 // → the slot log key before which the tags are indexed
	spaceChange     byte = 0x68 // bucket, position in the change feed → version id, name
)

// bucketKeyBytes is the length of a key space and a bucket id.
const bucketKeyBytes = 9

// isListed reports whether listings scan the space of a key. Its rows must change only through batch.set and batch.del.
func isListed(key []byte) bool {
	return key[0] == spaceCurrent || key[0] == spaceVersion || key[0] == spaceUpload
}

// escapedFrom returns the least key of an escaped name that is not below name. All names that begin with name begin with it.
func escapedFrom(base []byte, name string) []byte {
	k := appendEscaped(bytes.Clone(base), name)
	return k[:len(k)-2]
}

// appendEscaped appends name so that it can be followed by more key: a zero byte becomes 00 FF, and
// 00 01 ends it. The order of escaped names is that of the names.
func appendEscaped(b []byte, name string) []byte {
	for i := range len(name) {
		if name[i] == 0 {
			b = append(b, 0, 0xff)
		} else {
			b = append(b, name[i])
		}
	}
	return append(b, 0, 1)
}

// cutEscaped undoes appendEscaped and returns what follows the name.
func cutEscaped(b []byte) (name, rest []byte, ok bool) {
	for i := 0; i+1 < len(b); i++ {
		if b[i] != 0 {
			continue
		}
		if b[i+1] == 1 {
			return unescape(b[:i]), b[i+2:], true
		}
		i++
	}
	return nil, nil, false
}

func unescape(b []byte) []byte {
	out := make([]byte, 0, len(b))
	for i := 0; i < len(b); i++ {
		out = append(out, b[i])
		if b[i] == 0 {
			i++
		}
	}
	return out
}

func appendBucket(b []byte, space byte, bucket ais.BucketID) []byte {
	return binary.BigEndian.AppendUint64(append(b, space), uint64(bucket))
}

func currentKey(b []byte, bucket ais.BucketID, name string) []byte {
	return append(appendBucket(b, spaceCurrent, bucket), name...)
}

func nullAtKey(b []byte, bucket ais.BucketID, name string) []byte {
	return append(appendBucket(b, spaceNullAt, bucket), name...)
}

// versionPrefix is what the keys of all noncurrent versions of a name begin with.
func versionPrefix(b []byte, bucket ais.BucketID, name string) []byte {
	return appendEscaped(appendBucket(b, spaceVersion, bucket), name)
}

// versionKey sorts the versions of a name newest first.
func versionKey(b []byte, bucket ais.BucketID, name string, created ais.Stamp) []byte {
	b = versionPrefix(b, bucket, name)
	for _, c := range created {
		b = append(b, ^c)
	}
	return b
}

func tombKey(b []byte, bucket ais.BucketID, name string, v ais.VersionID) []byte {
	return append(appendEscaped(appendBucket(b, spaceTomb, bucket), name), v[:]...)
}

func extentKey(b []byte, w ais.WriteID, sequence uint32) []byte {
	return binary.BigEndian.AppendUint32(append(append(b, spaceExtent), w[:]...), sequence)
}

func writeKey(b []byte, space byte, w ais.WriteID) []byte {
	return append(append(b, space), w[:]...)
}

func uploadKey(b []byte, bucket ais.BucketID, name string, id ais.WriteID) []byte {
	return append(appendEscaped(appendBucket(b, spaceUpload, bucket), name), id[:]...)
}

func closedKey(b []byte, bucket ais.BucketID, name string, id ais.WriteID) []byte {
	return append(appendEscaped(appendBucket(b, spaceClosed, bucket), name), id[:]...)
}

func partKey(b []byte, id ais.WriteID, number uint32) []byte {
	return binary.BigEndian.AppendUint32(append(append(b, spacePart), id[:]...), number)
}

func logKey(b []byte, slot ais.Slot, copies uint8, modified ais.Stamp) []byte {
	b = append(b, spaceLog, byte(slot>>8), byte(slot), copies)
	return append(b, modified[:]...)
}

func digestKey(b []byte, slot ais.Slot, copies uint8) []byte {
	return append(b, spaceDigest, byte(slot>>8), byte(slot), copies)
}

func volumeKey(b []byte, id ais.VolumeID) []byte {
	return binary.BigEndian.AppendUint64(append(b, spaceVolume), uint64(id))
}

// successor returns the least key that is greater than every key beginning with b, or nil if there
// is none. It may reuse b.
func successor(b []byte) []byte {
	for i := len(b) - 1; i >= 0; i-- {
		if b[i] != 0xff {
			b[i]++
			return b[:i+1]
		}
	}
	return nil
}

// Kinds of slot log entries.
const (
	logEntry  byte = 1 // bucket, name, version id: an object version, delete marker or tombstone
	logUpload byte = 2 // upload id
	logPart   byte = 3 // upload id, part number
	logClosed byte = 4 // upload id: it was closed. No digest counts it: each copy keeps it as long as it must
)

func appendLogEntry(b []byte, bucket ais.BucketID, v ais.VersionID, name string) []byte {
	b = binary.BigEndian.AppendUint64(append(b, logEntry), uint64(bucket))
	return append(append(b, v[:]...), name...)
}
