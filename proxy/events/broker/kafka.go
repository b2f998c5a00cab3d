package broker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/notify"
)

const (
	partitionWait = 2 * time.Second  // for which a batch waits for a partition; a change of its leader takes less
	silenceMax    = 10 * time.Second // after which a partition that gives no reason counts as failing
	deliveryMax   = time.Minute      // for which the library repeats a record; Kafka drops those repeats
	resultLife    = time.Hour        // after which a result that no batch has asked for is forgotten
)

// kafka produces to one topic, and waits for all in-sync replicas. A record's key is BUCKET/KEY, as with MinIO, so the
// events of an object share a partition.
//
// A record that its partition does not acknowledge stays under way, and the batch ends without it. That partition gets
// no further record, and is not waited for, until the record has a result.
type kafka struct {
	client     *kgo.Client
	partitions *partitions
	flights    map[string]*flight // by message id, until a batch has returned the result
}

// flight is a record that the library has been given.
type flight struct {
	record *kgo.Record // only its key may be read
	began  time.Time
	done   chan struct{}
	err    error // set before done is closed
}

func (f *flight) landed() bool {
	select {
	case <-f.done:
		return true
	default:
		return false
	}
}

func connectKafka(ctx context.Context, b notify.Broker, d *dialer) (session, error) {
	partitions := newPartitions()
	options := []kgo.Opt{
		kgo.SeedBrokers(strings.Split(b.Servers, ",")...),
		kgo.Dialer(func(ctx context.Context, _, address string) (net.Conn, error) { return d.dialSecured(ctx, address) }),
		kgo.ClientID("ais"),
		kgo.DisableClientMetrics(),
		kgo.DefaultProduceTopic(b.Topic),
		kgo.RequiredAcks(kgo.AllISRAcks()),
		kgo.AllowIdempotentProduceCancellation(), // otherwise a record in flight outlasts its context
		kgo.RecordDeliveryTimeout(deliveryMax),
		kgo.ProducerBatchCompression(codec(b.Compression)),
		kgo.RecordPartitioner(partitions.partitioner()),
		kgo.WithLogger(partitions),
		kgo.WithHooks(partitions),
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
	return &kafka{client: client, partitions: partitions, flights: map[string]*flight{}}, nil
}

// codec is none by default, as with MinIO: some consumers cannot decompress.
func codec(name string) kgo.CompressionCodec {
	switch name {
	case "gzip":
		return kgo.GzipCompression()
	case "snappy":
		return kgo.SnappyCompression()
	case "lz4":
		return kgo.Lz4Compression()
	case "zstd":
		return kgo.ZstdCompression()
	}
	return kgo.NoCompression()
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
func (k *kafka) publish(ctx context.Context, batch []notify.Message) []error {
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

func (k *kafka) produce(ctx context.Context, batch []notify.Message) []error {
	maps.DeleteFunc(k.flights, func(_ string, f *flight) bool { return time.Since(f.began) > resultLife && f.landed() })
	stalled := k.stalled()
	records := make([]*kgo.Record, len(batch))
	var started []*flight
	for i, m := range batch {
		records[i] = &kgo.Record{Key: []byte(summaryOf(m).Key), Value: m.Body}
		if k.flights[m.ID] == nil && stalled[k.partitions.of(records[i])].IsZero() {
			k.flights[m.ID] = k.start(ctx, records[i])
			started = append(started, k.flights[m.ID])
		}
	}
	k.await(ctx, started)

	errs := make([]error, len(batch))
	for i, m := range batch {
		partition := k.partitions.of(records[i])
		f := k.flights[m.ID]
		switch {
		case f == nil:
			errs[i] = k.delay(ctx, partition, stalled[partition])
		case f.landed():
			errs[i] = k.partitions.explain(partition, f.err)
			delete(k.flights, m.ID)
		default:
			errs[i] = k.delay(ctx, partition, f.began)
		}
	}
	return errs
}

// stalled returns the partitions that have records of earlier batches under way, and since when.
func (k *kafka) stalled() map[int]time.Time {
	since := map[int]time.Time{}
	for _, f := range k.flights {
		if !f.landed() {
			since[k.partitions.of(f.record)] = f.began
		}
	}
	return since
}

func (k *kafka) start(ctx context.Context, r *kgo.Record) *flight {
	f := &flight{record: r, began: time.Now(), done: make(chan struct{})}
	k.client.Produce(context.WithoutCancel(ctx), r, func(_ *kgo.Record, err error) {
		f.err = cmp.Or(err, k.partitions.doubt())
		close(f.done)
	})
	return f
}

// await waits for flights. Until the topic's partitions are known, no record is at fault for a delay.
func (k *kafka) await(ctx context.Context, flights []*flight) {
	for ctx.Err() == nil {
		bounded, cancel := context.WithTimeout(ctx, partitionWait)
		k.sendNow(ctx)
		all := !slices.ContainsFunc(flights, func(f *flight) bool { return !flow.Wait(bounded, f.done) })
		cancel()
		if all || k.partitions.known() {
			return
		}
	}
}

// sendNow ends the library's wait for further records. Flush itself would also wait for the stalled partitions.
func (k *kafka) sendNow(ctx context.Context) {
	ended, cancel := context.WithCancel(ctx)
	cancel()
	_ = k.client.Flush(ended) // it reports that end
}

// delay returns the error of a message whose partition has acknowledged nothing for a while.
func (k *kafka) delay(ctx context.Context, partition int, since time.Time) error {
	reason := k.partitions.reason(partition)
	switch {
	case ctx.Err() != nil:
		return cmp.Or(reason, context.Cause(ctx))
	case reason != nil:
		return refused(reason)
	case time.Since(since) > silenceMax:
		return refused(fmt.Errorf("the leader of partition %d has not answered for %v", partition, time.Since(since).Round(time.Second)))
	}
	return notify.ErrPending
}

func (k *kafka) close() { k.client.Close() }
