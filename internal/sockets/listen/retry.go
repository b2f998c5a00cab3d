package listen

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"time"
)

const retryPause = 100 * time.Millisecond

// Retrying returns a listener whose Accept fails only once ln is closed or ctx has ended. Other errors of accept(2)
// concern one connection or a passing shortage.
func Retrying(ctx context.Context, ln net.Listener, log *slog.Logger) net.Listener {
	return retrying{ln, ctx.Done(), log}
}

type retrying struct {
	net.Listener
	done <-chan struct{}
	log  *slog.Logger
}

func (l retrying) Accept() (net.Conn, error) {
	for first := true; ; first = false {
		conn, err := l.Listener.Accept()
		if err == nil || errors.Is(err, net.ErrClosed) {
			return conn, err
		}
		if first {
			l.log.Warn("accept failed; retrying", "error", err)
		}
		select {
		case <-l.done:
			return nil, err
		case <-time.After(retryPause):
		}
	}
}
