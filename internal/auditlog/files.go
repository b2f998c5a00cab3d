//go:build linux

package auditlog

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/ais/ais/internal/disk"
)

// filesPerLog is into how many files the size of a log is divided.
const filesPerLog = 8

// files is the active file of a log with its rotated predecessors.
type files struct {
	fs        disk.FS
	dir, name string
	size      func() int64

	renaming sync.Mutex // held while the number of the active file changes or is relied on
}

func (f *files) active() string { return filepath.Join(f.dir, f.name+".jsonl") }

func (f *files) rotated(number int64) string {
	return filepath.Join(f.dir, fmt.Sprintf("%s-%06d.jsonl", f.name, number))
}

// numbers returns the numbers of all files, oldest first. The last is that of the active file, which need not exist.
func (f *files) numbers() ([]int64, error) {
	names, err := f.fs.List(f.dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var numbers []int64
	next := int64(1)
	for _, name := range names {
		n, err := strconv.ParseInt(strings.TrimSuffix(strings.TrimPrefix(name, f.name+"-"), ".jsonl"), 10, 63)
		if err == nil && n > 0 && filepath.Base(f.rotated(n)) == name {
			numbers, next = append(numbers, n), max(next, n+1)
		}
	}
	slices.Sort(numbers)
	return append(numbers, next), nil
}

// append writes whole lines, rotating as needed, and returns how many bytes of them are stored.
func (f *files) append(lines []byte) (stored int, err error) {
	for stored < len(lines) {
		n, err := f.fill(lines[stored:])
		if err == nil && n == 0 {
			err = f.rotate()
		}
		if stored += n; err != nil {
			return stored, err
		}
	}
	return stored, nil
}

// fill appends as many lines as fit the active file. An empty file takes at least one.
func (f *files) fill(lines []byte) (stored int, err error) {
	file, err := disk.OpenLog(f.fs, f.active())
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	size, err := endLine(file)
	if err != nil {
		return 0, err
	}
	room := min(max(f.size()/filesPerLog-size, 0), int64(len(lines)))
	fits := bytes.LastIndexByte(lines[:room], '\n') + 1
	if size == 0 {
		fits = max(fits, bytes.IndexByte(lines, '\n')+1)
	}
	if _, err := file.WriteAt(lines[:fits], size); err != nil {
		_ = file.Truncate(size) // if this fails too, the next endLine isolates the fragment
		return 0, err
	}
	return fits, nil
}

// endLine terminates a line that a crash cut short, so that it does not spoil the next. It returns the size of the file.
func endLine(file disk.File) (int64, error) {
	size, err := file.Size()
	if err != nil || size == 0 {
		return 0, err
	}
	var last [1]byte
	if _, err := file.ReadAt(last[:], size-1); err != nil || last[0] == '\n' {
		return size, err
	}
	_, err = file.WriteAt([]byte("\n"), size)
	return size + 1, err
}

// rotate retires the active file, and deletes the oldest ones until a full new file fits the size of the log.
func (f *files) rotate() error {
	if err := f.sync(); err != nil {
		return err
	}
	f.renaming.Lock()
	defer f.renaming.Unlock()
	numbers, err := f.numbers()
	if err != nil {
		return err
	}
	if err := f.fs.Rename(f.active(), f.rotated(numbers[len(numbers)-1])); err != nil {
		return err
	}
	size := f.size()
	room := size - size/filesPerLog
	for _, n := range slices.Backward(numbers) {
		if used, err := f.fs.Stat(f.rotated(n)); err == nil {
			room -= used
		}
		if room >= 0 {
			continue
		}
		if err := f.fs.Remove(f.rotated(n)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// sync makes the active file and its name durable.
func (f *files) sync() error {
	file, err := f.fs.OpenFile(f.active(), disk.ReadOnly)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return errors.Join(file.Sync(), file.Close(), f.fs.SyncDir(f.dir))
}
