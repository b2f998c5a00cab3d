package broker

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// partitionResult matches what the library logs about a partition in a reply: 3{7=>9}, or 3{retrying@-1,2(CODE: TEXT)}.
var partitionResult = regexp.MustCompile(`(\d+)\{(?:-?\d+=>-?\d+|\w+@-?\d+,\d+\(([^}]*)\))\}`)

// partitions knows which partition of a Kafka topic a record belongs to, and why a partition takes none. The library
// reveals the errors that it retries only to its logger, so this is that logger. It is safe for concurrent use.
type partitions struct {
	byKey     kgo.TopicPartitioner // has no state for records with keys
	count     atomic.Int64         // 0 until the first record has been assigned
	duplicate atomic.Bool          // the library has taken DUPLICATE_SEQUENCE_NUMBER for success

	mu          sync.Mutex
	failures    map[int]error   // by partition, until it acknowledges a record
	unreachable map[int32]error // by broker, until a connection succeeds
}

func newPartitions() *partitions {
	return &partitions{byKey: kgo.StickyKeyPartitioner(nil).ForTopic(""), failures: map[int]error{}, unreachable: map[int32]error{}}
}

// partitioner hashes keys as Kafka's own client does.
func (p *partitions) partitioner() kgo.Partitioner {
	assign := func(r *kgo.Record, count int) int {
		p.count.Store(int64(count))
		return p.byKey.Partition(r, count)
	}
	return kgo.BasicConsistentPartitioner(func(string) func(*kgo.Record, int) int { return assign })
}

func (p *partitions) known() bool { return p.count.Load() > 0 }

func (p *partitions) of(r *kgo.Record) int { return p.byKey.Partition(r, max(int(p.count.Load()), 1)) }

// reason returns why a partition may be stalled, or nil.
func (p *partitions) reason(partition int) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.failures[partition]; err != nil {
		return fmt.Errorf("partition %d: %w", partition, err)
	}
	if len(p.unreachable) > 0 {
		return p.unreachable[slices.Min(slices.Collect(maps.Keys(p.unreachable)))]
	}
	return nil
}

// explain replaces the library's timeout by its cause.
func (p *partitions) explain(partition int, err error) error {
	if !errors.Is(err, kgo.ErrRecordTimeout) {
		return err
	}
	if reason := p.reason(partition); reason != nil {
		return reason
	}
	return err
}

// doubt returns an error once a success of the library may not have been Kafka's. That reply has no offset, and says
// only that the broker has seen the batch's number. A new session has new numbers.
func (p *partitions) doubt() error {
	if p.duplicate.Load() {
		return kerr.DuplicateSequenceNumber
	}
	return nil
}

// OnBrokerConnect implements kgo.HookBrokerConnect.
func (p *partitions) OnBrokerConnect(b kgo.BrokerMetadata, _ time.Duration, _ net.Conn, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.unreachable, b.NodeID)
	isSeed := b.NodeID < 0
	if err != nil && !isSeed {
		p.unreachable[b.NodeID] = fmt.Errorf("cannot connect to Kafka's broker %d: %w", b.NodeID, err)
	}
}

// Level implements kgo.Logger.
func (*partitions) Level() kgo.LogLevel { return kgo.LogLevelDebug }

// Log implements kgo.Logger.
func (p *partitions) Log(_ kgo.LogLevel, message string, pairs ...any) {
	switch {
	case message == "produced":
		for _, m := range partitionResult.FindAllStringSubmatch(logged[string](pairs, "to"), -1) {
			partition, _ := strconv.Atoi(m[1]) // digits of an int32
			var err error
			if m[2] != "" {
				err = errors.New(m[2])
			}
			p.note(partition, err)
		}
	case strings.HasPrefix(message, "produce partition load error"):
		p.note(int(logged[int32](pairs, "partition")), logged[error](pairs, "err"))
	case strings.HasPrefix(message, "received unexpected duplicate sequence number"):
		p.duplicate.Store(true)
	}
}

func (p *partitions) note(partition int, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.failures[partition] = err
}

// logged returns the value of a key in a log line, or zero.
func logged[T any](pairs []any, key string) (value T) {
	for i := 0; i+1 < len(pairs); i += 2 {
		if pairs[i] == key {
			value, _ = pairs[i+1].(T)
		}
	}
	return value
}
