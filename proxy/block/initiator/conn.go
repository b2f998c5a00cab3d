package initiator

import (
	"context"
	"encoding/binary"
	"fmt"
	"net"
	"runtime"
	"sync"

	"github.com/ais/ais/proxy/block/pdu"
)

// Conn is a session. Its methods may be called concurrently. An ended context, or any error but a *StatusError,
// closes it and leaves the outcome of all outstanding commands unknown.
type Conn struct {
	conn      net.Conn
	in        pdu.Reader
	out       pdu.Writer // belongs to the caller that has set flushing
	session   [6]byte
	lun       uint64
	segment   int           // the most data in one PDU to the target
	immediate int           // the most data that goes with a command
	stopped   chan struct{} // closed when the reader has returned

	mu                         sync.Mutex
	windowOpened               sync.Cond
	cmdSN, maxCmdSN, expStatSN uint32
	calls                      map[uint32]*call // by task tag, which is the command's number
	unsent                     []outgoing
	flushing                   bool
	flushed                    sync.Cond
	err                        error
}

type outgoing struct {
	header pdu.Header
	data   []byte
}

// call is an outstanding command. The reader passes it the headers of its R2Ts, then closes events.
type call struct {
	in       []byte
	received int
	events   chan pdu.Header
	err      error
}

// StatusError is a command that ended with a status other than GOOD. The session remains usable.
type StatusError struct {
	Status byte
	Key    byte   // the sense key
	Code   uint16 // the additional sense code, with its qualifier in the low byte
}

func (e *StatusError) Error() string {
	return fmt.Sprintf("SCSI status %#02x, sense key %#x, code %#04x", e.Status, e.Key, e.Code)
}

func newConn(conn net.Conn) *Conn {
	c := &Conn{conn: conn, in: pdu.Reader{From: conn, MaxData: maxSegment}, out: pdu.Writer{To: conn},
		stopped: make(chan struct{}), calls: map[uint32]*call{}}
	c.windowOpened.L, c.flushed.L = &c.mu, &c.mu
	return c
}

// Close drops the connection without a logout, as a failing host would.
func (c *Conn) Close() error {
	_ = c.fail(net.ErrClosed)
	<-c.stopped
	return nil
}

// fail closes the connection and returns the first reason.
func (c *Conn) fail(err error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err == nil {
		c.err = err
		_ = c.conn.Close() // the reason is err
		c.windowOpened.Broadcast()
	}
	return c.err
}

// do runs one command, which sends all of out or fills all of in.
func (c *Conn) do(ctx context.Context, cdb [16]byte, out, in []byte) error {
	if ctx.Done() != nil {
		defer context.AfterFunc(ctx, func() { _ = c.fail(ctx.Err()) })()
	}
	flags := byte(pdu.Final | 1) // the SIMPLE attribute
	if len(out) > 0 {
		flags |= pdu.Writes
	} else if len(in) > 0 {
		flags |= pdu.Reads
	}
	h := pdu.New(pdu.Command, flags, 0)
	h.Set(pdu.ExpectedLength, uint32(len(out)+len(in)))
	h.SetLUN(c.lun)
	copy(h[32:], cdb[:])
	k := &call{in: in, events: make(chan pdu.Header, 1)}

	c.mu.Lock()
	for c.err == nil && int32(c.maxCmdSN-c.cmdSN) < 0 {
		c.windowOpened.Wait()
	}
	if c.err != nil {
		defer c.mu.Unlock()
		return c.err
	}
	tag := c.cmdSN &^ (1 << 31) // never the reserved tag
	h.Set(pdu.TaskTag, tag)
	h.Set(pdu.CmdSN, c.cmdSN)
	c.cmdSN++
	c.calls[tag] = k
	c.unsent = append(c.unsent, outgoing{h, out[:min(len(out), c.immediate)]})
	c.flush()
	for r2t := range k.events {
		c.sendData(&r2t, out)
	}
	if k.err != nil {
		c.awaitFlush()
	}
	return k.err
}

