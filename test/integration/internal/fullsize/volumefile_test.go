package fullsize

import (
	"bufio"
	"io"
	"os"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

const page = 4 * kib

func roundUp(size, unit int64) int64 { return (size + unit - 1) / unit * unit }

// volumeSeries writes sealed volumes of one class to the disk of a stopped node.
type volumeSeries struct {
	t     testing.TB
	disk  *generatedDisk
	class format.Class
	full  int64 // bytes at which a volume is sealed

	// These describe the open volume. file is nil if there is none.
	file    *os.File
	out     *bufio.Writer
	id      ais.VolumeID
	end     int64
	entries []format.FooterEntry
}

// add appends a record with its payload.
func (s *volumeSeries) add(r format.Record, payload []byte) {
	s.open()
	at := s.end
	s.write(&r, payload)
	s.ended(&r, at)
}

// addSparse appends the head of an extent, and leaves a hole for its payload.
func (s *volumeSeries) addSparse(r format.Record) {
	s.open()
	at := s.end
	_, err := s.file.WriteAt(s.head(&r), at)
	must(s.t, err)
	s.continueAt(roundUp(at+r.Size(), page))
	s.ended(&r, at)
}

func (s *volumeSeries) open() {
	if s.file != nil {
		return
	}
	owner := s.disk.identity
	s.id = ais.MakeVolumeID(owner.Epoch, s.disk.next())
	header := format.VolumeHeader{Class: s.class, Cluster: owner.Cluster, Target: owner.Target, Mountpath: owner.Mountpath,
		Volume: s.id, Epoch: owner.Epoch, Created: time.Now().UnixMilli()}
	var err error
	s.file, err = os.Create(s.disk.node.data("volumes", s.id.String()+".vol"))
	must(s.t, err)
	_, err = s.file.Write(header.Encode())
	must(s.t, err)
	s.continueAt(format.HeaderSize)
}

// continueAt moves the end of the volume. Nothing may be buffered.
func (s *volumeSeries) continueAt(offset int64) {
	if s.out == nil {
		s.out = bufio.NewWriterSize(nil, mib)
	}
	s.out.Reset(io.NewOffsetWriter(s.file, offset))
	s.end = offset
}

func (s *volumeSeries) head(r *format.Record) []byte {
	r.LSN = ais.MakeLSN(s.disk.identity.Epoch, s.disk.next())
	head := format.AppendHead(nil, r)
	format.Place(head, s.id, s.end, uint64(s.end))
	return head
}

func (s *volumeSeries) write(r *format.Record, payload []byte) {
	hash, table := format.HashPayload(payload, nil)
	r.PayloadHash = hash
	r.Stored = format.StoredLen(len(payload))
	record := make([]byte, r.Size())
	size := copy(record, s.head(r))
	size += copy(record[size:], payload)
	copy(record[size:], table)
	_, err := s.out.Write(record)
	must(s.t, err)
	s.end += r.Size()
}

// ended lists the record that begins at an offset, and seals the volume if it is full.
func (s *volumeSeries) ended(r *format.Record, at int64) {
	s.entries = append(s.entries, format.FooterEntry{Slot: r.Slot, Type: r.Type, Flags: uint8(r.Flags),
		Offset64: uint32(at / format.Align), Size64: uint32((s.end - at) / format.Align)})
	if s.end >= s.full {
		s.seal()
	}
}

func (s *volumeSeries) seal() {
	if s.file == nil {
		return
	}
	footer := format.AppendFooter(nil, s.entries)
	s.write(&format.Record{Type: format.TypeFooter, Logical: format.LogicalLen(len(footer))}, footer)
	must(s.t, s.out.Flush())
	must(s.t, s.file.Close())
	s.file = nil
	s.entries = s.entries[:0]
}
