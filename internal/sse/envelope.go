package sse

import (
	"encoding/binary"

	"github.com/ais/ais"
)

// Method is by whose key a data key is sealed.
type Method uint8

const (
	None     Method = 0
	Cluster  Method = 1 // the root key of the cluster
	Named    Method = 2 // a key of the cluster that has a name
	Customer Method = 3 // a key that the client gives with each request, and that nobody keeps
)

// Envelope is what is kept of the encryption of an object beside its bytes.
type Envelope struct {
	Method    Method
	InPieces  bool   // the object consists of the parts of an upload
	BucketKey bool   // a label: the client wanted a bucket key
	Root      uint32 // number of the root key
	KeyID     string // of Named
	Context   string // that the client bound the key to, as it gave it

	salt   [saltSize]byte
	sealed [sealedSize]byte
	pieces []Piece // nil where they are not known yet
	ends   []int64 // the offset after each piece
}

// Piece is bytes that were encrypted as one: those of one write.
type Piece struct {
	Write ais.WriteID
	Size  int64
}

const (
	layout     = 1
	headSize   = 28
	saltSize   = 16
	sealedSize = 12 + dataKeySize + 16

	flagInPieces  = 1
	flagBucketKey = 2

	// TextMax bounds a key id and a context, in bytes.
	TextMax = 8 << 10
)

// appendHead appends all that the sealed key is bound to.
func (e *Envelope) appendHead(b []byte) []byte {
	flags := byte(0)
	if e.InPieces {
		flags |= flagInPieces
	}
	if e.BucketKey {
		flags |= flagBucketKey
	}
	b = append(b, layout, byte(e.Method), flags, 0)
	b = binary.LittleEndian.AppendUint32(b, e.Root)
	b = append(b, e.salt[:]...)
	b = binary.LittleEndian.AppendUint16(b, uint16(len(e.KeyID)))
	b = binary.LittleEndian.AppendUint16(b, uint16(len(e.Context)))
	return append(append(b, e.KeyID...), e.Context...)
}

// encode is the envelope as it lies with the object.
func (e *Envelope) encode() []byte {
	b := e.appendHead(make([]byte, 0, headSize+len(e.KeyID)+len(e.Context)+sealedSize))
	b = append(b, e.sealed[:]...)
	if e.pieces != nil {
		b = appendPieces(b, e.pieces)
	}
	return b
}

// Decode reads an envelope. One that a newer ais wrote is kind Invalid, any other that cannot be read Corrupt.
func Decode(b []byte) (*Envelope, error) {
	if len(b) > 0 && b[0] > layout {
		return nil, ais.Errorf(ais.Invalid, "the object is encrypted in layout %d, this ais supports up to %d: a newer ais wrote it", b[0], layout)
	}
	if len(b) < headSize || b[0] != layout || b[1] < byte(Cluster) || b[1] > byte(Customer) || b[2] > flagInPieces|flagBucketKey || b[3] != 0 {
		return nil, damaged("head")
	}
	e := &Envelope{Method: Method(b[1]), InPieces: b[2]&flagInPieces != 0, BucketKey: b[2]&flagBucketKey != 0,
		Root: binary.LittleEndian.Uint32(b[4:]), salt: [saltSize]byte(b[8:])}
	keyID, context := int(binary.LittleEndian.Uint16(b[24:])), int(binary.LittleEndian.Uint16(b[26:]))
	b = b[headSize:]
	if keyID > TextMax || context > TextMax || len(b) < keyID+context+sealedSize {
		return nil, damaged("lengths")
	}
	e.KeyID, e.Context = string(b[:keyID]), string(b[keyID:keyID+context])
	b = b[keyID+context:]
	e.sealed = [sealedSize]byte(b)
	if b = b[sealedSize:]; len(b) == 0 {
		return e, nil
	}
	var err error
	if e.pieces, err = decodePieces(b); err == nil && !e.InPieces {
		err = damaged("unexpected pieces")
	}
	e.ends = make([]int64, len(e.pieces))
	var end int64
	for i := range e.pieces {
		end += e.pieces[i].Size
		e.ends[i] = end
	}
	return e, err
}

// TellsMD5 reports whether the entity tag of an object with this envelope, or none, is the MD5 of its bytes. Otherwise it
// is Key.Tag of that.
func TellsMD5(envelope []byte) bool {
	return len(envelope) == 0 || len(envelope) >= headSize && Method(envelope[1]) == Cluster
}

func damaged(what string) error {
	return ais.Errorf(ais.Corrupt, "the object's encryption metadata is damaged: %s", what)
}

// Carry adds to the envelope of an object of which pieces it consists, so that it is right for the bytes wherever they
// are copied to. Envelopes that have no use for it, or have it, are given back as they are.
func Carry(envelope []byte, pieces []Piece) []byte {
	e, err := Decode(envelope)
	if err != nil || !e.InPieces || e.pieces != nil || len(pieces) == 0 {
		return envelope // a damaged one is told to whoever wants to read the object
	}
	return appendPieces(append(make([]byte, 0, len(envelope)+16+4*len(pieces)), envelope...), pieces)
}

func appendPieces(b []byte, pieces []Piece) []byte {
	b = binary.AppendUvarint(b, uint64(len(pieces)))
	var size int64
	var high, low uint64
	for i := range pieces {
		h, l := binary.BigEndian.Uint64(pieces[i].Write[:8]), binary.BigEndian.Uint64(pieces[i].Write[8:])
		b = binary.AppendVarint(b, pieces[i].Size-size)
		b = binary.AppendVarint(b, int64(h-high))
		b = binary.AppendVarint(b, int64(l-low))
		size, high, low = pieces[i].Size, h, l
	}
	return b
}

func decodePieces(b []byte) ([]Piece, error) {
	count, n := binary.Uvarint(b)
	if b = b[max(n, 0):]; n <= 0 || count == 0 || count > ais.PartsMax {
		return nil, damaged("number of pieces")
	}
	next := func() int64 {
		v, n := binary.Varint(b)
		if n <= 0 {
			b = nil
			return 0
		}
		b = b[n:]
		return v
	}
	pieces := make([]Piece, 0, min(count, uint64(len(b)/3)))
	var size int64
	var high, low uint64
	for range count {
		if len(b) < 3 {
			return nil, damaged("pieces")
		}
		size += next()
		high += uint64(next())
		low += uint64(next())
		p := Piece{Size: size}
		binary.BigEndian.PutUint64(p.Write[:8], high)
		binary.BigEndian.PutUint64(p.Write[8:], low)
		if b == nil || size < 0 || size > ais.ObjectMax {
			return nil, damaged("a piece")
		}
		pieces = append(pieces, p)
	}
	if len(b) > 0 {
		return nil, damaged("trailing data after the pieces")
	}
	return pieces, nil
}
