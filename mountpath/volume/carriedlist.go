package volume

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume/format"
)

// The locations of a body that was coded on arrival are of no use before its record, which follows at once. So their list
// waits in memory, and the record *carries* it: both are appended in one group, the list first, and share its sync.
// A crash may tear the list and leave the record, which was not acknowledged then. Recovery erases such a record.

// carryPatience is how long a list waits for its record before it is written alone. It holds up the release of its set meanwhile.
const carryPatience = 500 * time.Millisecond

// carriedList is a location list that its store has accepted, and may not have written yet.
type carriedList struct {
	op    *op           // it lists the first extents of a write
	due   chan struct{} // holds a token if it is not to wait any longer
	ended chan struct{} // closed when it is applied or has failed, and is out of the table
	begun bool          // it has joined a group; the small lane's
}

// carriedLists has them by write. The zero value is ready for use. mu is a leaf.
type carriedLists struct {
	mu sync.Mutex
	m  map[ais.WriteID]*carriedList
}

func (t *carriedLists) of(w ais.WriteID) *carriedList {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.m[w]
}

// add reports false if the write has a list already.
func (t *carriedLists) add(w ais.WriteID, c *carriedList) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.m[w] != nil {
		return false
	}
	if t.m == nil {
		t.m = map[ais.WriteID]*carriedList{}
	}
	t.m[w] = c
	return true
}

func (t *carriedLists) remove(w ais.WriteID) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.m, w)
}

// settle returns when no list of a write is left to be written, so that its extents can be given up.
func (t *carriedLists) settle(w ais.WriteID) {
	c := t.of(w)
	if c == nil {
		return
	}
	wake(c.due)
	<-c.ended
}

// takeCarried is Take for the extents of a write. If it returns a list, that is not durable yet, and a record that names
// the write must carry it. Its goroutine ends with the list, or with the store.
func (s *Store) takeCarried(ctx context.Context, w ais.WriteID, references [][]byte) (*carriedList, error) {
	waiting := make(chan *carriedList, 1)
	taken := make(chan error, 1)
	submit := func(ops []*op) error {
		if len(ops) != 1 || !listsStart(ops[0], w, len(references)) {
			return s.submitAll(ops)
		}
		c := &carriedList{op: ops[0], due: make(chan struct{}, 1), ended: make(chan struct{})}
		if !s.carried.add(w, c) {
			return s.submitAll(ops)
		}
		defer close(c.ended)
		defer s.carried.remove(w)
		waiting <- c
		return s.awaitCarried(c)
	}
	go func() { taken <- s.takeBy(ctx, references, TakeOptions{}, submit) }()
	select {
	case c := <-waiting:
		return c, nil
	case err := <-taken:
		return nil, err
	}
}

// listsStart reports whether a list has exactly the first n extents of a write.
func listsStart(list *op, w ais.WriteID, n int) bool {
	for i := range list.taken {
		r := &list.taken[i].rec
		if r.Type != format.TypeExtent || r.Write != w || r.Sequence != uint32(i) {
			return false
		}
	}
	return len(list.taken) == n
}

func (s *Store) awaitCarried(c *carriedList) error {
	patience := time.NewTimer(carryPatience)
	defer patience.Stop()
	select {
	case err := <-c.op.done:
		return err
	case <-s.finished:
		return errStopped()
	case <-c.due:
	case <-patience.C:
	}
	s.enqueue(&s.small, &op{carries: c})
	select {
	case err := <-c.op.done:
		return err
	case <-s.finished:
		return errStopped()
	}
}

// isHereOrCarried is isHere for a record that goes to the small lane. If a list is returned, the record must carry it.
func (s *Store) isHereOrCarried(w writeOf) (c *carriedList, here, staged bool, err error) {
	c = s.carried.of(w.ID) // first, because a list leaves the table only when the index has it
	if c == nil {
		here, staged, err = s.isHere(w)
		return nil, here, staged, err
	}
	here, _, err = s.isHereFrom(w, uint32(len(c.op.taken)))
	return c, here, true, err
}

// withCarried puts the lists that a group carries before their records. It ends the records whose list has failed in an
// earlier group, and leaves out the ops that have nothing but a list.
func (s *Store) withCarried(group []*op) []*op {
	if !slices.ContainsFunc(group, (*op).carriesAny) {
		return group
	}
	var all []*op
	for _, o := range group {
		var failed error
		for x := o; x != nil; x = x.also {
			c := x.carries
			if c == nil {
				continue
			}
			if !c.begun {
				c.begun = true
				all = append(all, c.op)
			}
			failed = errors.Join(failed, c.op.unwritten)
		}
		if failed != nil {
			s.abandon(o)
			o.finish(failed)
		} else if o.head != nil {
			all = append(all, o)
		}
	}
	return all
}

func (o *op) carriesAny() bool {
	for ; o != nil; o = o.also {
		if o.carries != nil {
			return true
		}
	}
	return false
}

// mayCarry reports whether a record is a PART, or the COMMIT of a single body.
func mayCarry(r *format.Record, m *format.Meta, writes []writeOf) bool {
	return r.Type == format.TypePart || m.Upload.IsZero() && len(writes) == 1
}

// afterTear reports whether a record lies behind a write that the last crash has torn. It was then in the last group, whose
// sync never ended. A rebuild also meets older tears, but the records that were kept behind those have been served since.
func (t *tail) afterTear(x *found) bool {
	return t.lastEpoch && slices.ContainsFunc(t.gaps, func(g gap) bool { return !g.Damage && g.To <= x.at.From })
}

// lastSmallEpoch returns the last boot epoch in which the small lane has begun a volume.
func (s *Store) lastSmallEpoch() (last ais.Epoch) {
	for _, f := range s.fileList() {
		if f.class == format.ClassSmall {
			last = max(last, f.id.Epoch())
		}
	}
	return last
}

// eraseUncarried erases a record behind a torn write if its extents are missing, and reports whether it has. Applying it would
// replace an acknowledged version by one without bytes. Merely skipping it would leave a record that no shadow counts.
// A deferred list may have the extents, but that is no reason to keep a record which was never acknowledged.
func (r *replayer) eraseUncarried(f *file, x *found, m *format.Meta, writes []writeOf) (bool, error) {
	if f.class != format.ClassSmall || !mayCarry(&x.rec, m, writes) {
		return false, nil
	}
	if x.rec.Type == format.TypePart {
		writes = writesOfPart(&x.rec)
	}
	for sequence := range writes[0].Extents {
		_, here, err := r.s.extentAt(r.b.r, writes[0].ID, sequence)
		if err != nil {
			return false, err
		}
		if !here {
			return true, r.s.erase(f, x.at.From)
		}
	}
	return false, nil
}

// erase durably makes a record part of a gap.
func (s *Store) erase(f *file, off int64) error {
	w, err := s.opt.FS.OpenFile(f.path, disk.ReadWrite)
	if err != nil {
		return fmt.Errorf("volume %s: open: %w", f.id, err)
	}
	_, err = w.WriteAt(make([]byte, format.Align), off)
	if err == nil {
		err = w.Sync()
	}
	err = errors.Join(err, w.Close())
	if err != nil {
		return fmt.Errorf("volume %s: erase the incomplete write at %d: %w", f.id, off, err)
	}
	return nil
}
