package iscsi

import (
	"slices"
	"time"

	"github.com/ais/ais/proxy/block/pdu"
	"github.com/ais/ais/proxy/block/scsi"
)

type taskState int

const (
	waiting   taskState = iota // for memory, or for its turn beside an ORDERED command
	receiving                  // an R2T is outstanding
	executing                  // a worker has it, or will
)

const attributeOrdered = 2

// task is a SCSI command from its arrival until its status is written. Session.mu guards it until it has executed.
type task struct {
	tag       uint32
	lun       uint64
	cdb       scsi.CDB
	plan      scsi.Plan
	immediate bool
	ordered   bool
	in, out   int // how much data the initiator expects to receive and to send
	arrived   time.Time

	state    taskState
	buffer   *buffer
	charged  int // of the session's budget
	received int

	// The outstanding R2T.
	transferTag, dataSN uint32
	burstEnd            int
	r2ts                uint32

	aborted chan struct{} // not nil once it is aborted while executing; closed when it has ended
	result  scsi.Result
}

// wanted is the data that the task collects before it executes.
func (t *task) wanted() int { return min(t.out, t.plan.Out) }

// command reads a SCSI command with its immediate data.
func (s *session) command(h *pdu.Header) error {
	t := &task{tag: h.Get(pdu.TaskTag), lun: h.LUN(), cdb: scsi.CDB(h[32:]), received: h.DataLength(),
		immediate: h.Immediate(), ordered: h[1]&7 == attributeOrdered, arrived: time.Now()}
	expected := int(min(h.Get(pdu.ExpectedLength), 1<<31-1))
	if h.Has(pdu.Writes) {
		t.out = expected
	} else if h.Has(pdu.Reads) {
		t.in = expected
	}
	if t.received > 0 && !s.params.immediateData || t.received > min(t.out, s.params.firstBurst) {
		return pdu.Malformed("command has %d bytes of immediate data, more than allowed", t.received)
	}
	t.plan = s.nexus.Plan(&t.cdb)
	size := t.received
	if t.plan.Buffer <= smallCommand {
		size = max(size, t.plan.Buffer)
	}
	t.buffer = s.server.buffers.get(size)
	if err := s.in.ReadData(t.buffer.bytes[:t.received]); err != nil {
		return err
	}
	full, err := s.accept(h, t)
	if full {
		s.reject(h, rejectImmediate)
	}
	return err
}

// accept queues a task, unless it is out of sequence or one immediate command too many.
func (s *session) accept(h *pdu.Header, t *task) (full bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if accepted, err := s.sequence(h); !accepted {
		return false, err
	}
	switch {
	case t.tag == pdu.NoTag || s.tasks[t.tag] != nil:
		return false, pdu.Malformed("task tag %#x is reserved or in use", t.tag)
	case !t.immediate:
		s.numbered++
	case s.immediate == maxImmediate:
		return true, nil
	default:
		s.immediate++
	}
	s.tasks[t.tag] = t
	s.waiting = append(s.waiting, t)
	s.startWaiting()
	return false, nil
}

// startWaiting starts waiting tasks in order, as far as memory and ordering allow. The caller holds mu.
func (s *session) startWaiting() {
	for len(s.waiting) > 0 && !s.ordered && !s.closed {
		t := s.waiting[0]
		if t.ordered && len(s.tasks) > len(s.waiting) {
			return
		}
		if t.plan.Buffer > smallCommand {
			cost := bufferSize(t.plan.Buffer)
			if s.spent+cost > budget {
				return
			}
			s.spent, t.charged = s.spent+cost, cost
			small := t.buffer
			t.buffer = s.server.buffers.get(cost)
			copy(t.buffer.bytes, small.bytes[:t.received])
			s.server.buffers.put(small)
		}
		s.waiting = slices.Delete(s.waiting, 0, 1)
		s.ordered = t.ordered
		s.advance(t)
	}
}

