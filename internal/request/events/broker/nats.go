package broker

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/http"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/ais/ais/notify"
)

// jetStream publishes to a subject, and waits until a stream has stored each message. The stream drops a repeated
// message by its id.
type jetStream struct {
	subject string
	conn    *nats.Conn
	stream  jetstream.JetStream
	life    context.Context // ends with the connection, or with an error that the server reports
}

// natsDialer implements nats.CustomDialer. NATS begins TLS itself, after the server's greeting.
type natsDialer func(address string) (net.Conn, error)

// Dial implements nats.CustomDialer.
func (d natsDialer) Dial(_, address string) (net.Conn, error) { return d(address) }

func connectNATS(ctx context.Context, b notify.Broker, d *dialer) (session, error) {
	life, end := context.WithCancelCause(d.life)
	options := nats.GetDefaultOptions()
	options.Name = "ais"
	options.Servers = strings.Split(b.Servers, ",")
	options.CustomDialer = natsDialer(func(address string) (net.Conn, error) { return d.dial(ctx, address) })
	options.SkipHostLookup = true
	options.Timeout = dialTimeout
	options.AllowReconnect = false
	options.Secure = b.TLS
	options.TLSConfig = d.tlsConfig()
	options.ClosedCB = func(c *nats.Conn) { end(cmp.Or(c.LastError(), nats.ErrConnectionClosed)) }
	options.AsyncErrorCB = func(_ *nats.Conn, _ *nats.Subscription, err error) { end(err) } // such as a missing permission
	if b.User != "" {
		options.User = b.User
		options.Password = b.Password
	} else {
		options.Token = b.Password
	}
	conn, err := options.Connect()
	if err != nil {
		return nil, err
	}
	stream, err := jetstream.New(conn, jetstream.WithPublishAsyncMaxPending(2*notify.BatchMax))
	if err != nil {
		conn.Close()
		return nil, err
	}
	return &jetStream{subject: b.Topic, conn: conn, stream: stream, life: life}, nil
}

func (j *jetStream) publish(_ context.Context, batch []notify.Message) []error {
	errs := make([]error, len(batch))
	acks := make([]jetstream.PubAckFuture, len(batch))
	for i, m := range batch {
		acks[i], errs[i] = j.stream.PublishAsync(j.subject, m.Body, jetstream.WithMsgID(m.ID))
	}
	for i, ack := range acks {
		if errs[i] == nil {
			errs[i] = j.await(ack)
		}
		answer, ok := errors.AsType[*jetstream.APIError](errs[i])
		if ok && answer.Code == http.StatusBadRequest || errors.Is(errs[i], nats.ErrMaxPayload) {
			errs[i] = refused(errs[i])
		}
	}
	return errs
}

func (j *jetStream) await(ack jetstream.PubAckFuture) error {
	select {
	case <-ack.Ok():
		return nil
	case err := <-ack.Err():
		return err
	case <-j.life.Done():
	}
	select {
	case <-ack.Ok(): // it came before the end
		return nil
	default:
		return context.Cause(j.life)
	}
}

func (j *jetStream) close() {
	j.stream.CleanupPublisher()
	j.conn.Close()
}
