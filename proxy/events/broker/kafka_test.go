package broker

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/internal/sockets"
)

// repeat publishes messages as a worker does, and returns their errors once each is nil or final.
func repeat(t *testing.T, p *Publisher, batch []notify.Message, final func(error) bool) []error {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	errs := p.Publish(ctx, batch)
	for i := range batch {
		for errs[i] != nil && !final(errs[i]) {
			if flow.Sleep(ctx, 50*time.Millisecond) != nil {
				t.Fatalf("message %s: %v", batch[i].ID, errs[i])
			}
			errs[i] = p.Publish(ctx, batch[i:i+1])[0]
		}
	}
	return errs
}

func settle(t *testing.T, p *Publisher, batch []notify.Message) []error {
	t.Helper()
	return repeat(t, p, batch, func(err error) bool { return !errors.Is(err, notify.ErrPending) })
}

func deliver(t *testing.T, p *Publisher, batch []notify.Message) {
	t.Helper()
	repeat(t, p, batch, func(error) bool { return false })
}

// cutNetwork refuses connections to one address.
type cutNetwork struct {
	sockets.Network
	cut atomic.Value
}

func (n *cutNetwork) Dial(ctx context.Context, d net.Dialer, protocol, address string) (net.Conn, error) {
	if n.cut.Load() == address {
		return nil, &net.OpError{Op: "dial", Err: errors.New("the cable is cut")}
	}
	return n.Network.Dial(ctx, d, protocol, address)
}

// kafkaRig has two brokers, each of which leads the partition with its number.
type kafkaRig struct {
	*kfake.Cluster
	network   cutNetwork
	publisher *Publisher
	number    int
}

func newKafkaRig(t *testing.T, options string) *kafkaRig {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(2), kfake.SeedTopics(2, "events"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	brokers, err := notify.ParseBrokers("b=kafka://" + cluster.ListenAddrs()[0] + "/events" + options)
	if err := errors.Join(err, cluster.MoveTopicPartition("events", 0, 0), cluster.MoveTopicPartition("events", 1, 1)); err != nil {
		t.Fatal(err)
	}
	r := &kafkaRig{Cluster: cluster, network: cutNetwork{Network: sockets.OS()}}
	r.publisher = New(brokers[0], &r.network, nil)
	t.Cleanup(r.publisher.Close)
	return r
}

// batch returns a new message for each given partition, as the library's default would assign them.
func (r *kafkaRig) batch(partitions ...int) (batch []notify.Message) {
	for len(batch) < len(partitions) {
		r.number++
		key := fmt.Sprint("photos/", r.number)
		if kgo.StickyKeyPartitioner(nil).ForTopic("").Partition(&kgo.Record{Key: []byte(key)}, 2) == partitions[len(batch)] {
			batch = append(batch, notify.Message{ID: key, Body: fmt.Appendf(nil, `{"Key": %q, "Padding": "%01000d"}`, key, 0)})
		}
	}
	return batch
}

func (r *kafkaRig) fail(code *kerr.Error, key kmsg.Key) (repair func()) {
	return r.Fault(kfake.Fault{Keys: []kmsg.Key{key}, Topic: "events", Partitions: []int32{1}, Err: code, Count: -1}).Remove
}

func (r *kafkaRig) stored(partition int32) int64 {
	return r.PartitionInfo("events", partition).HighWatermark
}

func TestKafkaCompressesOnlyOnRequest(t *testing.T) {
	for want, options := range []string{"", "?compression=gzip", "?compression=snappy", "?compression=lz4", "?compression=zstd"} {
		r := newKafkaRig(t, options)
		deliver(t, r.publisher, r.batch(0))
		consumer, err := kgo.NewClient(kgo.SeedBrokers(r.ListenAddrs()...), kgo.ConsumeTopics("events"))
		if err != nil {
			t.Fatal(err)
		}
		if got := consumer.PollRecords(t.Context(), 1).Records()[0].Attrs.CompressionType(); int(got) != want {
			t.Errorf("%q: got codec %d, want %d", options, got, want)
		}
		consumer.Close()
	}
}

func TestAStuckPartitionIsNamedAndHoldsUpNoOther(t *testing.T) {
	replies := func(code *kerr.Error) func(*kafkaRig) func() {
		return func(r *kafkaRig) func() { return r.fail(code, kmsg.Produce) }
	}
	for reason, stick := range map[string]func(*kafkaRig) (repair func()){
		"NOT_ENOUGH_REPLICAS:":             replies(kerr.NotEnoughReplicas),
		"NOT_ENOUGH_REPLICAS_AFTER_APPEND": replies(kerr.NotEnoughReplicasAfterAppend),
		"KAFKA_STORAGE_ERROR":              replies(kerr.KafkaStorageError),
		"LEADER_NOT_AVAILABLE":             func(r *kafkaRig) func() { return r.fail(kerr.LeaderNotAvailable, kmsg.Metadata) },
		"the cable is cut": func(r *kafkaRig) func() {
			r.network.cut.Store(r.ListenAddrs()[1])
			return func() { r.network.cut.Store("") }
		},
	} {
		t.Run(reason, func(t *testing.T) {
			t.Parallel()
			r := newKafkaRig(t, "")
			repair := stick(r)
			stuck := r.batch(1, 1)
			for _, m := range stuck { // the first is under way, and the second is held back
				errs := repeat(t, r.publisher, append(r.batch(0), m), func(err error) bool {
					return strings.Contains(err.Error(), "partition 1") || strings.Contains(err.Error(), "broker 1")
				})
				if errs[1] == nil || !errors.Is(errs[1], notify.ErrRefused) || !strings.Contains(errs[1].Error(), reason) {
					t.Fatalf("got %v, want a refusal with the reason", errs)
				}
			}
			if flights := r.publisher.session.(*kafka).flights; flights[stuck[0].ID] == nil || flights[stuck[1].ID] != nil {
				t.Errorf("got the records %v under way, want only the first: a batch waits for each new one", flights)
			}
			repair()
			deliver(t, r.publisher, stuck)
			if r.stored(0) != 2 || r.stored(1) != 2 {
				t.Errorf("the partitions have %d and %d records, want each event once", r.stored(0), r.stored(1))
			}
		})
	}
}

func TestADuplicateSequenceNumberIsNoProof(t *testing.T) {
	r := newKafkaRig(t, "")
	repair := r.fail(kerr.DuplicateSequenceNumber, kmsg.Produce)
	batch := r.batch(1)
	if errs := settle(t, r.publisher, batch); slices.Contains(errs, nil) {
		t.Fatalf("the event counts as delivered, and the partition has %d records", r.stored(1))
	}
	repair()
	deliver(t, r.publisher, batch)
	if got := r.stored(1); got != 1 {
		t.Errorf("got %d records", got)
	}
}
