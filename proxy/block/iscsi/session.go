package iscsi

import (
	"bufio"
	"context"
	"log/slog"
	"sync"

	"github.com/ais/ais/proxy/block/pdu"
	"github.com/ais/ais/proxy/block/scsi"
)

// These limits bound the memory of a session at 19 MiB: the budget, a small buffer for each of the commands that
// are accepted and for as many whose replies are being written, the control replies, and the read buffer.
const (
	// window is the number of commands that an initiator may have outstanding.
	window = 64
	// maxImmediate is the number of immediate commands beside those. More are rejected.
	maxImmediate = 4
	// smallCommand is the memory that any command gets at once, and so the limit of its immediate data.
	smallCommand = 64 << 10
	// budget is the memory that larger commands share. They wait for it in order.
	budget = 8 << 20
	// maxControl is the number of unsent replies to requests other than commands. The reader waits at this limit.
	maxControl = 8
	// maxSegment is the most data in one PDU from the initiator.
	maxSegment = 128 << 10
	// readBuffer holds 32 writes of 4 KiB with their headers, so that one system call can read them all.
	readBuffer = 136 << 10
)

// Reasons in a Reject PDU.
const (
	rejectProtocolError = 0x04
	rejectNotSupported  = 0x05
	rejectImmediate     = 0x06
	rejectInvalidField  = 0x09
)

// session is a connection in the full feature phase.
type session struct {
	server *Server
	conn   *connection
	log    *slog.Logger
	params parameters
	nexus  *scsi.Nexus // nil in a discovery session
	cid    [2]byte     // the initiator's identifier of the connection

	children    sync.WaitGroup
	ready       chan *task    // to the workers; it has room for every accepted command
	wake        chan struct{} // tells the writer that there are replies
	control     chan struct{} // holds one item for each unsent control reply
	deviceError sync.Once     // only the first is logged

	// The reader owns these.
	in          pdu.Reader
	unsentText  []byte // the rest of a text response
	textTag     uint32
	textCounter uint32

	// The writer owns these.
	out    pdu.Writer
	statSN uint32

	mu       sync.Mutex
	expCmdSN uint32
	// numbered and immediate count the commands whose status has not been passed to the writer.
	// MaxCmdSN is expCmdSN + window - numbered - 1, which therefore never decreases.
	numbered, immediate int
	tasks               map[uint32]*task // waiting, receiving or executing, by task tag
	waiting             []*task          // in order of arrival
	ordered             bool             // a command with the ORDERED attribute is receiving or executing
	spent               int              // of budget
	executing, workers  int
	transferTag         uint32 // the last one given out
	replies             []reply
	closed              bool // ready is closed
}

func newSession(l *login) *session {
	s := &session{
		server: l.server, conn: l.conn, log: l.log(), params: l.params, cid: [2]byte(l.first[20:]),
		ready: make(chan *task, window+maxImmediate), wake: make(chan struct{}, 1), control: make(chan struct{}, maxControl),
		in: l.in, out: l.out, statSN: l.statSN, expCmdSN: l.first.Get(pdu.CmdSN), tasks: map[uint32]*task{},
	}
	s.in.Digests, s.out.Digests = l.params.digests, l.params.digests
	if !l.discovery {
		s.in.From, s.in.MaxData = bufio.NewReaderSize(l.conn.Conn, readBuffer), maxSegment
	}
	return s
}

// run serves the session until its connection has ended and its last command has returned.
func (s *session) run() {
	if s.nexus != nil {
		defer context.AfterFunc(s.nexus.Context(), func() { s.conn.end(scsi.ErrGone) })()
	}
	s.children.Go(func() { s.conn.end(s.write()) })
	s.conn.end(s.read())
	s.mu.Lock()
	s.closed = true
	close(s.ready)
	s.mu.Unlock()
	s.children.Wait()
}

func (s *session) read() error {
	var h pdu.Header
	for s.conn.ctx.Err() == nil {
		if err := s.in.ReadHeader(&h); err != nil {
			return err
		}
		if err := s.dispatch(&h); err != nil {
			return err
		}
	}
	return nil
}

func (s *session) dispatch(h *pdu.Header) error {
	var handle func(*pdu.Header, []byte)
	switch op := h.Opcode(); {
	case op == pdu.Command && s.nexus != nil:
		return s.command(h)
	case op == pdu.DataOut && s.nexus != nil:
		return s.dataOut(h)
	case op == pdu.TaskRequest && s.nexus != nil:
		handle = s.manageTasks
	case op == pdu.NopOut:
		handle = s.ping
	case op == pdu.TextRequest:
		handle = s.text
	case op == pdu.LogoutRequest:
		handle = s.logout
	case op == pdu.SNACK: // error recovery level 0 repeats nothing
		_, err := s.in.Data(h)
		s.reject(h, rejectProtocolError)
		return err
	default:
		return pdu.Malformed("unexpected opcode %#02x", op)
	}
	data, err := s.in.Data(h)
	if err != nil {
		return err
	}
	s.mu.Lock()
	accepted, err := s.sequence(h)
	s.mu.Unlock()
	if accepted {
		handle(h, data)
	}
	return err
}

// sequence takes the number of a request. One outside the window is ignored (RFC 7143, section 4.2.2.1).
// The caller holds mu.
func (s *session) sequence(h *pdu.Header) (accepted bool, err error) {
	switch ahead := h.Get(pdu.CmdSN) - s.expCmdSN; {
	case h.Immediate():
		return true, nil
	case ahead >= uint32(window-s.numbered):
		return false, nil
	case ahead > 0: // with one connection, nothing can fill the gap
		return false, pdu.Malformed("got CmdSN %d, want %d", h.Get(pdu.CmdSN), s.expCmdSN)
	}
	s.expCmdSN++
	return true, nil
}

func (s *session) ping(h *pdu.Header, data []byte) {
	if h.Get(pdu.TaskTag) == pdu.NoTag {
		return
	}
	response := pdu.New(pdu.NopIn, pdu.Final, h.Get(pdu.TaskTag))
	response.SetLUN(h.LUN())
	response.Set(pdu.TransferTag, pdu.NoTag)
	s.respond(response, data[:min(len(data), s.params.sendSegment)])
}

func (s *session) reject(h *pdu.Header, reason byte) {
	response, rejected := pdu.New(pdu.Reject, pdu.Final, pdu.NoTag), *h
	response[2] = reason
	s.respond(response, rejected[:])
}

// respond queues a control reply.
func (s *session) respond(h pdu.Header, data []byte) {
	if s.reserveControl() {
		s.send(reply{header: h, data: data, control: true})
	}
}

// reserveControl waits for room for a control reply. It returns false if the connection has ended.
func (s *session) reserveControl() bool {
	select {
	case s.control <- struct{}{}:
		return true
	case <-s.conn.ctx.Done():
		return false
	}
}
