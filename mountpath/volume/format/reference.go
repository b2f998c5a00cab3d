package format

import (
	"encoding/binary"

	"github.com/ais/ais"
)

// Reference is the payload of a REFERENCE: where the record lies whose key, metadata and stamp the REFERENCE has, in a data
// shard of a coded set. It takes the place of the record on the way between copies, and lies in no volume. In a question it says where the
// record lies at whoever asks, which may be any volume.
type Reference struct {
	Type        Type // of the record: PUT or EXTENT
	Volume      ais.VolumeID
	Offset      int64 // a multiple of Align
	Size        int64 // of the record, with padding
	Stored      StoredLen
	PayloadHash uint64
}

const referenceLen = 48

// AppendTo appends the payload.
func (r *Reference) AppendTo(dst []byte) []byte {
	le := binary.LittleEndian
	for _, x := range [...]uint64{uint64(r.Type), uint64(r.Volume), uint64(r.Offset), uint64(r.Size), uint64(r.Stored), r.PayloadHash} {
		dst = le.AppendUint64(dst, x)
	}
	return dst
}

// DecodeReference reads the payload of a REFERENCE; the error is of kind ais.Corrupt.
func DecodeReference(b []byte) (r Reference, err error) {
	if len(b) != referenceLen {
		return r, ais.Errorf(ais.Corrupt, "reference of %d bytes cannot be read", len(b))
	}
	at := func(i int) uint64 { return binary.LittleEndian.Uint64(b[8*i:]) }
	kind, off, size := at(0), at(2), at(3)
	r = Reference{Type: Type(kind), Volume: ais.VolumeID(at(1)), Offset: int64(off), Size: int64(size), Stored: StoredLen(at(4)), PayloadHash: at(5)}
	if kind != uint64(TypePut) && kind != uint64(TypeExtent) || off%Align != 0 || size%Align != 0 ||
		off < HeaderSize || off > VolumeMax || size < HeadFixed || size > VolumeMax || uint64(r.Stored) > size {
		return Reference{}, ais.Errorf(ais.Corrupt, "reference to %d bytes at %d of volume %s is invalid", size, off, r.Volume)
	}
	return r, nil
}
