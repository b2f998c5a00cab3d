package erasure

import (
	"encoding/binary"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/rpc"
)

// The routes, and the bytes of what is said on them. All begin with wireVersion; numbers are little-endian. docs/internals/coding.md has them in
// tables.
var (
	readCall = rpc.Method[shardRead, []byte]{Path: "/coded/read", Rule: rpc.Rule{Roles: ais.RoleTarget, InFlight: readsMost, ReuseReplies: true},
		Request: rpc.Binary(shardRead.append, readShardRead), Reply: rpc.Bytes()}
	// plannedCall reads a planned body at its home.
	plannedCall = rpc.Method[span, []byte]{Path: "/coded/planned", Rule: rpc.Rule{Roles: coders, InFlight: readsMost},
		Request: rpc.Binary(span.append, readSpan), Reply: rpc.Bytes()}
	// haveCall returns a had for each set.
	haveCall = rpc.Method[question, []byte]{Path: "/coded/have", Rule: rpc.Rule{Roles: coders}, Request: rpc.Binary(question.append, readQuestion), Reply: rpc.Bytes()}
	// refersCall returns a byte for each set: 1 if it is needed.
	refersCall = rpc.Method[question, []byte]{Path: "/coded/refers", Rule: rpc.Rule{Roles: ais.RoleTarget}, Request: rpc.Binary(question.append, readQuestion), Reply: rpc.Bytes()}
	// hurtCall reports that the sets have lost or damaged shards.
	hurtCall = rpc.Method[question, rpc.None]{Path: "/coded/hurt", Rule: rpc.Rule{Roles: ais.RoleTarget}, Request: rpc.Binary(question.append, readQuestion)}
)

const routeWrite = "/coded/write" // a stream: first an order, then the body in frames; its end says that the shard is there for good

// routeArrive is routeWrite with a limit of its own, so that slow clients cannot hold up repairs.
const routeArrive = "/coded/arrive"

// streamVersion is the payload of an order, and the header of the reply that accepts it. A checksum frame follows the
// body. The holder confirms the shard with the end of the stream, or with an empty frame if it waits for another order.
const streamVersion = 2

const coders = ais.RoleTarget | ais.RoleWorker

const wireVersion = 1

// The version byte of a read or an order has its disktime.Class in these bits.
const (
	classShift = 2
	classMask  = 7 << classShift
)

func putClass(message []byte, class disktime.Class) { message[0] |= byte(class) << classShift }

// takeClass clears the class in a message, and returns it.
func takeClass(message []byte) disktime.Class {
	class := disktime.Class(first(message) & classMask >> classShift)
	if class != disktime.Client {
		message[0] &^= classMask
	}
	return min(class, disktime.Upkeep)
}

// span is a range of a shard.
type span struct {
	volume ais.VolumeID
	off    int64
	size   int
}

const (
	spanLen  = 1 + 8 + 8 + 4
	spanMost = 4 << 20 // bytes that are asked for at once
)

func (q span) append(b []byte) []byte {
	le := binary.LittleEndian
	b = le.AppendUint64(append(slices.Grow(b, spanLen), wireVersion), uint64(q.volume))
	b = le.AppendUint64(b, uint64(q.off))
	return le.AppendUint32(b, uint32(q.size))
}

func readSpan(b []byte) (span, error) {
	if len(b) != spanLen || b[0] != wireVersion {
		return span{}, ais.Errorf(ais.Invalid, "malformed shard range: %d bytes, version %d", len(b), first(b))
	}
	le := binary.LittleEndian
	q := span{ais.VolumeID(le.Uint64(b[1:])), int64(le.Uint64(b[9:])), int(le.Uint32(b[17:]))}
	if q.off < 0 || q.size > spanMost || !q.volume.Coded() {
		return span{}, ais.Errorf(ais.Invalid, "invalid range of %d bytes at %d of %s", q.size, q.off, q.volume)
	}
	return q, nil
}

func first(b []byte) byte {
	if len(b) == 0 {
		return 0
	}
	return b[0]
}

// order is what is to be written.
type order struct {
	volume  ais.VolumeID
	size    int64 // of the body
	purpose purpose
}

// An order has a version of its own.
const (
	orderLen     = 1 + 8 + 8 + 1
	orderVersion = 2
)

func (o order) append(b []byte) []byte {
	le := binary.LittleEndian
	b = le.AppendUint64(append(b, orderVersion), uint64(o.volume))
	b = le.AppendUint64(b, uint64(o.size))
	return append(b, byte(o.purpose))
}

func readOrder(b []byte) (order, error) {
	if len(b) != orderLen || b[0] != orderVersion || !purpose(b[orderLen-1]).valid() {
		return order{}, ais.Errorf(ais.Invalid, "malformed shard request: %d bytes, version %d", len(b), first(b))
	}
	le := binary.LittleEndian
	return order{ais.VolumeID(le.Uint64(b[1:])), int64(le.Uint64(b[9:])), purpose(b[orderLen-1])}, nil
}

// question is about sets, by a node that has applied a map.
type question struct {
	version ais.MapVersion
	sets    []ais.SetID
}

// setsAtOnce is how many sets one question is about, at most.
const setsAtOnce = 1024

func (q question) append(b []byte) []byte {
	le := binary.LittleEndian
	b = le.AppendUint64(append(slices.Grow(b, 9+8*len(q.sets)), wireVersion), uint64(q.version))
	for _, set := range q.sets {
		b = le.AppendUint64(b, uint64(set))
	}
	return b
}

func readQuestion(b []byte) (question, error) {
	if len(b) < 9 || b[0] != wireVersion || (len(b)-9)%8 != 0 || len(b) > 9+8*setsAtOnce {
		return question{}, ais.Errorf(ais.Invalid, "malformed coded set query: %d bytes, version %d", len(b), first(b))
	}
	le := binary.LittleEndian
	q := question{version: ais.MapVersion(le.Uint64(b[1:])), sets: make([]ais.SetID, 0, (len(b)-9)/8)}
	for b = b[9:]; len(b) > 0; b = b[8:] {
		set := ais.SetID(le.Uint64(b))
		if _, _, err := shapeOf(set); err != nil {
			return question{}, err
		}
		q.sets = append(q.sets, set)
	}
	return q, nil
}

// had is what a node has of a set, a bit for each shard, the lowest is that of shard 0.
type had struct {
	whole   uint32 // of which no damage is known
	staying uint32 // of them, those that are not about to be removed
	damaged uint32 // of which something can be read, perhaps
}

func (h *had) isWhole(shard int) bool   { return h.whole>>shard&1 != 0 }
func (h *had) isDamaged(shard int) bool { return h.damaged>>shard&1 != 0 }

const hadLen = 12

func appendHad(b []byte, all []had) []byte {
	le := binary.LittleEndian
	for _, h := range all {
		b = le.AppendUint32(le.AppendUint32(le.AppendUint32(b, h.whole), h.staying), h.damaged)
	}
	return b
}

// readHad reads what a node has of so many sets.
func readHad(b []byte, sets int) ([]had, error) {
	if len(b) != sets*hadLen {
		return nil, ais.Errorf(ais.Unavailable, "malformed reply about %d coded sets: %d bytes", sets, len(b))
	}
	le := binary.LittleEndian
	all := make([]had, sets)
	for i := range all {
		all[i] = had{le.Uint32(b), le.Uint32(b[4:]), le.Uint32(b[8:])}
		b = b[hadLen:]
	}
	return all, nil
}
