package format

import (
	"encoding/binary"

	"github.com/klauspost/compress/s2"

	"github.com/ais/ais"
)

// headMax is the length of the longest head.
const headMax = HeadFixed + ais.NameMax + ais.MetadataMax

// SetHeads stores the heads of a location list's records in it, one for each of Places.
func (s *System) SetHeads(records []Record) {
	var heads []byte
	for _, r := range records {
		r.LSN = 0 // that of the list counts
		heads = AppendHead(heads, &r)
	}
	s.HasHeads = true
	s.Heads = s2.EncodeSnappyBetter(nil, heads)
}

// DecodeHeads returns the records of a location list, one for each of Places. They do not alias Heads. The error wraps
// ErrUnknown for a record that this build must not read, and is of kind ais.Corrupt otherwise.
func (s *System) DecodeHeads() ([]Record, error) {
	corrupt := ais.Errorf(ais.Corrupt, "the record heads in a location list of shard %s cannot be read", s.Volume)
	size, err := s2.DecodedLen(s.Heads)
	if err != nil || size > len(s.Places)*headMax {
		return nil, corrupt
	}
	heads, err := s2.Decode(nil, s.Heads)
	if err != nil {
		return nil, corrupt
	}
	records := make([]Record, len(s.Places))
	for i := range records {
		n, ok := NeedHead(heads)
		if !ok || n > len(heads) {
			return nil, corrupt
		}
		// The list's payload hash covers the heads. Checksums of their own would not compress.
		binary.LittleEndian.PutUint32(heads[rhCRC:], headCRC(heads[:n], 0, 0))
		r, _, err := DecodeHead(heads, 0, 0)
		if ais.IsKind(err, ais.Invalid) {
			return nil, err
		}
		if err != nil || r.Type != TypePut && r.Type != TypeExtent {
			return nil, corrupt
		}
		records[i] = r
		heads = heads[n:]
	}
	if len(heads) > 0 {
		return nil, corrupt
	}
	return records, nil
}