func (c *Conn) sendData(r2t *pdu.Header, out []byte) {
	offset := int64(r2t.Get(pdu.BufferOffset))
	end := offset + int64(r2t.Get(pdu.DesiredLength))
	if end > int64(len(out)) {
		_ = c.fail(pdu.Malformed("R2T asks for data up to offset %d of %d", end, len(out)))
		return
	}
	c.mu.Lock()
	for number := uint32(0); offset < end; number++ {
		next := min(end, offset+int64(c.segment))
		h := pdu.New(pdu.DataOut, 0, r2t.Get(pdu.TaskTag))
		if next == end {
			h[1] = pdu.Final
		}
		h.Set(pdu.TransferTag, r2t.Get(pdu.TransferTag))
		h.SetLUN(c.lun)
		h.Set(pdu.DataSN, number)
		h.Set(pdu.BufferOffset, uint32(offset))
		c.unsent = append(c.unsent, outgoing{h, out[offset:next]})
		offset = next
	}
	c.flush()
}

// flush writes all unsent PDUs, unless another caller is doing that. It is called with mu held and releases it.
func (c *Conn) flush() {
	defer c.mu.Unlock()
	if c.flushing {
		return
	}
	c.flushing = true
	c.mu.Unlock()
	runtime.Gosched() // other callers add their commands to this write
	c.mu.Lock()
	for len(c.unsent) > 0 {
		batch, acknowledged := c.unsent, c.expStatSN
		c.unsent = nil
		c.mu.Unlock()
		for i := range batch {
			batch[i].header.Set(pdu.ExpStatSN, acknowledged)
			c.out.Add(&batch[i].header, batch[i].data)
		}
		if err := c.out.Flush(); err != nil {
			_ = c.fail(err)
		}
		c.mu.Lock()
	}
	c.flushing = false
	c.flushed.Broadcast()
}

// awaitFlush waits until no other caller can still be sending the data of a command that failed early.
func (c *Conn) awaitFlush() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for c.flushing {
		c.flushed.Wait()
	}
}

func (c *Conn) read() {
	defer close(c.stopped)
	var err error
	for err == nil {
		err = c.receive()
	}
	err = c.fail(err)
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, k := range c.calls {
		k.err = err
		close(k.events)
	}
}

// receive handles one PDU from the target.
func (c *Conn) receive() error {
	var h pdu.Header
	if err := c.in.ReadHeader(&h); err != nil {
		return err
	}
	c.mu.Lock()
	k := c.calls[h.Get(pdu.TaskTag)]
	if limit := h.Get(pdu.MaxCmdSN); int32(limit-c.maxCmdSN) > 0 {
		c.maxCmdSN = limit
		c.windowOpened.Broadcast()
	}
	c.mu.Unlock()
	var sense []byte
	var err error
	switch op, length := h.Opcode(), h.DataLength(); {
	case k != nil && op == pdu.R2T && length == 0:
		k.events <- h
		return nil
	case k != nil && op == pdu.DataIn && h.Get(pdu.BufferOffset) == uint32(k.received) && length <= len(k.in)-k.received:
		err = c.in.ReadData(k.in[k.received:][:length])
		k.received += length
		if !h.Has(pdu.HasStatus) {
			return err
		}
	case k != nil && op == pdu.Response && h[2] == 0:
		sense, err = c.in.Data(&h)
	default:
		return pdu.Malformed("unexpected PDU % x", h[:])
	}
	if err != nil {
		return err
	}
	if h[3] != 0 {
		k.err = statusError(h[3], sense)
	} else if k.received != len(k.in) || h.Has(pdu.Overflow|pdu.Underflow) {
		return pdu.Malformed("GOOD status for an incomplete transfer")
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.expStatSN = h.Get(pdu.StatSN) + 1
	delete(c.calls, h.Get(pdu.TaskTag))
	close(k.events)
	return nil
}

// statusError decodes sense data in fixed format, which follows its length of two bytes.
func statusError(status byte, data []byte) error {
	e := &StatusError{Status: status}
	if len(data) >= 16 {
		e.Key, e.Code = data[4]&0x0f, binary.BigEndian.Uint16(data[14:])
	}
	return e
}
