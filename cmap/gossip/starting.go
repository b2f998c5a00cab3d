package gossip

import (
	"context"
	"io"
	"net"
	"sync"
	"time"

	"github.com/ais/ais/internal/sockets"
)

// A node opens its cluster port only after it has read its disks, and a closed cluster port must keep meaning that it holds
// no lease. Until gossip begins, the gossip port therefore tells a node that is starting from one that is stopped.
const (
	startingQuestion = "ais starting?"
	startingAnswer   = "ais starting."
	questionMax      = time.Second // for a client that sends nothing
)

// AnswerStarting answers IsStarting until stop is called, which closes the port and may be repeated.
func AnswerStarting(port net.Listener) (stop func()) {
	var serving sync.WaitGroup
	serving.Go(func() {
		for {
			conn, err := port.Accept()
			if err != nil {
				return
			}
			if conn.SetDeadline(time.Now().Add(questionMax)) == nil && receives(conn, startingQuestion) {
				_, _ = io.WriteString(conn, startingAnswer) // the client may be gone
			}
			_ = conn.Close()
		}
	})
	return func() {
		_ = port.Close()
		serving.Wait()
	}
}

// IsStarting reports whether a process at a gossip address runs, but has not begun to gossip.
func IsStarting(ctx context.Context, network sockets.Network, address string) bool {
	conn, err := network.Dial(ctx, net.Dialer{}, "tcp", address)
	if err != nil {
		return false
	}
	hangUp := func() { _ = conn.Close() }
	defer hangUp()
	defer context.AfterFunc(ctx, hangUp)()
	_, err = io.WriteString(conn, startingQuestion)
	return err == nil && receives(conn, startingAnswer)
}

func receives(conn net.Conn, text string) bool {
	got := make([]byte, len(text))
	_, err := io.ReadFull(conn, got)
	return err == nil && string(got) == text
}
