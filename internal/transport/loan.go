package transport

import (
	"context"
	"slices"
)

// loanBytesMin is the size from which copying a payload costs more than a separate write for it.
const loanBytesMin = 256 << 10

// loan is a payload that sendFrames writes from the sender's own buffer.
type loan struct {
	payload []byte
	plain   []Span        // of payload
	at      int           // its place in stream.out, behind the start of its frame
	written chan struct{} // stays open if the stream fails first
}

// SendBulk is Stream.Send without a header, and without the copy of a large payload. Instead it waits until the
// connection has taken the payload. If ctx ends during that wait, the stream fails.
func SendBulk(ctx context.Context, to Stream, payload []byte) error {
	return SendMixed(ctx, to, payload)
}

// SendMixed is SendBulk for a payload of which some parts are plain. They lie inside it, in order and without overlap.
func SendMixed(ctx context.Context, to Stream, payload []byte, plain ...Span) error {
	s, ok := to.(*stream)
	if !ok {
		return to.Send(ctx, nil, payload)
	}
	if !slices.ContainsFunc(plain, Span.worthwhile) || !s.plain.on() {
		plain = nil
	}
	if plain == nil && len(payload) < loanBytesMin {
		return to.Send(ctx, nil, payload)
	}
	written, err := s.lend(ctx, payload, plain)
	if err != nil {
		return err
	}
	select {
	case <-written:
		return nil
	case <-s.done:
	case <-ctx.Done():
		s.fail(contextError(ctx, "stream"))
	}
	s.wait() // sendFrames may still be reading the payload
	select {
	case <-written:
		return nil
	default:
		return s.err // it is set only once, before done is closed
	}
}

// lend queues a data frame whose payload stays in the caller's buffer.
func (s *stream) lend(ctx context.Context, payload []byte, plain []Span) (written <-chan struct{}, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.admit(ctx, nil, payload); err != nil {
		return nil, err
	}
	f := frame{kind: frameData, payload: payload}
	s.number(&f)
	s.out = appendPart(s.out, &f)
	s.lent = &loan{payload: payload, plain: slices.Clone(plain), at: len(s.out), written: make(chan struct{})}
	s.work.fire()
	return s.lent.written, nil
}

// writeAround writes queued bytes, with the payload of a loan in its place. l may be nil.
func (s *stream) writeAround(queued []byte, l *loan) error {
	if l == nil {
		return s.write(queued, false)
	}
	if err := s.write(queued[:l.at], false); err != nil {
		return err
	}
	if err := s.writeLoan(l); err != nil {
		return err
	}
	close(l.written)
	return s.write(queued[l.at:], false)
}

func (s *stream) writeLoan(l *loan) error {
	at := 0
	for _, plain := range l.plain {
		if err := s.write(l.payload[at:plain.From], false); err != nil {
			return err
		}
		if err := s.write(l.payload[plain.From:plain.To], true); err != nil {
			return err
		}
		at = plain.To
	}
	return s.write(l.payload[at:], false)
}
