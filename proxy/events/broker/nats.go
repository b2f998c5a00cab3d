package broker

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/ais/ais/internal/notify"
)

// lookupMax bounds a question about the stream. A user who may only publish gets no answer.
const lookupMax = 2 * time.Second

var errUnstored = errors.New("the stream remembers the message's id, but has not stored the message")

// jetStream publishes to a subject, and waits until a stream has stored each message. The stream drops a repeated
// message by its id.
type jetStream struct {
	subject string
	conn    *nats.Conn
	stream  jetstream.JetStream
	life    context.Context // ends with the connection, or with an error that the server reports

	// interest is the subject's stream if that acknowledges, and drops, what no consumer waits for. Otherwise it is nil.
	interest jetstream.Stream
}

// natsDialer implements nats.CustomDialer. NATS begins TLS itself, after the server's greeting.
type natsDialer func(address string) (net.Conn, error)

// Dial implements nats.CustomDialer.
func (d natsDialer) Dial(_, address string) (net.Conn, error) { return d(address) }

func connectNATS(ctx context.Context, b notify.Broker, d *dialer) (session, error) {
	life, end := context.WithCancelCause(d.life)
	lookup, endLookup := context.WithCancel(life)
	defer endLookup()
	options := nats.GetDefaultOptions()
	options.Name = "ais"
	options.Servers = strings.Split(b.Servers, ",")
	options.CustomDialer = natsDialer(func(address string) (net.Conn, error) { return d.dial(ctx, address) })
	options.SkipHostLookup = true
	options.Timeout = dialTimeout
	options.AllowReconnect = false
	if b.TLS {
		options.Secure = true
		options.TLSConfig = d.tlsConfig() // also without Secure, this would demand TLS
	}
	options.ClosedCB = func(c *nats.Conn) { end(cmp.Or(c.LastError(), nats.ErrConnectionClosed)) }
	options.AsyncErrorCB = func(_ *nats.Conn, _ *nats.Subscription, err error) {
		if errors.Is(err, nats.ErrPermissionViolation) && strings.Contains(err.Error(), jetstream.DefaultAPIPrefix) {
			endLookup()
			return
		}
		end(err) // such as a missing permission to publish
	}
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
	return &jetStream{subject: b.Topic, conn: conn, stream: stream, life: life, interest: interestStream(lookup, stream, b.Topic)}, nil
}

// interestStream returns nil if the subject's stream has another retention, or cannot be looked up. Publishing then
// reports what else is wrong.
func interestStream(ctx context.Context, js jetstream.JetStream, subject string) jetstream.Stream {
	ctx, cancel := context.WithTimeout(ctx, lookupMax)
	defer cancel()
	name, err := js.StreamNameBySubject(ctx, subject)
	if err != nil {
		return nil
	}
	stream, err := js.Stream(ctx, name)
	if err != nil || stream.CachedInfo().Config.Retention != jetstream.InterestPolicy {
		return nil
	}
	return stream
}

// publish implements session. NATS 2.10.14 to 2.10.29 remember the id of a message that a full stream has refused, and
// call each repeat a duplicate until they forget it. Under another id the message is stored, or refused with the reason.
func (j *jetStream) publish(ctx context.Context, batch []notify.Message) []error {
	if err := j.checkInterest(ctx); err != nil {
		return slices.Repeat([]error{err}, len(batch))
	}
	errs := j.send(batch)
	var renamed []notify.Message
	var indexOf []int
	for i, err := range errs {
		if errors.Is(err, errUnstored) {
			renamed = append(renamed, notify.Message{ID: batch[i].ID + "~" + rand.Text(), Body: batch[i].Body})
			indexOf = append(indexOf, i)
		}
	}
	for i, err := range j.send(renamed) {
		errs[indexOf[i]] = err
	}
	return errs
}

func (j *jetStream) checkInterest(ctx context.Context) error {
	if j.interest == nil {
		return nil
	}
	info, err := j.interest.Info(ctx)
	if err == nil && info.State.Consumers == 0 {
		return fmt.Errorf("stream %s has the retention policy interest and no consumer, so it would drop the event", info.Config.Name)
	}
	return err
}

func (j *jetStream) send(batch []notify.Message) []error {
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
	case reply := <-ack.Ok():
		return checkStored(reply)
	case err := <-ack.Err():
		return err
	case <-j.life.Done():
	}
	select {
	case reply := <-ack.Ok(): // it came before the end
		return checkStored(reply)
	default:
		return context.Cause(j.life)
	}
}

// checkStored takes only a position in the stream as proof.
func checkStored(reply *jetstream.PubAck) error {
	if reply.Sequence == 0 {
		return errUnstored
	}
	return nil
}

func (j *jetStream) close() {
	j.stream.CleanupPublisher()
	j.conn.Close()
}
