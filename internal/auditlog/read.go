//go:build linux

package auditlog

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

const (
	windowBytes  = 1 << 20  // read at once; more than the longest line
	tailBytesMax = 16 << 20 // searched for the last lines
)

// Entry is a stored line.
type Entry struct {
	Time     time.Time
	Severity slog.Level
	Line     json.RawMessage
}

// Page is consecutive entries, oldest first.
type Page struct {
	Entries []Entry
	Cursor  string // where to continue
	More    bool   // there are lines after Cursor already
	Missed  bool   // the lines at the given cursor have been deleted
}

// Read returns up to limit entries of at least a severity: those after a cursor, or the last ones if it is "". It skips
// lines that are not records.
func (l *Log) Read(cursor string, limit int, least slog.Level) (Page, error) {
	l.files.renaming.Lock()
	defer l.files.renaming.Unlock()
	numbers, err := l.files.numbers()
	if err != nil {
		return Page{}, err
	}
	r := reader{files: &l.files, numbers: numbers, limit: limit, least: least}
	if cursor == "" {
		err = r.tail()
	} else {
		err = r.after(cursor)
	}
	return r.page, err
}

// reader fills one page.
type reader struct {
	files   *files
	numbers []int64
	limit   int
	least   slog.Level
	page    Page
}

func (r *reader) full() bool { return len(r.page.Entries) >= r.limit }

func (r *reader) add(line []byte) {
	var record Record
	if json.Unmarshal(line, &record) == nil && record.Operation != "" && record.Severity() >= r.least {
		r.page.Entries = append(r.page.Entries, Entry{record.Time, record.Severity(), bytes.Clone(bytes.TrimSpace(line))})
	}
}

func (r *reader) setCursor(number, offset int64) {
	r.page.Cursor = fmt.Sprintf("%d-%d", number, offset)
}

func (r *reader) tail() error {
	defer func() { slices.Reverse(r.page.Entries) }()
	left := int64(tailBytesMax)
	for _, number := range slices.Backward(r.numbers) {
		end, err := r.size(number)
		for ; err == nil && (r.page.Cursor == "" || end > 0 && left > 0 && !r.full()); left -= windowBytes {
			start := max(end-windowBytes, 0)
			var window []byte
			window, err = r.read(number, start, end)
			window = window[:bytes.LastIndexByte(window, '\n')+1] // without a line that is being written
			if r.page.Cursor == "" {
				r.setCursor(number, start+int64(len(window)))
			}
			if first := bytes.IndexByte(window, '\n') + 1; start > 0 && first < len(window) {
				start, window = start+int64(first), window[first:] // the next window has all of this line
			}
			for _, line := range slices.Backward(slices.Collect(bytes.Lines(window))) {
				if !r.full() {
					r.add(line)
				}
			}
			end = start
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (r *reader) after(cursor string) error {
	first, second, _ := strings.Cut(cursor, "-")
	number, err := strconv.ParseInt(first, 10, 64)
	offset, offsetErr := strconv.ParseInt(second, 10, 63)
	if err != nil || offsetErr != nil || offset < 0 {
		return ais.Errorf(ais.Invalid, "cursor %.40q: use the cursor of an earlier reply for the same log", cursor)
	}
	i := slices.Index(r.numbers, number)
	if i < 0 {
		i, offset, r.page.Missed = 0, 0, true
	}
	for ; ; i, offset = i+1, 0 {
		size, err := r.size(r.numbers[i])
		if err != nil {
			return err
		}
		if offset > size { // the file was replaced
			offset, r.page.Missed = 0, true
		}
		active := i == len(r.numbers)-1
		if offset < size || active {
			return r.forward(r.numbers[i], offset, size, active)
		}
	}
}

// forward reads one window of a file.
func (r *reader) forward(number, offset, size int64, active bool) error {
	window, err := r.read(number, offset, min(offset+windowBytes, size))
	if whole := bytes.LastIndexByte(window, '\n') + 1; whole > 0 || active && len(window) < windowBytes {
		window = window[:whole] // otherwise the rest is damage that will never become a line
	}
	r.page.More = !active || offset+windowBytes < size
	for line := range bytes.Lines(window) {
		if r.full() {
			r.page.More = true
			break
		}
		r.add(line)
		offset += int64(len(line))
	}
	r.setCursor(number, offset)
	return err
}

func (r *reader) path(number int64) string {
	if number == r.numbers[len(r.numbers)-1] {
		return r.files.active()
	}
	return r.files.rotated(number)
}

func (r *reader) size(number int64) (int64, error) {
	size, err := r.files.fs.Stat(r.path(number))
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	}
	return size, err
}

func (r *reader) read(number, start, end int64) ([]byte, error) {
	if start == end {
		return nil, nil
	}
	file, err := r.files.fs.OpenFile(r.path(number), disk.ReadOnly)
	if err != nil {
		return nil, err
	}
	b, err := io.ReadAll(io.NewSectionReader(file, start, end-start))
	return b, errors.Join(err, file.Close())
}
