package raftlog

import (
	"encoding/binary"
	"errors"
	"io/fs"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// A database of several files cannot be copied while it changes, and one bad sector makes it useless. A node alone has
// nobody to ask then, so it keeps the same rows in one more file, the spare. That file is only appended to, or replaced
// whole. So whoever reads it from start to end gets every batch that was written before the read began.
//
// Each row is the length of its key (1), the length of its value (4), the key and the value. A new file has the snapshot,
// the state and the entries. Each batch adds its entries and its state, and a new snapshot replaces the file.

const (
	spareRowHeader = 5
	// spareRetry is the number of batches after which a spare that could not be written is tried again.
	spareRetry = 64
)

type spare struct {
	fs   disk.FS
	name string
	file disk.File // nil after a failure
	size int64
}

// KeepSpare writes the log to a spare file, and adds each later batch before Write returns. If that fails, the file is
// removed and the log goes on. It must be called at most once.
func (l *Log) KeepSpare(fsys disk.FS, name string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.spare = &spare{fs: fsys, name: name}
	l.checkSpare(l.spare.rewrite(l.store))
}

// updateSpare follows a batch that is durable in the database.
func (l *Log) updateSpare(p *planned, old record) {
	switch s := l.spare; {
	case s == nil:
	case p.snapshot != nil, s.file == nil && p.next.sequence%spareRetry == 0:
		l.checkSpare(s.rewrite(l.store))
	case s.file != nil && p.promises(old):
		l.checkSpare(s.append(p))
	}
}

func (l *Log) checkSpare(err error) {
	if err == nil {
		return
	}
	l.spare.close()
	if removal := l.spare.fs.Remove(l.spare.name); !errors.Is(removal, fs.ErrNotExist) {
		err = errors.Join(err, removal)
	}
	l.logger.Warn("cannot keep a spare of the control log for now", "file", l.spare.name, "err", err)
}

// spareContent returns a new spare file.
func (s *store) spareContent() (b []byte, _ error) {
	all, err := s.read()
	if err != nil {
		return nil, err
	}
	if all.snapshot != nil {
		b = appendSpareRow(b, []byte(snapshotKey), all.snapshot)
	}
	b = appendSpareRow(b, []byte(stateKey), all.state.encode())
	for _, e := range all.entries {
		b = appendSpareRow(b, logKey(e.index), e.payload)
	}
	return b, nil
}

// spareRows returns what a batch without a snapshot adds to a spare file.
func spareRows(p *planned) (b []byte) {
	for _, e := range p.entries {
		b = appendSpareRow(b, logKey(e.GetIndex()), encodeEntry(e))
	}
	return appendSpareRow(b, []byte(stateKey), p.next.encode())
}

func (s *spare) rewrite(from *store) error {
	s.close()
	b, err := from.spareContent()
	if err != nil {
		return err
	}
	if err := s.fs.WriteFileSync(s.name, b); err != nil {
		return err
	}
	file, err := s.fs.OpenFile(s.name, disk.ReadWrite)
	if err != nil {
		return err
	}
	s.file = file
	s.size = int64(len(b))
	return nil
}

func (s *spare) append(p *planned) error {
	b := spareRows(p)
	if _, err := s.file.WriteAt(b, s.size); err != nil {
		return err
	}
	s.size += int64(len(b))
	return s.file.Sync()
}

func (s *spare) close() {
	if s != nil && s.file != nil {
		_ = s.file.Close() // all was synced, or has failed already
		s.file = nil
	}
}

func appendSpareRow(b, key, payload []byte) []byte {
	value := sealRow(key, payload)
	b = append(b, byte(len(key)))
	b = binary.LittleEndian.AppendUint32(b, uint32(len(value)))
	return append(append(b, key...), value...)
}

// nextSpareRow returns the first row in b, unless it is cut off or damaged.
func nextSpareRow(b []byte) (key, payload, rest []byte, ok bool) {
	if len(b) < spareRowHeader {
		return nil, nil, nil, false
	}
	keyEnd := spareRowHeader + uint64(b[0])
	end := keyEnd + uint64(binary.LittleEndian.Uint32(b[1:]))
	if end > uint64(len(b)) {
		return nil, nil, nil, false
	}
	key = b[spareRowHeader:keyEnd]
	payload, err := openRow(key, b[keyEnd:end])
	return key, payload, b[end:], err == nil
}

// ReadSpare returns the log in a spare file, up to its first row that is cut off or damaged. It may lack a vote, so Raft
// must not run on it. Its commit index may lie beyond its entries.
func ReadSpare(fsys disk.FS, name string) (*Boot, error) {
	b, err := fsys.ReadFile(name)
	if err != nil {
		return nil, err
	}
	boot := &Boot{Snapshot: Snapshot{Conf: &raftpb.ConfState{}}}
	for key, payload, rest, ok := nextSpareRow(b); ok; key, payload, rest, ok = nextSpareRow(rest) {
		if err := boot.addSpareRow(key, payload); err != nil {
			return nil, ais.Errorf(ais.KindOf(err), "%s: %w", name, err)
		}
	}
	if boot.Seat == 0 {
		return nil, ais.Errorf(ais.Corrupt, "%s is damaged", name)
	}
	return boot, nil
}

func (b *Boot) addSpareRow(key, payload []byte) (err error) {
	switch string(key) {
	case snapshotKey:
		b.Snapshot, err = decodeSnapshot(payload)
		return err
	case stateKey:
		state, err := decodeRecord(payload)
		b.Seat = state.seat
		b.Hard = state.hard()
		return err
	}
	index, isEntry := indexOfKey(key)
	if !isEntry || index <= b.Snapshot.Index || index > b.Last()+1 {
		return ais.Errorf(ais.Corrupt, "row %s does not follow entry %d", rowName(key), b.Last())
	}
	entry, err := decodeEntry(index, payload)
	b.Entries = append(b.Entries[:index-b.Snapshot.Index-1], entry)
	return err
}
