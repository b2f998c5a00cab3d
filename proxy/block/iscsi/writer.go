package iscsi

import (
	"runtime"

	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/proxy/block/pdu"
)

const statusCheckCondition = 0x02

// reply is something to send: the data and status of a task, or else one PDU.
type reply struct {
	task    *task
	header  pdu.Header
	data    []byte
	control bool // it holds a place in session.control
	last    bool // the connection ends after it
}

func (s *session) send(r reply) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queue(r)
}

// queue is send for a caller that holds mu.
func (s *session) queue(r reply) {
	if s.replies = append(s.replies, r); len(s.replies) == 1 {
		flow.Wake(s.wake)
	}
}

// numbers are the command numbers that every PDU to the initiator carries.
type numbers struct{ expected, limit uint32 }

// write sends replies until the connection ends.
func (s *session) write() error {
	var batch []reply
	for {
		if !flow.Wait(s.conn.ctx, s.wake) {
			return nil
		}
		// Workers that can run now add their replies to this batch, which saves a system call for each.
		runtime.Gosched()
		var n numbers
		batch, n = s.takeReplies(batch[:0])
		for i := range batch {
			r := &batch[i]
			if r.task != nil {
				s.addResult(r.task, n)
				continue
			}
			s.add(&r.header, r.data, n)
			if r.last {
				if err := s.out.Flush(); err != nil {
					return err
				}
				return errLoggedOut
			}
		}
		if err := s.out.Flush(); err != nil {
			return err
		}
		s.sent(batch)
		clear(batch)
	}
}

func (s *session) takeReplies(empty []reply) ([]reply, numbers) {
	s.mu.Lock()
	defer s.mu.Unlock()
	batch := s.replies
	s.replies = empty
	for i := range batch {
		if t := batch[i].task; t != nil {
			s.vacate(t)
		}
	}
	return batch, numbers{s.expCmdSN, s.expCmdSN + uint32(window-s.numbered) - 1}
}

func (s *session) sent(batch []reply) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for i := range batch {
		if t := batch[i].task; t != nil {
			s.release(t)
		} else if batch[i].control {
			<-s.control
		}
	}
	s.startWaiting()
}

// add numbers a PDU and passes it to the output.
func (s *session) add(h *pdu.Header, data []byte, n numbers) {
	h.Set(pdu.ExpCmdSN, n.expected)
	h.Set(pdu.MaxCmdSN, n.limit)
	if op := h.Opcode(); op != pdu.DataIn || h.Has(pdu.HasStatus) {
		h.Set(pdu.StatSN, s.statSN)
		if op != pdu.R2T {
			s.statSN++
		}
	}
	s.out.Add(h, data)
}

// addResult adds the data and the status of a task. GOOD status travels in the last Data-In, if there is one.
func (s *session) addResult(t *task, n numbers) {
	flag, residual := t.residual()
	data := t.result.Data[:min(len(t.result.Data), t.in)]
	if len(data) == 0 {
		h := pdu.New(pdu.Response, pdu.Final|flag, t.tag)
		h.Set(pdu.DataSN, t.r2ts)
		h.Set(pdu.Residual, residual)
		if t.result.Failed() {
			sense := t.result.Sense.Bytes()
			h[3], data = statusCheckCondition, append([]byte{0, byte(len(sense))}, sense...)
		}
		s.add(&h, data, n)
		return
	}
	for offset, number := 0, uint32(0); offset < len(data); number++ {
		burstEnd := min(len(data), (offset/s.params.maxBurst+1)*s.params.maxBurst)
		end := min(burstEnd, offset+s.params.sendSegment)
		h := pdu.New(pdu.DataIn, 0, t.tag)
		h.Set(pdu.TransferTag, pdu.NoTag)
		h.Set(pdu.DataSN, number)
		h.Set(pdu.BufferOffset, uint32(offset))
		if end == burstEnd {
			h[1] |= pdu.Final
		}
		if end == len(data) {
			h[1] |= pdu.HasStatus | flag
			h.Set(pdu.Residual, residual)
		}
		s.add(&h, data[offset:end], n)
		offset = end
	}
}

// residual compares the data that the command had to transfer with what the initiator expected.
func (t *task) residual() (flag byte, count uint32) {
	needed, expected := len(t.result.Data), t.in
	if needed == 0 && (t.plan.Out > 0 || t.out > 0) {
		needed, expected = t.plan.Out, t.out
	}
	switch {
	case needed > expected:
		return pdu.Overflow, uint32(needed - expected)
	case needed < expected:
		return pdu.Underflow, uint32(expected - needed)
	}
	return 0, 0
}
