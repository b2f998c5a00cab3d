package discovery

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/sockets"
	"github.com/ais/ais/internal/transport/join"
)

const (
	statusPath     = "/node/status"
	messageTimeout = 5 * time.Second // of each of the two round trips of a handshake
)

var statusCall = rpc.Method[rpc.None, Status]{Path: statusPath}

// Responder returns the serving side of Ask, for join.Options.Answer.
func Responder(status func() Status) func(context.Context, []byte) ([]byte, bool) {
	route := statusCall.Handle(func(context.Context, ais.NodeID, rpc.None) (Status, error) { return status(), nil })
	return func(ctx context.Context, payload []byte) ([]byte, bool) {
		request, ok := bytes.CutPrefix(payload, []byte(route.Path))
		if !ok {
			return nil, false
		}
		reply, err := route.Serve(ctx, rpc.Peer{}, request)
		return reply, err == nil
	}
}

// Client runs join handshakes with public ports. It is safe for concurrent use.
type Client struct {
	secret  func() (join.Secret, error)
	schemes [2]string // the likelier one first
	http    *http.Client
}

// NewClient returns a client that tries HTTPS first if preferTLS is set, and HTTP first otherwise.
// secret is called for every handshake.
func NewClient(network sockets.Network, secret func() (join.Secret, error), preferTLS bool) *Client {
	// The handshake authenticates both sides and encrypts its payload, so the port's certificate does not matter.
	c := &Client{secret: secret, schemes: [2]string{"http://", "https://"}, http: &http.Client{Timeout: messageTimeout,
		Transport: &http.Transport{DialContext: sockets.Dialer(network), DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}}
	if preferTLS {
		c.schemes = [2]string{"https://", "http://"}
	}
	return c
}

// Answer is the outcome of asking one address.
type Answer struct {
	Address string
	Status        // valid if Err is nil; of a node of release 3537d7f only Phase is known
	Err     error // Denied if the two nodes have different cluster secrets
}

// AskAll asks all addresses at once and returns the answers in the same order. If enough is not nil, the first answer
// for which it is true cancels the questions that are still open.
func (c *Client) AskAll(ctx context.Context, addresses []string, enough func(Answer) bool) []Answer {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	return flow.Map(len(addresses), len(addresses), func(i int) Answer {
		answer := c.Ask(ctx, addresses[i])
		if enough != nil && enough(answer) {
			cancel()
		}
		return answer
	})
}

// Ask asks the node at a public address for its status.
func (c *Client) Ask(ctx context.Context, address string) Answer {
	status, err := statusCall.Call(ctx, rpc.CallerFunc(func(ctx context.Context, _ ais.NodeID, route string, request []byte) ([]byte, error) {
		return c.Exchange(ctx, address, append([]byte(route), request...))
	}), 0, rpc.None{})
	if ais.IsKind(err, ais.Invalid) {
		status, err = Status{Phase: Member}, nil
	}
	return Answer{Address: address, Status: status, Err: err}
}

// Exchange sends a payload to a public address in a join handshake and returns the reply. Its errors are those of
// join.Client.
func (c *Client) Exchange(ctx context.Context, address string, payload []byte) ([]byte, error) {
	secret, err := c.secret()
	if err != nil {
		return nil, err
	}
	reply, err := join.Client(ctx, rand.Reader, secret, c.schemes[0]+address+join.Path, c.post, payload)
	if !ais.IsKind(err, ais.Unavailable) || unreachable(err) {
		return reply, err
	}
	reply, other := join.Client(ctx, rand.Reader, secret, c.schemes[1]+address+join.Path, c.post, payload)
	if ais.IsKind(other, ais.Unavailable) {
		return nil, err
	}
	return reply, other
}

// unreachable reports whether an error would be the same with the other scheme.
func unreachable(err error) bool {
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" {
		return true
	}
	timeout, ok := errors.AsType[net.Error](err)
	return ok && timeout.Timeout()
}

// post implements join.Post.
func (c *Client) post(ctx context.Context, url string, body []byte) (int, []byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return 0, nil, ais.Errorf(ais.Precondition, "%w", err)
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return 0, nil, ais.Errorf(ais.Unavailable, "%w", err)
	}
	defer func() { _ = resp.Body.Close() }()
	reply, err := io.ReadAll(io.LimitReader(resp.Body, join.MessageMost))
	if err != nil {
		return 0, nil, ais.Errorf(ais.Unavailable, "%w", err)
	}
	return resp.StatusCode, reply, nil
}
