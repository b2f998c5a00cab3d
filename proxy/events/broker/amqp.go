package broker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	amqp091 "github.com/rabbitmq/amqp091-go"

	"github.com/ais/ais/internal/notify"
)

const amqpHeartbeat = 10 * time.Second

var (
	errNacked  = errors.New("the broker has not accepted the message; a queue may be full")
	errBlocked = errors.New("the broker blocks publishers")
)

// amqp publishes persistent messages to an exchange, and waits for their confirmations. A broker also confirms a message
// that no queue has taken, but returns it first.
type amqp struct {
	exchange, routingKey string

	conn    *amqp091.Connection
	channel *amqp091.Channel
	returns chan amqp091.Return // has room for a batch, so the library never waits for it
	closes  chan *amqp091.Error
	alarm   atomic.Pointer[amqp091.Blocking] // the broker's last notice
}

// connectAMQP takes the first server that works.
func connectAMQP(ctx context.Context, b notify.Broker, d *dialer) (s session, err error) {
	for server := range strings.SplitSeq(b.Servers, ",") {
		var socket net.Conn
		if socket, err = d.dialSecured(ctx, server); err != nil {
			continue
		}
		if s, err = openAMQP(b, socket); err == nil {
			return s, nil
		}
		_ = socket.Close()
	}
	return nil, err
}

func openAMQP(b notify.Broker, socket net.Conn) (session, error) {
	if err := socket.SetDeadline(time.Now().Add(dialTimeout)); err != nil { // the library lifts it after the handshake
		return nil, err
	}
	conn, err := amqp091.Open(socket, amqp091.Config{Vhost: cmp.Or(b.VirtualHost, "/"), Heartbeat: amqpHeartbeat, Locale: "en_US",
		SASL: []amqp091.Authentication{&amqp091.PlainAuth{Username: b.User, Password: b.Password}}})
	if err != nil {
		return nil, err
	}
	a := &amqp{exchange: b.Exchange, routingKey: b.Topic, conn: conn}
	go a.followAlarms(conn.NotifyBlocked(make(chan amqp091.Blocking, 1)))
	return a, a.openChannel()
}

// followAlarms ends with the connection. A broker that lacks memory or disk space says so once, and then reads nothing.
func (a *amqp) followAlarms(notices <-chan amqp091.Blocking) {
	for notice := range notices {
		a.alarm.Store(&notice)
	}
}

func (a *amqp) openChannel() error {
	channel, err := a.conn.Channel()
	if err != nil {
		return err
	}
	a.channel = channel
	a.returns = channel.NotifyReturn(make(chan amqp091.Return, notify.BatchMax))
	a.closes = channel.NotifyClose(make(chan *amqp091.Error, 1))
	return channel.Confirm(false)
}

// publish implements session. A broker refuses a message, such as one that is too large, by closing the channel, and does
// not say which. The unconfirmed ones are then sent again one by one.
func (a *amqp) publish(ctx context.Context, batch []notify.Message) []error {
	errs := a.send(ctx, batch)
	for i, err := range errs {
		closed, ok := errors.AsType[*amqp091.Error](err)
		switch {
		case !ok || closed.Code != amqp091.PreconditionFailed:
		case len(batch) == 1:
			errs[i] = refused(err)
		default:
			errs[i] = a.publish(ctx, batch[i:i+1])[0]
		}
	}
	return errs
}

func (a *amqp) send(ctx context.Context, batch []notify.Message) []error {
	if a.channel.IsClosed() {
		if err := a.openChannel(); err != nil {
			return slices.Repeat([]error{err}, len(batch))
		}
	}
	errs := make([]error, len(batch))
	confirmations := make([]*amqp091.DeferredConfirmation, len(batch))
	for i, m := range batch {
		const mandatory, immediate = true, false
		confirmations[i], errs[i] = a.channel.PublishWithDeferredConfirm(a.exchange, a.routingKey, mandatory, immediate, publishing(m))
	}
	for i, c := range confirmations {
		if errs[i] != nil {
			continue
		}
		acked, err := c.WaitContext(ctx)
		if !acked {
			errs[i] = cmp.Or(err, errNacked)
		}
	}
	stopped := a.whyStopped()
	returned := a.returned()
	for i, m := range batch {
		if reason, ok := returned[m.ID]; ok {
			errs[i] = refused(fmt.Errorf("no queue is bound for it (%s)", reason))
		} else if errs[i] != nil && stopped != nil {
			errs[i] = stopped
		}
	}
	return errs
}

// publishing has the headers that MinIO sets, because exchanges may route by them.
func publishing(m notify.Message) amqp091.Publishing {
	s := summaryOf(m)
	bucket, _, _ := strings.Cut(s.Key, "/")
	return amqp091.Publishing{ContentType: "application/json", DeliveryMode: amqp091.Persistent, MessageId: m.ID, Body: m.Body,
		Headers: amqp091.Table{"minio-bucket": bucket, "minio-event": s.EventName}}
}

// returned gives the reasons for the messages that have come back, by id.
func (a *amqp) returned() map[string]string {
	reasons := map[string]string{}
	for range len(a.returns) {
		r := <-a.returns
		reasons[r.MessageId] = r.ReplyText
	}
	return reasons
}

func (a *amqp) whyStopped() error {
	if notice := a.alarm.Load(); notice != nil && notice.Active {
		return fmt.Errorf("%w: %s", errBlocked, notice.Reason)
	}
	if len(a.closes) == 0 {
		return nil
	}
	return <-a.closes
}

func (a *amqp) close() { _ = a.conn.Close() } // its socket is closed already
