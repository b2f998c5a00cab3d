package format

import (
	"encoding/binary"

	"github.com/ais/ais"
)

// archiveFixed is the length of an archive entry before its texts: state (1), SHA-256 (32), days (4), expiry (8).
const archiveFixed = 45

func appendArchive(dst []byte, a *ais.Archive) []byte {
	le := binary.LittleEndian
	texts := [...]string{a.Class, a.Store, a.Locator, a.Error}
	n := archiveFixed
	for _, text := range texts {
		n += 2 + len(text)
	}
	dst = append(append(appendEntry(dst, tagArchive|tagMust, n), byte(a.State)), a.SHA256[:]...)
	dst = le.AppendUint64(le.AppendUint32(dst, a.RestoreDays), uint64(a.ExpiryUnix))
	for _, text := range texts {
		dst = append(le.AppendUint16(dst, uint16(min(len(text), valueMax))), text...)
	}
	return dst
}

func (d *metaDecoder) archive(value []byte) (*ais.Archive, error) {
	le := binary.LittleEndian
	malformed := func() (*ais.Archive, error) {
		return nil, ais.Errorf(ais.Corrupt, "metadata: archive state at %d cannot be read", d.from)
	}
	if len(value) < archiveFixed {
		return malformed()
	}
	a := &ais.Archive{State: ais.ArchiveState(value[0]), SHA256: [32]byte(value[1:]), RestoreDays: le.Uint32(value[33:]),
		ExpiryUnix: int64(le.Uint64(value[37:]))}
	if a.State < ais.ArchivePending || a.State > ais.ArchiveFailed {
		return nil, unknownf("metadata: archive state %d at %d is unsupported", a.State, d.from)
	}
	rest := value[archiveFixed:]
	for _, text := range [...]*string{&a.Class, &a.Store, &a.Locator, &a.Error} {
		if len(rest) < 2 || int(le.Uint16(rest)) > len(rest)-2 {
			return malformed()
		}
		end := 2 + int(le.Uint16(rest))
		*text, rest = string(rest[2:end]), rest[end:]
	}
	if len(rest) > 0 {
		return malformed()
	}
	return a, nil
}
