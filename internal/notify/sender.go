package notify

import (
	"context"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

const (
	lookEvery = time.Second
	pauseMax  = time.Minute
)

// SenderConfig is what a Sender is made of.
type SenderConfig struct {
	Webhooks func() []Webhook
	Bucket   func() (*ais.Bucket, bool) // the outbox, if there is one
	List     func(context.Context, *ais.ListRequest) (*ais.ListPage, error)
	Open     func(context.Context, *ais.Bucket, string, *ais.VersionID) (ais.ObjectReader, error)
	Delete   func(context.Context, []*ais.DeleteRequest) []ais.DeleteOutcome
	Client   *http.Client
	Log      *slog.Logger

	Brokers   func() []Broker // may be nil
	Publisher func(Broker) Publisher

	Sources func() []*ais.Bucket // the buckets that can have rules; may be nil

	// Suspended reports whether the events of the outbox must wait. It may be nil.
	Suspended func() bool
}

// Sender delivers what waits in the outbox. Two at a time lose nothing, but can repeat an event after a later one.
type Sender struct {
	config SenderConfig
	mu     struct {
		sync.Mutex
		counts map[string]*Counts // by destination
	}
}

// Counts is what a Sender has done for a destination.
type Counts struct {
	Sent, Failed atomic.Int64
	Waiting      atomic.Int64 // events in the outbox; 0 while this Sender does not serve the destination

	failure atomic.Pointer[Failure]
}

// Failure says why events are not delivered.
type Failure struct {
	Since time.Time
	Err   error // the latest
}

// Failure returns nil unless an event that has failed is still waiting.
func (c *Counts) Failure() *Failure { return c.failure.Load() }

// NewSender makes a Sender.
func NewSender(c SenderConfig) *Sender {
	s := &Sender{config: c}
	s.mu.counts = map[string]*Counts{}
	return s
}

// Each calls do for every destination that the Sender has served. A broker is named NAME:KIND.
func (s *Sender) Each(do func(webhook string, c *Counts)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for name, c := range s.mu.counts {
		do(name, c)
	}
}

func (s *Sender) countsOf(name string) *Counts {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.mu.counts[name] == nil {
		s.mu.counts[name] = new(Counts)
	}
	return s.mu.counts[name]
}

// destination is a Webhook, a Broker or missing. A change of any of its settings makes it another one.
type destination interface {
	// id is the prefix of its events in the outbox, and the name of its Counts.
	id() string
	publisher(*SenderConfig) Publisher
}

func (h Webhook) id() string { return h.Name }

func (h Webhook) publisher(c *SenderConfig) Publisher { return newPoster(h, c.Client) }

// destinations returns those that are configured or named, by id.
func (s *Sender) destinations(named namedDestinations) map[string]destination {
	all := map[string]destination{}
	for _, ids := range named {
		for _, id := range ids {
			all[id] = missing(id)
		}
	}
	for _, h := range s.config.Webhooks() {
		all[h.id()] = h
	}
	if s.config.Brokers != nil {
		for _, b := range s.config.Brokers() {
			all[b.id()] = b
		}
	}
	return all
}

// Run sends events until ctx ends. Each destination has its own worker, so one that does not answer delays no other.
// When a destination is removed or changed, its worker is stopped, with its requests and its backoff.
func (s *Sender) Run(ctx context.Context) {
	workers := map[destination]func(){} // how to stop each
	var named namedDestinations
	for {
		if s.config.Sources != nil {
			named = named.next(s.config.Sources())
		}
		wanted := s.destinations(named)
		if s.config.Suspended != nil && s.config.Suspended() {
			clear(wanted)
		}
		for d, stop := range workers {
			if wanted[d.id()] != d {
				stop()
				delete(workers, d)
			}
		}
		for _, d := range wanted {
			if workers[d] == nil {
				w := &worker{config: &s.config, name: d.id(), publisher: d.publisher(&s.config), counts: s.countsOf(d.id())}
				workers[d] = background(ctx, w.run)
			}
		}
		if !flow.Poll(ctx, lookEvery) {
			break
		}
	}
	for _, stop := range workers {
		stop()
	}
}

// background starts run. The returned function cancels it and waits for its end.
func background(ctx context.Context, run func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { run(ctx) })
	return func() {
		cancel()
		running.Wait()
	}
}
