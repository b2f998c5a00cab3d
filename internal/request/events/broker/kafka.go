package broker

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/ais/ais/notify"
)

// kafka produces to one topic, and waits for all in-sync replicas. A record's key is BUCKET/KEY, as with MinIO, so the
// events of an object share a partition.
type kafka struct{ client *kgo.Client }

func connectKafka(ctx context.Context, b notify.Broker, d *dialer) (session, error) {
	options := []kgo.Opt{
		kgo.SeedBrokers(strings.Split(b.Servers, ",")...),
		kgo.Dialer(func(ctx context.Context, _, address string) (net.Conn, error) { return d.dialSecured(ctx, address) }),
		kgo.ClientID("ais"),
		kgo.DisableClientMetrics(),
		kgo.DefaultProduceTopic(b.Topic),
		kgo.RequiredAcks(kgo.AllISRAcks()),
		kgo.AllowIdempotentProduceCancellation(), // otherwise a record in flight outlasts its context
		kgo.ManualFlushing(),
		kgo.MetadataMinAge(250 * time.Millisecond), // a batch waits this long for the new leader of a partition
	}
	if b.User != "" {
		options = append(options, kgo.SASL(mechanism(b)))
	}
	client, err := kgo.NewClient(options...)
	if err != nil {
		return nil, err
	}
	if err := client.Ping(ctx); err != nil { // producing would retry a wrong address or password, and report only a timeout
		client.Close()
		if errors.Is(err, io.EOF) {
			err = fmt.Errorf("the broker closed the connection; check TLS, sasl, the user and the password: %w", err)
		}
		return nil, err
	}
	return kafka{client}, nil
}

func mechanism(b notify.Broker) sasl.Mechanism {
	switch b.SASL {
	case notify.SASLSCRAM256:
		return scram.Auth{User: b.User, Pass: b.Password}.AsSha256Mechanism()
	case notify.SASLSCRAM512:
		return scram.Auth{User: b.User, Pass: b.Password}.AsSha512Mechanism()
	}
	return plain.Auth{User: b.User, Pass: b.Password}.AsMechanism()
}

// publish implements session. Kafka refuses the records of a partition together, for their total size or for one of
// them. Those are sent again in halves, until each refusal is about one record.
func (k kafka) publish(ctx context.Context, batch []notify.Message) []error {
	errs := k.produce(ctx, batch)
	var suspects []notify.Message
	var indexOf []int
	for i, err := range errs {
		if errors.Is(err, kerr.MessageTooLarge) || errors.Is(err, kerr.RecordListTooLarge) || errors.Is(err, kerr.InvalidRecord) {
			errs[i] = refused(err)
			suspects = append(suspects, batch[i])
			indexOf = append(indexOf, i)
		}
	}
	if len(suspects) > 1 {
		half := len(suspects) / 2
		for i, err := range append(k.publish(ctx, suspects[:half]), k.publish(ctx, suspects[half:])...) {
			errs[indexOf[i]] = err
		}
	}
	return errs
}

func (k kafka) produce(ctx context.Context, batch []notify.Message) []error {
	errs := make([]error, len(batch))
	var pending sync.WaitGroup
	for i, m := range batch {
		pending.Add(1)
		k.client.Produce(ctx, &kgo.Record{Key: []byte(summaryOf(m).Key), Value: m.Body}, func(_ *kgo.Record, err error) {
			errs[i] = err
			pending.Done()
		})
	}
	if k.client.Flush(ctx) != nil {
		k.client.Close() // fails the remaining records
	}
	pending.Wait()
	return errs
}

func (k kafka) close() { k.client.Close() }
