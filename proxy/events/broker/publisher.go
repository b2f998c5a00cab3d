package broker

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/internal/sockets"
)

// batchTimeout bounds a batch, including its connection.
const batchTimeout = 20 * time.Second

var errTimeout = errors.New("the broker has not answered in time")

// session is a connection to a broker. When the context of a call ends, its sockets are closed.
type session interface {
	publish(context.Context, []notify.Message) []error
	close()
}

// Publisher implements notify.Publisher.
type Publisher struct {
	broker  notify.Broker
	network sockets.Network
	files   disk.FS // has the CA file

	dialer  *dialer // nil, as is session, until a batch needs them
	session session
}

// New returns a publisher. It does not connect yet.
func New(b notify.Broker, network sockets.Network, files disk.FS) *Publisher {
	return &Publisher{broker: b, network: network, files: files}
}

// Publish implements notify.Publisher.
func (p *Publisher) Publish(ctx context.Context, batch []notify.Message) []error {
	ctx, cancel := context.WithTimeoutCause(ctx, batchTimeout, errTimeout)
	defer cancel()
	errs, err := p.publish(ctx, batch)
	if err != nil {
		errs = slices.Repeat([]error{fmt.Errorf("connect: %w", err)}, len(batch))
	}
	broken := ctx.Err() != nil
	for i, err := range errs {
		if err == nil || errors.Is(err, notify.ErrRefused) || errors.Is(err, notify.ErrPending) {
			continue
		}
		broken = true
		if cause := context.Cause(ctx); cause != nil && !errors.Is(err, cause) && !errors.Is(err, errBlocked) {
			errs[i] = fmt.Errorf("%w: %w", cause, err)
		}
	}
	if broken {
		p.Close()
	}
	return errs
}

func (p *Publisher) publish(ctx context.Context, batch []notify.Message) (errs []error, err error) {
	if p.dialer == nil {
		if p.dialer, err = newDialer(ctx, p.broker, p.network, p.files); err != nil {
			return nil, err
		}
	}
	stop := context.AfterFunc(ctx, p.dialer.close) // the libraries do not interrupt a handshake or a blocked write
	defer stop()
	if p.session == nil {
		if p.session, err = p.connect(ctx); err != nil {
			return nil, err
		}
	}
	return p.session.publish(ctx, batch), nil
}

func (p *Publisher) connect(ctx context.Context) (session, error) {
	switch p.broker.Kind {
	case notify.Kafka:
		return connectKafka(ctx, p.broker, p.dialer)
	case notify.NATS:
		return connectNATS(ctx, p.broker, p.dialer)
	case notify.AMQP:
		return connectAMQP(ctx, p.broker, p.dialer)
	}
	return nil, fmt.Errorf("unknown kind of broker %q", p.broker.Kind)
}

// Close implements notify.Publisher. The sockets go first, so that no library waits for an answer to its farewell.
func (p *Publisher) Close() {
	if p.dialer != nil {
		p.dialer.close()
	}
	if p.session != nil {
		p.session.close()
	}
	p.dialer = nil
	p.session = nil
}

// summary is the fields of a message that MinIO repeats outside its body.
type summary struct {
	EventName string
	Key       string // BUCKET/KEY
}

func summaryOf(m notify.Message) (s summary) {
	_ = json.Unmarshal(m.Body, &s) // an object that root has put into the outbox is sent without them
	return s
}

func refused(err error) error { return fmt.Errorf("%w: %w", notify.ErrRefused, err) }
