package space

import (
	"encoding/json"
	"errors"
	"io/fs"
	"path"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// leftoversBase is the file that has the dates of the leftovers. Its loss only makes them wait again.
	leftoversBase = "shards.waiting"
	// leftoversSaveEvery bounds how often that file is written.
	leftoversSaveEvery = 10 * time.Second
	// rediscoveredWithin is how long after a start a leftover of the last process keeps its date. One that is given up
	// later has been in use again.
	rediscoveredWithin = time.Hour
)

// leftovers are shards that the node needs no more, and whose files stay for a copy of the mountpath that may be under
// way. The next process finds such a file as if its removal had been lost, and gives it up again.
type leftovers struct {
	accepts atomic.Bool
	refused atomic.Bool // since the last call of RefusedLeftovers
	bytes   atomic.Int64

	mu      sync.Mutex // held while files are removed
	files   map[string]leftover
	earlier map[string]int64 // the dates of the last process, by base name
	loaded  time.Time
	saved   time.Time
	unsaved bool
}

type leftover struct {
	bytes int64
	since int64 // Unix milliseconds; 0 until the next TendLeftovers
}

// Leave keeps a file as a leftover. If it returns false, the caller has to remove the file.
func (a *Account) Leave(name string, size func() int64) bool {
	l := &a.leftovers
	if !l.accepts.Load() {
		l.refused.Store(true)
		return false
	}
	bytes := size()
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.accepts.Load() {
		l.refused.Store(true)
		return false
	}
	l.bytes.Add(bytes - l.files[name].bytes)
	l.files[name] = leftover{bytes: bytes, since: l.earlier[path.Base(name)]}
	l.unsaved = true
	return true
}

// RefusedLeftovers reports whether Leave has returned false since the last call.
func (a *Account) RefusedLeftovers() bool { return a.leftovers.refused.Swap(false) }

// TakeBack must precede the writing of a file that may be a leftover.
func (a *Account) TakeBack(name string) {
	l := &a.leftovers
	l.mu.Lock()
	defer l.mu.Unlock()
	l.forget(name)
}

func (l *leftovers) forget(name string) {
	if x, ok := l.files[name]; ok {
		l.bytes.Add(-x.bytes)
		l.unsaved = true
	}
	delete(l.files, name)
	delete(l.earlier, path.Base(name))
}

// LeftoverBytes returns the size of all leftovers. It does not wait for the disk.
func (a *Account) LeftoverBytes() int64 { return a.leftovers.bytes.Load() }

// EachLeftover calls visit with the date and size of each leftover. A new one has the date 0. visit must not use the account.
func (a *Account) EachLeftover(visit func(since, bytes int64)) {
	l := &a.leftovers
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, x := range l.files {
		visit(x.since, x.bytes)
	}
}

// TendLeftovers removes the leftovers for whose date due returns true, and says whether new ones are accepted.
// now is in Unix milliseconds.
func (a *Account) TendLeftovers(accept bool, now int64, due func(since int64) bool) error {
	l := &a.leftovers
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.files == nil {
		if !accept {
			return nil
		}
		a.loadLeftovers()
	}
	l.accepts.Store(accept)
	if time.Since(l.loaded) > rediscoveredWithin {
		l.earlier = nil
	}
	removed := false
	for name, x := range l.files {
		if x.since == 0 {
			x.since = now
			l.files[name] = x
		}
		if !due(x.since) {
			continue
		}
		a.Expect(x.bytes)
		if err := a.fs.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		l.forget(name)
		removed = true
	}
	if l.unsaved && time.Since(l.saved) >= leftoversSaveEvery {
		a.saveLeftovers()
	}
	if removed {
		return a.Refresh()
	}
	return nil
}

func (a *Account) loadLeftovers() {
	l := &a.leftovers
	l.files = map[string]leftover{}
	l.loaded = time.Now()
	text, err := a.fs.ReadFile(path.Join(a.dir, leftoversBase))
	if err != nil || json.Unmarshal(text, &l.earlier) != nil {
		l.earlier = nil
	}
}

func (a *Account) saveLeftovers() {
	l := &a.leftovers
	l.saved = time.Now()
	l.unsaved = false
	dates := map[string]int64{}
	for name, x := range l.files {
		dates[path.Base(name)] = x.since
	}
	if text, err := json.Marshal(dates); err == nil {
		_ = a.fs.WriteFileSync(path.Join(a.dir, leftoversBase), text) // a full disk must still free space
	}
}

// Written returns a number that grows whenever reserved space of the filesystem is written.
func (a *Account) Written() int64 { return a.shared.spent.Load() }
