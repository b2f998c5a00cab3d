package linkprobe

import (
	"context"
	"errors"
	"net"
	"syscall"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/links"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport"
)

// probeMethod does nothing. Its request may carry padding.
var probeMethod = rpc.Method[rpc.None, rpc.None]{Path: "/node/link"}

// result is the end of a probe.
type result struct {
	peer   ais.NodeID
	fault  links.State // 0 if none was found
	timing links.Timing
}

func (p *Prober) probe(ctx context.Context, id ais.NodeID) result {
	ctx, cancel := context.WithTimeout(ctx, links.ProbeMax)
	defer cancel()
	timing, err := p.measure(ctx, id)
	if err != nil {
		return result{peer: id, fault: faultOf(err)}
	}
	return result{peer: id, timing: timing}
}

func (p *Prober) measure(ctx context.Context, id ais.NodeID) (t links.Timing, _ error) {
	to, err := p.config.Network.Address(id)
	if err != nil {
		return t, err
	}
	endpoint, err := p.config.Network.Endpoint()
	if err != nil {
		return t, err
	}
	connection, err := endpoint.Connect(ctx, to)
	if err != nil {
		return t, err
	}
	defer connection.Close()
	send := func(padding []byte) (time.Duration, error) {
		began := time.Now()
		_, err := connection.Call(probeMethod.Path, padding)
		return time.Since(began), err
	}
	t.Small, err = send(nil)
	if err != nil {
		return t, err
	}
	t.Large, err = send(p.padding)
	return t, err
}

// faultOf returns what the error of a probe says about the link: nothing if the peer has answered, or if this node was
// too busy to ask.
func faultOf(err error) links.State {
	op, ok := errors.AsType[*net.OpError](err)
	dialing := ok && op.Op == "dial"
	switch {
	case !ais.IsKind(err, ais.Unavailable), errors.Is(err, transport.ErrBusy):
		return 0
	case dialing && !errors.Is(err, syscall.ECONNREFUSED):
		return links.Unreachable
	case errors.Is(err, context.DeadlineExceeded):
		return links.Stalled
	}
	return links.Refused
}