// advance asks for the next burst of a task's data, or passes the task to a worker. The caller holds mu.
func (s *session) advance(t *task) {
	if t.received >= t.wanted() {
		t.state = executing
		if s.executing++; s.executing > s.workers {
			s.workers++
			s.children.Go(s.work)
		}
		s.ready <- t
		return
	}
	s.transferTag = (s.transferTag + 1) % pdu.NoTag
	t.state, t.transferTag, t.dataSN = receiving, s.transferTag, 0
	t.burstEnd = min(t.wanted(), t.received+s.params.maxBurst)
	h := pdu.New(pdu.R2T, pdu.Final, t.tag)
	h.SetLUN(t.lun)
	h.Set(pdu.TransferTag, t.transferTag)
	h.Set(pdu.DataSN, t.r2ts)
	h.Set(pdu.BufferOffset, uint32(t.received))
	h.Set(pdu.DesiredLength, uint32(t.burstEnd-t.received))
	t.r2ts++
	s.queue(reply{header: h})
}

// dataOut reads solicited data straight into its task's buffer. Only the reader changes a receiving task.
func (s *session) dataOut(h *pdu.Header) error {
	s.mu.Lock()
	t := s.tasks[h.Get(pdu.TaskTag)]
	solicited := t != nil && t.state == receiving && t.transferTag == h.Get(pdu.TransferTag)
	s.mu.Unlock()
	if t == nil { // it was aborted while this data was on its way
		_, err := s.in.Data(h)
		return err
	}
	if !solicited {
		return pdu.Malformed("unsolicited data for task %#x", t.tag)
	}
	end := t.received + h.DataLength()
	if h.Get(pdu.DataSN) != t.dataSN || h.Get(pdu.BufferOffset) != uint32(t.received) ||
		end > t.burstEnd || h.Has(pdu.Final) && end < t.burstEnd {
		return pdu.Malformed("data for task %#x is out of order or of the wrong length", t.tag)
	}
	if err := s.in.ReadData(t.buffer.bytes[t.received:end]); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	t.received = end
	t.dataSN++
	if end == t.burstEnd {
		s.advance(t)
	}
	return nil
}

// work executes tasks. Workers last as long as the session, so that their stacks need not grow for each command.
func (s *session) work() {
	for t := range s.ready {
		t.result = scsi.Result{Gone: true}
		if s.conn.ctx.Err() == nil {
			s.execute(t)
		}
		s.finish(t)
	}
}

func (s *session) execute(t *task) {
	r := s.nexus.Execute(scsi.Request{LUN: t.lun, CDB: t.cdb, Buffer: t.buffer.bytes[:t.plan.Buffer], Offered: t.out})
	t.result = r
	s.server.config.Observer.Command(s.conn.target, t.plan.Class, t.wanted()+min(t.in, len(r.Data)), time.Since(t.arrived), r.Failed())
	if r.Gone {
		s.conn.end(r.Err)
	} else if r.Err != nil {
		s.deviceError.Do(func() {
			s.log.Warn("SCSI command failed; later failures of this session are only counted", "error", r.Err)
		})
	}
}

// finish queues the status of a task that has executed.
func (s *session) finish(t *task) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.executing--
	s.remove(t)
	if t.aborted != nil {
		close(t.aborted)
	}
	if t.aborted != nil || t.result.Gone {
		s.vacate(t)
		s.release(t)
	} else {
		s.queue(reply{task: t})
	}
	s.startWaiting()
}

// A task ends in three steps, for each of which the caller holds mu.

// remove frees the task's tag and lets the tasks that are ordered after it start.
func (s *session) remove(t *task) {
	delete(s.tasks, t.tag)
	if t.state == waiting {
		s.waiting = without(s.waiting, t)
	} else if t.ordered {
		s.ordered = false
	}
}

// vacate frees the task's place in the command window.
func (s *session) vacate(t *task) {
	if t.immediate {
		s.immediate--
	} else {
		s.numbered--
	}
}

// release frees the task's memory.
func (s *session) release(t *task) {
	s.spent -= t.charged
	s.server.buffers.put(t.buffer)
}
