package consensus

import (
	"context"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/internal/transport/transporttest"
)

// failingOpens gives each failed Open one cause.
type failingOpens struct {
	transport.Network
	cause error
}

func (n failingOpens) Open(ctx context.Context, to transport.Address, route string) (transport.Stream, error) {
	s, err := n.Network.Open(ctx, to, route)
	if err != nil {
		return nil, ais.Errorf(ais.Unavailable, "%s: %w", to, n.cause)
	}
	return s, nil
}

// The report needs no further message, and a peer that is only slow causes none.
func TestPostmanReportsAClosedPort(t *testing.T) {
	for cause, want := range map[error]int{
		&net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}: 1,
		&net.OpError{Op: "read", Err: syscall.ECONNRESET}:   1,
		io.EOF: 1,
		&net.OpError{Op: "read", Err: os.ErrDeadlineExceeded}: 0,
		&net.OpError{Op: "dial", Err: os.ErrDeadlineExceeded}: 0,
		&net.OpError{Op: "dial", Err: syscall.EMFILE}:         0,
		context.DeadlineExceeded:                              0,
	} {
		inPost(t, func(t *testing.T, p *post) {
			reports := make(chan Event, 8)
			p.man.network = failingOpens{p.man.network, cause}
			p.man.ReportTo(func(e Event) { reports <- e })
			peer := p.peer(2, true)
			p.man.Send(epochMessage(2, 1))
			peer.next(t, time.Second)
			p.memory.SetFault(host(1), host(2), transporttest.Fault{Cut: true})
			peer.stop()
			synctest.Wait()
			if len(reports) != want {
				t.Errorf("%v: got %d reports, want %d", cause, len(reports), want)
			}
		})
	}
}
