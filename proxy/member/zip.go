package member

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"math"
)

// The records of a zip file, from PKWARE's APPNOTE.TXT, section 4.3. Lengths exclude the variable parts.
const (
	zipLocalMagic, zipLocalBytes         = "PK\x03\x04", 30
	zipEntryMagic, zipEntryBytes         = "PK\x01\x02", 46
	zipEndMagic, zipEndBytes             = "PK\x05\x06", 22
	zip64EndMagic, zip64EndBytes         = "PK\x06\x06", 56
	zip64LocatorMagic, zip64LocatorBytes = "PK\x06\x07", 20

	zip64Extra  = 1
	zipStore    = 0
	zipDeflate  = 8
	zipFromUnix = 3
)

var (
	errZipEnd   = errors.New("it has no central directory, so it may be truncated")
	errZipEntry = errors.New("its central directory is malformed")
	errZipLocal = errors.New("its local header is malformed")
	errZipSplit = errors.New("it is one part of a split archive")
)

func u16(b []byte) int   { return int(binary.LittleEndian.Uint16(b)) }
func u32(b []byte) int64 { return int64(binary.LittleEndian.Uint32(b)) }

// u64 is negative for a number that no offset or size can be.
func u64(b []byte) int64 { return int64(binary.LittleEndian.Uint64(b)) }

func (s *scan) zip() error {
	start, size, err := zipDirectory(s.source)
	if err != nil {
		return err
	}
	var head [zipEntryBytes]byte
	variable := make([]byte, 3*math.MaxUint16)
	// The entry count is not used: some writers let it overflow.
	for s.source.at = start; s.source.at < start+size; {
		if _, err := io.ReadFull(s.source, head[:]); err != nil || string(head[:4]) != zipEntryMagic {
			return errZipEntry
		}
		nameEnd := u16(head[28:])
		extraEnd := nameEnd + u16(head[30:])
		if _, err := io.ReadFull(s.source, variable[:extraEnd+u16(head[32:])]); err != nil {
			return errZipEntry
		}
		if err := s.count(); err != nil {
			return err
		}
		name := variable[:nameEnd]
		const typeMask, symlink = 0o170000, 0o120000
		if len(name) == 0 || name[len(name)-1] == '/' || head[5] == zipFromUnix && u16(head[40:])&typeMask == symlink {
			continue
		}
		e := zipEntry(&head, variable[nameEnd:extraEnd])
		if e.size < 0 || e.stored < 0 || e.offset < 0 || e.offset > start || e.stored > start-e.offset {
			return errZipEntry
		}
		if err := s.table.add(name, e); err != nil {
			return err
		}
	}
	return nil
}

// zipDirectory locates the central directory.
func zipDirectory(s *source) (start, size int64, err error) {
	tail := make([]byte, min(s.end, zip64LocatorBytes+zipEndBytes+math.MaxUint16))
	if err := s.readAt(tail, s.end-int64(len(tail))); err != nil {
		return 0, 0, err
	}
	at := len(tail)
	for { // the archive's comment may contain the magic
		if at = bytes.LastIndex(tail[:at], []byte(zipEndMagic)); at < 0 {
			return 0, 0, errZipEnd
		}
		if rest := len(tail) - at - zipEndBytes; rest >= 0 && u16(tail[at+20:]) <= rest {
			break
		}
	}
	disk, entries := int64(u16(tail[at+4:])), int64(0)
	size, start = u32(tail[at+12:]), u32(tail[at+16:])
	if locator := at - zip64LocatorBytes; locator >= 0 && bytes.HasPrefix(tail[locator:], []byte(zip64LocatorMagic)) {
		var end [zip64EndBytes]byte
		if err := s.readAt(end[:], u64(tail[locator+8:])); err != nil || string(end[:4]) != zip64EndMagic {
			return 0, 0, errZipEntry
		}
		disk, entries, size, start = u32(end[16:]), u64(end[32:]), u64(end[40:]), u64(end[48:])
	}
	switch {
	case disk != 0:
		return 0, 0, errZipSplit
	case entries > entriesMax:
		return 0, 0, errTooMany
	case start < 0 || size < 0 || start > s.end || size > s.end-start:
		return 0, 0, errZipEntry
	}
	return start, size, nil
}

func zipEntry(head *[zipEntryBytes]byte, extra []byte) entry {
	e := entry{method: uint16(u16(head[10:])), crc: uint32(u32(head[16:])), stored: u32(head[20:]), size: u32(head[24:]), offset: u32(head[42:])}
	if head[8]&1 != 0 {
		e.flags = encrypted
	}
	for len(extra) >= 4 && u16(extra[2:]) <= len(extra)-4 {
		id, field := u16(extra), extra[4:4+u16(extra[2:])]
		extra = extra[4+len(field):]
		for _, n := range [...]*int64{&e.size, &e.stored, &e.offset} {
			if id == zip64Extra && *n == math.MaxUint32 && len(field) >= 8 {
				*n, field = u64(field), field[8:]
			}
		}
	}
	return e
}

// zipContentAt reads a member's local header, and returns the offset of the bytes behind it.
func zipContentAt(s *source, e *entry) (int64, error) {
	var head [zipLocalBytes]byte
	if err := s.readAt(head[:], e.offset); err != nil || string(head[:4]) != zipLocalMagic {
		return 0, errZipLocal
	}
	at := e.offset + zipLocalBytes + int64(u16(head[26:])+u16(head[28:]))
	if e.stored > s.end-at {
		return 0, errTruncated
	}
	return at, nil
}
