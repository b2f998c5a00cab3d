package tablestore

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"

	"github.com/cespare/xxhash/v2"

	"github.com/ais/ais"
)

const (
	recordMagic = "ais-mem\n"
	// recordBytesMax holds a million members with names of about 50 random hexadecimal digits.
	recordBytesMax = 32 << 20
	// headBytesMax covers the magic and the identity.
	headBytesMax = 128 + ais.NameMax
)

var errDamaged = ais.Errorf(ais.Corrupt, "the table of members is damaged")

// identity names the content of a shard.
type identity struct {
	numbers
	key string
}

// numbers is the part of an identity that has a fixed size.
type numbers struct {
	Bucket       ais.BucketID
	Version      ais.VersionID
	Created      ais.Stamp
	ETag         ais.ETag
	Size         int64
	ModifiedUnix int64
}

func identityOf(b *ais.Bucket, o *ais.Object) identity {
	id := identity{numbers{b.ID, o.Version, o.Created, o.Attributes.ETag, o.Size, o.ModifiedUnix}, o.Name}
	if b.Cached() {
		id.Created = ais.Stamp{} // a shard is scanned while it is fetched, before its copy has a stamp
	}
	return id
}

func (id identity) appendTo(b []byte) []byte {
	b, _ = binary.Append(b, binary.LittleEndian, id.numbers) // they have a fixed size
	b = binary.LittleEndian.AppendUint16(b, uint16(len(id.key)))
	return append(b, id.key...)
}

func cutIdentity(b []byte) (id identity, rest []byte, err error) {
	n, err := binary.Decode(b, binary.LittleEndian, &id.numbers)
	if err != nil || len(b) < n+2 {
		return identity{}, nil, errDamaged
	}
	keyEnd := n + 2 + int(binary.LittleEndian.Uint16(b[n:]))
	if len(b) < keyEnd {
		return identity{}, nil, errDamaged
	}
	id.key = string(b[n+2 : keyEnd])
	return id, b[keyEnd:], nil
}

// purpose binds a sealed table to its shard.
func (id identity) purpose() string { return "members " + string(id.appendTo(nil)) }

// record is the content of a file.
type record struct {
	id    identity
	root  uint32 // the key that has sealed the table, or 0
	table []byte
}

func (r record) encode() []byte {
	b := r.id.appendTo([]byte(recordMagic))
	b = binary.LittleEndian.AppendUint32(b, r.root)
	b = append(b, r.table...)
	return binary.LittleEndian.AppendUint64(b, xxhash.Sum64(b))
}

// decodeHead returns the identity of a record from its first bytes. It verifies nothing.
func decodeHead(b []byte) (id identity, rest []byte, err error) {
	rest, ok := bytes.CutPrefix(b, []byte(recordMagic))
	if !ok {
		return identity{}, nil, errDamaged
	}
	return cutIdentity(rest)
}

// decodeRecord verifies a record. The result refers to b.
func decodeRecord(b []byte) (record, error) {
	end := len(b) - 8
	if end < 0 || binary.LittleEndian.Uint64(b[end:]) != xxhash.Sum64(b[:end]) {
		return record{}, errDamaged
	}
	id, rest, err := decodeHead(b[:end])
	if err != nil || len(rest) < 4 {
		return record{}, errDamaged
	}
	return record{id: id, root: binary.LittleEndian.Uint32(rest), table: rest[4:]}, nil
}

// fileName says where a record belongs, so that placing it needs no read.
type fileName struct {
	bucket ais.BucketID
	slot   ais.Slot
	digest [16]byte // of the identity
}

func nameOf(id identity, slot ais.Slot) fileName {
	sum := sha256.Sum256(id.appendTo(nil))
	return fileName{id.Bucket, slot, [16]byte(sum[:])}
}

func (n fileName) String() string {
	return fmt.Sprintf("%016x-%04x-%x", uint64(n.bucket), uint16(n.slot), n.digest)
}

func parseName(s string) (n fileName, ok bool) {
	var digest []byte
	_, err := fmt.Sscanf(s, "%x-%x-%x", &n.bucket, &n.slot, &digest)
	copy(n.digest[:], digest)
	return n, err == nil && n.String() == s
}
