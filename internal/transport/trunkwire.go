package transport

import (
	"bufio"
	"encoding/binary"
	"io"
	"net"
	"runtime"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/bulktls"
)

// A trunk is one connection that carries many short requests at once, so that they share TLS records, system calls and
// wake-ups. Each message is a complete HTTP request or reply.
const (
	trunkPath  = "/trunk"
	trunkToken = "ais-trunk/1"

	// ShortBytesMax bounds the body of a request or reply of CallInto and DoShort.
	ShortBytesMax = 128 << 10

	messageHead  = 4 + 1 + 8 // size of the body, kind, id; little-endian
	messageMax   = ShortBytesMax + 64<<10
	trunkPending = 256     // requests in flight on one trunk
	trunkBacklog = 4 << 20 // unsent bytes, from which a trunk takes no further request
)

type messageKind uint8

const (
	kindRequest  messageKind = 1
	kindReply    messageKind = 2 // empty if the request failed without a reply
	kindDeclined messageKind = 3 // no handler ran
	kindTooLong  messageKind = 4 // the reply to a GET does not fit
	kindClosing  messageKind = 5 // the server stops and declines further requests; the id is 0
)

type message struct {
	kind messageKind
	id   uint64
	body []byte // from bufpool
}

func readMessage(r *bufio.Reader) (message, error) {
	head, err := r.Peek(messageHead)
	if err != nil {
		return message{}, err
	}
	size := binary.LittleEndian.Uint32(head)
	m := message{kind: messageKind(head[4]), id: binary.LittleEndian.Uint64(head[5:])}
	if size > messageMax || m.kind < kindRequest || m.kind > kindClosing {
		return message{}, ais.Errorf(ais.Invalid, "trunk: message of kind %d with %d bytes", m.kind, size)
	}
	_, _ = r.Discard(messageHead) // it was peeked
	if size > 0 {
		m.body = bufpool.Get(int(size))
		if _, err := io.ReadFull(r, m.body); err != nil {
			return message{}, unexpected(err)
		}
	}
	return m, nil
}

// outbox queues the messages of one end of a trunk.
type outbox struct {
	due chan struct{} // wakes run

	mu       sync.Mutex // nothing is locked under it
	queued   []byte
	queuedID uint64 // of the last message in queued
	takenID  uint64 // of the last message that run has begun to write
}

func newOutbox() *outbox { return &outbox{due: make(chan struct{}, 1)} }

// put queues a message whose body is the parts, joined.
func (o *outbox) put(kind messageKind, id uint64, parts ...[]byte) {
	size := 0
	for _, p := range parts {
		size += len(p)
	}
	o.mu.Lock()
	first := len(o.queued) == 0
	if first {
		o.queued = bufpool.Get(max(messageHead+size, 2*bulktls.RecordBytes))[:0]
	}
	b := binary.LittleEndian.AppendUint32(o.queued, uint32(size))
	b = binary.LittleEndian.AppendUint64(append(b, byte(kind)), id)
	for _, p := range parts {
		b = append(b, p...)
	}
	o.queued, o.queuedID = b, id
	o.mu.Unlock()
	if first {
		select {
		case o.due <- struct{}{}:
		default:
		}
	}
}

func (o *outbox) full() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.queued) >= trunkBacklog
}

// taken returns the id of the last message that may have reached the peer.
func (o *outbox) taken() uint64 {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.takenID
}

// run writes the queued messages until done is closed. After a failed write it closes the connection.
func (o *outbox) run(nc net.Conn, timeout time.Duration, done <-chan struct{}) {
	for {
		select {
		case <-o.due:
		case <-done:
			return
		}
		runtime.Gosched() // let runnable goroutines add their messages to this write
		o.mu.Lock()
		b := o.queued
		o.queued, o.takenID = nil, o.queuedID
		o.mu.Unlock()
		err := nc.SetWriteDeadline(time.Now().Add(timeout))
		if err == nil {
			_, err = nc.Write(b)
		}
		bufpool.Put(b)
		if err != nil {
			cut(nc)
			return
		}
	}
}
