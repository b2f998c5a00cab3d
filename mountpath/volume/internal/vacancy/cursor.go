package vacancy

import (
	"bytes"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/ais/ais/internal/kv"
)

// seekSteps is the cost of a seek, in steps. A move that costs as much as two seeks has found a gap.
const seekSteps = 8

// Cursor is an iterator that skips gaps. It is for one goroutine.
type Cursor struct {
	table        *Table
	it           kv.Iterator
	lower, upper []byte
	known        gaps // that were empty when the iterator was made, and still lie ahead
	found        gaps
	unseen       [][]byte // keys that were committed since; guarded by the table's lock
	from         []byte   // the least key that the current move may return
	steps        int      // of the iterator, before the current move
	valid        bool
}

// Open returns a cursor over the keys from lower up to but not including upper. The caller closes it, and does not change
// the bounds before that.
func (t *Table) Open(db kv.DB, lower, upper []byte) (*Cursor, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.open(db, lower, upper)
}

// Range has the bounds of a cursor.
type Range struct{ Lower, Upper []byte }

// OpenPair is Open for two cursors that see the same moment, so that they show a row once while it moves between them.
func (t *Table) OpenPair(db kv.DB, a, b Range) (first, second *Cursor, err error) {
	t.mu.Lock()
	moment := db.NewSnapshot()
	first, err = t.open(moment, a.Lower, a.Upper)
	if err == nil {
		second, err = t.open(moment, b.Lower, b.Upper)
	}
	t.mu.Unlock()
	err = errors.Join(err, moment.Close()) // an iterator keeps the tables that it reads
	for _, c := range []*Cursor{first, second} {
		if err != nil && c != nil {
			_ = c.Close() // nothing was read
		}
	}
	return first, second, err
}

// open needs the table's lock.
func (t *Table) open(db kv.Reader, lower, upper []byte) (*Cursor, error) {
	if bytes.Compare(lower, upper) > 0 {
		lower = upper
	}
	it, err := db.NewIter(lower, upper)
	if err != nil {
		return nil, err
	}
	from, to := t.gaps.overlapping(lower, upper)
	c := &Cursor{table: t, it: it, lower: lower, upper: upper, known: slices.Clone(t.gaps[from:to])}
	t.cursors[c] = struct{}{}
	return c, nil
}

func (c *Cursor) missed(keys [][]byte) {
	for _, key := range keys {
		if bytes.Compare(c.lower, key) <= 0 && bytes.Compare(key, c.upper) < 0 {
			c.unseen = append(c.unseen, bytes.Clone(key))
		}
	}
}

// First moves to the first key, and reports whether there is one.
func (c *Cursor) First() bool { return c.SeekGE(c.lower) }

// SeekGE moves to the first key that is not below key.
func (c *Cursor) SeekGE(key []byte) bool {
	if bytes.Compare(key, c.lower) < 0 {
		key = c.lower
	}
	c.from = append(c.from[:0], key...)
	return c.move(true)
}

// Next moves a valid cursor to the next key.
func (c *Cursor) Next() bool {
	c.from = append(append(c.from[:0], c.it.Key()...), 0)
	return c.move(false)
}

// move goes to the first key at or after c.from. It stops the iterator before each known gap, and seeks to the gap's end.
func (c *Cursor) move(seek bool) bool {
	c.known = c.known[c.known.after(c.from):]
	at, ahead, jumps, state := c.from, c.known, 0, pebble.IterAtLimit
	for state == pebble.IterAtLimit {
		for len(ahead) > 0 && bytes.Compare(ahead[0].lower, at) <= 0 {
			at, ahead, seek = ahead[0].upper, ahead[1:], true
			jumps++
		}
		var limit []byte
		if len(ahead) > 0 {
			limit = ahead[0].lower
		}
		switch {
		case !seek:
			state = c.it.NextWithLimit(limit)
		case bytes.Compare(at, c.upper) < 0:
			state = c.it.SeekGEWithLimit(at, limit)
		default:
			state = pebble.IterExhausted
		}
		at = limit
	}
	c.valid = state == pebble.IterValid
	before := c.steps
	c.steps = c.it.Stats().ForwardStepCount[pebble.InternalIterCall]
	if c.steps-before+jumps*seekSteps >= 2*seekSteps {
		end := c.upper
		if c.valid {
			end = c.it.Key()
		}
		c.noteGap(c.from, end)
	}
	return c.valid
}

// SeekLT moves to the last key below key, which is within the bounds. Only a seek may follow it. It does not skip the
// gaps that a forward move has passed.
func (c *Cursor) SeekLT(key []byte) bool {
	_, to := c.known.overlapping(c.lower, key)
	before := c.it.Stats().ReverseStepCount[pebble.InternalIterCall]
	at, behind, jumps, state := key, c.known[:to], 0, pebble.IterAtLimit
	for state == pebble.IterAtLimit {
		for len(behind) > 0 && bytes.Compare(behind[len(behind)-1].upper, at) >= 0 {
			at, behind = behind[len(behind)-1].lower, behind[:len(behind)-1]
			jumps++
		}
		var limit []byte
		if len(behind) > 0 {
			limit = behind[len(behind)-1].upper
		}
		state = pebble.IterExhausted
		if bytes.Compare(at, c.lower) > 0 {
			state = c.it.SeekLTWithLimit(at, limit)
		}
		at = limit
	}
	c.valid = state == pebble.IterValid
	if c.it.Stats().ReverseStepCount[pebble.InternalIterCall]-before+jumps*seekSteps >= 2*seekSteps {
		start := c.lower
		if c.valid {
			start = slices.Concat(c.it.Key(), []byte{0})
		}
		c.noteGap(start, key)
	}
	return c.valid
}

// noteGap remembers a range that the last move has passed.
func (c *Cursor) noteGap(lower, upper []byte) {
	if c.it.Error() == nil && len(c.found) < gapsMax && bytes.Compare(lower, upper) < 0 {
		c.found = c.found.add(gap{lower: bytes.Clone(lower), upper: bytes.Clone(upper)})
	}
}

// Valid reports whether the cursor is at a key.
func (c *Cursor) Valid() bool { return c.valid }

// Key is valid until the next move.
func (c *Cursor) Key() []byte { return c.it.Key() }

// Value is valid until the next move.
func (c *Cursor) Value() []byte { return c.it.Value() }

// Error returns why the last move has failed, or nil.
func (c *Cursor) Error() error { return c.it.Error() }

// Close gives the table the gaps that the cursor has found.
func (c *Cursor) Close() error {
	const inner = pebble.InternalIterCall
	stats := c.it.Stats()
	c.table.steps.Add(int64(c.steps + stats.ForwardSeekCount[inner] + stats.ReverseSeekCount[inner] + stats.ReverseStepCount[inner]))
	c.table.learn(c)
	return c.it.Close()
}
