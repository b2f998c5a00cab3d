package vacancy

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/ais/ais/internal/kv"
)

// scanAfter is the number of deletes after which Run scans their ranges.
const scanAfter = 256

// Changes are the keys that one batch sets and deletes. The zero value is empty.
type Changes struct {
	set, deleted [][]byte
	buffer       []byte
}

// Set notes a key that the batch writes.
func (c *Changes) Set(key []byte) { c.set = append(c.set, c.keep(key)) }

// Delete notes a key that the batch deletes.
func (c *Changes) Delete(key []byte) { c.deleted = append(c.deleted, c.keep(key)) }

func (c *Changes) keep(key []byte) []byte {
	c.buffer = append(c.buffer, key...)
	return c.buffer[len(c.buffer)-len(key):]
}

// Reset empties the changes.
func (c *Changes) Reset() { c.set, c.deleted, c.buffer = c.set[:0], c.deleted[:0], c.buffer[:0] }

// Table holds the gaps of one index. Every write of a key that a cursor may read must go through Commit.
type Table struct {
	groupBytes int
	due        chan struct{}
	steps      atomic.Int64

	mu         sync.Mutex
	gaps       gaps
	victim     int // moves through the gaps as they are evicted
	committing [][]byte
	cursors    map[*Cursor]struct{}
	unscanned  map[string]*deletes // by group
	deletes    int                 // in unscanned
}

// deletes is the range in which keys were deleted, with both ends included.
type deletes struct {
	first, last []byte
	count       int
}

// NewTable returns a table without gaps. Keys that are scanned together agree in their first groupBytes, and no key is shorter.
func NewTable(groupBytes int) *Table {
	return &Table{groupBytes: groupBytes, due: make(chan struct{}, 1), cursors: map[*Cursor]struct{}{}, unscanned: map[string]*deletes{}}
}

// Steps returns how many steps and seeks the closed cursors have made in the index, over live and deleted keys.
func (t *Table) Steps() int64 { return t.steps.Load() }

// Commit calls commit, which writes the changes to the index. Calls must not overlap.
func (t *Table) Commit(c *Changes, commit func() error) error {
	t.mu.Lock()
	t.committing = c.set
	for _, key := range c.set {
		t.gaps = t.gaps.cut(key)
	}
	t.mu.Unlock()

	err := commit()

	t.mu.Lock()
	defer t.mu.Unlock()
	t.committing = nil
	for cursor := range t.cursors {
		cursor.missed(c.set)
	}
	for _, key := range c.deleted {
		t.noteDelete(key)
	}
	return err
}

func (t *Table) noteDelete(key []byte) {
	d := t.unscanned[string(key[:t.groupBytes])]
	switch {
	case d == nil:
		d = &deletes{first: bytes.Clone(key), last: bytes.Clone(key)}
		t.unscanned[string(key[:t.groupBytes])] = d
	case bytes.Compare(key, d.first) < 0:
		d.first = append(d.first[:0], key...)
	case bytes.Compare(key, d.last) > 0:
		d.last = append(d.last[:0], key...)
	}
	d.count++
	if t.deletes++; t.deletes == scanAfter {
		select {
		case t.due <- struct{}{}:
		default:
		}
	}
}

// learn adds the gaps that a cursor has found, without the keys that its iterator could not see.
func (t *Table) learn(c *Cursor) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.cursors, c)
	if len(c.found) == 0 {
		return
	}
	for _, key := range slices.Concat(c.unseen, t.committing) {
		c.found = c.found.cut(key)
	}
	for _, g := range c.found {
		for len(t.gaps) >= gapsMax {
			t.victim = (t.victim + 1) % len(t.gaps)
			t.gaps = slices.Delete(t.gaps, t.victim, t.victim+1)
		}
		t.gaps = t.gaps.add(*g)
	}
}

// Run finds the gaps that deletes leave, until ctx ends or the index cannot be read.
func (t *Table) Run(ctx context.Context, db kv.DB) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-t.due:
		}
		if err := t.scanDeletes(db); err != nil {
			return err
		}
	}
}

// scanDeletes reads at most one live key for each delete.
func (t *Table) scanDeletes(db kv.DB) error {
	t.mu.Lock()
	all := t.unscanned
	t.unscanned, t.deletes = map[string]*deletes{}, 0
	t.mu.Unlock()
	for _, d := range all {
		c, err := t.Open(db, d.first, append(d.last, 0))
		if err != nil {
			return err
		}
		for valid := c.First(); valid && d.count > 0; valid = c.Next() {
			d.count--
		}
		if err := errors.Join(c.Error(), c.Close()); err != nil {
			return err
		}
	}
	return nil
}
