package thrash

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/ais/ais/internal/disk"
)

// The head of a record, from docs/internals/disk-format.md.
const (
	recordMagic      = "aisR"
	recordAlignment  = 64
	headBytes        = 112
	headKeyLength    = 14
	headMetaLength   = 16
	headOriginLSN    = 64
	headStoredLength = 72
)

// record is the location of a record in a volume.
type record struct {
	file   string
	offset int64
	size   int64  // head, key, metadata and payload
	lsn    uint64 // orders the records of one disk by arrival
}

// newestRecords returns up to count records, newest first, from those volumes of a disk that have changed since a time.
func newestRecords(dir string, since time.Time, count int) ([]record, error) {
	files, err := filepath.Glob(filepath.Join(dir, ".ais", "volumes", "*.vol"))
	if err != nil {
		return nil, err
	}
	files = slices.DeleteFunc(files, func(file string) bool {
		info, err := os.Stat(file)
		return err == nil && info.ModTime().Before(since)
	})
	all, err := recordsIn(disk.OS(), files)
	return all[:min(count, len(all))], err
}

// recordsIn returns the records of some volumes of one disk, newest first.
func recordsIn(fsys disk.FS, files []string) ([]record, error) {
	var all []record
	for _, file := range files {
		content, err := fsys.ReadFile(file)
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // vacuum may have removed it
			return nil, err
		}
		all = append(all, scanRecords(file, content)...)
	}
	slices.SortFunc(all, func(a, b record) int { return cmp.Compare(b.lsn, a.lsn) })
	return all, nil
}

// scanRecords finds records by their magic. It trusts no length to skip ahead, because earlier faults leave damaged heads.
func scanRecords(file string, content []byte) (all []record) {
	for at := 0; at+headBytes <= len(content); at += recordAlignment {
		head := content[at:]
		if !bytes.HasPrefix(head, []byte(recordMagic)) {
			continue
		}
		rest := uint64(len(head))
		size := headBytes + uint64(binary.LittleEndian.Uint16(head[headKeyLength:])) + uint64(binary.LittleEndian.Uint32(head[headMetaLength:])) +
			min(binary.LittleEndian.Uint64(head[headStoredLength:]), rest)
		all = append(all, record{file: file, offset: int64(at), size: int64(min(size, rest)), lsn: binary.LittleEndian.Uint64(head[headOriginLSN:])})
	}
	return all
}

// rotRecords flips a bit in every second record, so that intact records follow damaged ones. Half of the flips are aimed
// at the head. It returns the number of damaged records.
func rotRecords(fsys disk.FS, records []record, random *rand.Rand) (damaged int, err error) {
	for i := random.IntN(2); i < len(records); i += 2 {
		r := records[i]
		if random.IntN(2) == 0 {
			r.size = headBytes
		}
		f, _, err := openVolume(fsys, r.file)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		} else if err != nil {
			return damaged, err
		}
		at, b := r.offset+random.Int64N(r.size), []byte{0}
		if _, err = f.ReadAt(b, at); err == nil {
			b[0] ^= 1 << random.IntN(8)
			_, err = f.WriteAt(b, at)
		}
		if err = errors.Join(err, f.Close()); err != nil {
			return damaged, err
		}
		damaged++
	}
	return damaged, nil
}

// dropRecords ends each volume before the first of the given records in it, so that no torn record betrays the loss.
// With keepSize, zeros take the place of the lost bytes.
func dropRecords(fsys disk.FS, records []record, keepSize bool) error {
	ends := map[string]int64{}
	for _, r := range records {
		if end, ok := ends[r.file]; !ok || r.offset < end {
			ends[r.file] = r.offset
		}
	}
	for file, end := range ends {
		f, size, err := openVolume(fsys, file)
		if err != nil {
			return err
		}
		if err = f.Truncate(end); err == nil && keepSize {
			err = f.Truncate(size)
		}
		if err = errors.Join(err, f.Close()); err != nil {
			return err
		}
	}
	return nil
}
