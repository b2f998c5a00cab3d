package transport

import (
	"bufio"
	"bytes"
	"context"
	"net"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
)

// pipedStreams returns two ends without a buffer between them. The far one is not started.
func pipedStreams(t *testing.T) (near, far *stream) {
	config := Default()
	end := func(c net.Conn) *stream {
		s := newStream(c, bufio.NewReader(c), Peer{}, &config, FrameBytesMax, uint64(config.Window))
		t.Cleanup(func() { _ = s.Close() })
		return s
	}
	a, b := net.Pipe()
	near = end(a)
	near.start()
	return near, end(b)
}

func TestSendBulkKeepsTheOrderOfFrames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := pipedStreams(t)
		far.start()
		sizes := []int{5, FrameBytesMax, loanBytesMin, loanBytesMin - 1, 0, FrameBytesMax}
		frames := len(sizes) * Default().Window / FrameBytesMax // more than two windows
		payload := func(i int) []byte { return bytes.Repeat([]byte{byte(i + 1)}, sizes[i%len(sizes)]) }
		go func() {
			for i := range frames {
				p := payload(i)
				if err := SendBulk(t.Context(), near, p); err != nil {
					t.Errorf("send %d: %v", i, err)
				}
				clear(p)
			}
		}()
		for i := range frames {
			_, got, err := far.Receive(t.Context())
			if err != nil || !bytes.Equal(got, payload(i)) {
				t.Fatalf("frame %d differs: %d bytes, %v", i, len(got), err)
			}
		}
		synctest.Wait()
	})
}

func TestSendBulkToAStalledPeer(t *testing.T) {
	for _, want := range []ais.Kind{ais.Canceled, ais.Unavailable} {
		synctest.Test(t, func(t *testing.T) {
			near, _ := pipedStreams(t)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			sent := make(chan error, 1)
			go func() { sent <- SendBulk(ctx, near, make([]byte, loanBytesMin)) }()
			synctest.Wait()
			if want == ais.Canceled {
				cancel()
			}
			if err := <-sent; !ais.IsKind(err, want) {
				t.Errorf("got %v, want kind %v", err, want)
			}
			if err := near.Send(t.Context(), nil, nil); err == nil {
				t.Error("a frame was accepted behind an incomplete one")
			}
		})
	}
}
