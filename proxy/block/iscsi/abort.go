package iscsi

import "github.com/ais/ais/proxy/block/pdu"

// Task management functions and their responses (RFC 7143, sections 11.5 and 11.6).
const (
	abortTask       = 1
	abortTaskSet    = 2
	clearTaskSet    = 4 // the same as abortTaskSet, because each session has its own task set
	unitReset       = 5
	targetWarmReset = 6 // the same as unitReset, because a target has one unit
	taskReassign    = 8

	functionComplete     = 0
	noSuchTask           = 1
	noSuchLUN            = 2
	noReassignment       = 4
	functionNotSupported = 5
)

// Reasons for a logout and their responses (RFC 7143, sections 11.14 and 11.15).
const (
	closeConnection   = 1
	removeForRecovery = 2

	noSuchConnection = 1
	noRecovery       = 2
)

// manageTasks answers when the affected tasks have ended. The reader goes on meanwhile.
func (s *session) manageTasks(h *pdu.Header, _ []byte) {
	if !s.reserveControl() {
		return
	}
	response := pdu.New(pdu.TaskResponse, pdu.Final, h.Get(pdu.TaskTag))
	var running []chan struct{}
	var reset bool
	switch function := h[1] & 0x7f; {
	case function == taskReassign:
		response[2] = noReassignment
	case function != targetWarmReset && h.LUN() != 0:
		response[2] = noSuchLUN
	case function == abortTask:
		response[2], running = s.abortOne(h)
	case function == abortTaskSet, function == clearTaskSet:
		running = s.abortAll()
	case function == unitReset, function == targetWarmReset:
		running, reset = s.abortAll(), true
	default:
		response[2] = functionNotSupported
	}
	s.children.Go(func() {
		await(running)
		if reset {
			s.nexus.Reset()
		}
		s.send(reply{header: response, control: true})
	})
}

func (s *session) abortOne(h *pdu.Header) (response byte, running []chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if t := s.tasks[h.Get(pdu.ReferencedTag)]; t != nil {
		running = s.abort(t, nil)
		s.startWaiting()
		return functionComplete, running
	}
	// The initiator numbered the command but never sent it. Its number counts as received.
	if number := h.Get(pdu.RefCmdSN); number == s.expCmdSN && int32(h.Get(pdu.CmdSN)-number) > 0 && s.numbered < window {
		s.expCmdSN++
		return functionComplete, nil
	}
	return noSuchTask, nil
}

func (s *session) abortAll() (running []chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range s.tasks {
		running = s.abort(t, running)
	}
	return running
}

// abort drops a task without a status. An executing task runs on, and a channel that tells of its end is appended
// to running. The caller is the reader and holds mu.
func (s *session) abort(t *task, running []chan struct{}) []chan struct{} {
	if t.state != executing {
		s.remove(t)
		s.vacate(t)
		s.release(t)
		return running
	}
	if t.aborted == nil {
		t.aborted = make(chan struct{})
	}
	return append(running, t.aborted)
}

func await(running []chan struct{}) {
	for _, ended := range running {
		<-ended
	}
}

// logout ends the session once its tasks have ended. No further request is read.
func (s *session) logout(h *pdu.Header, _ []byte) {
	response := pdu.New(pdu.LogoutResponse, pdu.Final, h.Get(pdu.TaskTag))
	switch reason := h[1] & 0x7f; {
	case reason > removeForRecovery:
		s.reject(h, rejectInvalidField)
		return
	case reason == removeForRecovery:
		response[2] = noRecovery
	case reason == closeConnection && [2]byte(h[20:]) != s.cid:
		response[2] = noSuchConnection
	default:
		await(s.abortAll())
		s.send(reply{header: response, last: true})
		<-s.conn.ctx.Done()
		return
	}
	s.respond(response, nil)
}
