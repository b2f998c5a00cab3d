package watch

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

// pollTimeout bounds how long a silent target delays the events of the others.
const pollTimeout = 5 * time.Second

// Cluster reaches the journals.
type Cluster interface {
	// Journals returns the targets that may accept writes.
	Journals() []ais.NodeID
	ReadJournal(ctx context.Context, id ais.NodeID, p Poll) (Reply, error)
}

// Subscription follows the journals of all targets. It belongs to one goroutine.
type Subscription struct {
	cluster Cluster
	bucket  ais.BucketID
	cursors map[ais.NodeID]Cursor
}

// Subscribe returns once every target records the events of a bucket, or of all buckets if that is 0.
func Subscribe(ctx context.Context, c Cluster, bucket ais.BucketID) (*Subscription, error) {
	s := &Subscription{cluster: c, bucket: bucket, cursors: map[ais.NodeID]Cursor{}}
	if _, err := s.poll(ctx); err != nil {
		return nil, ais.Errorf(ais.Unavailable, "not every target reports events: %w", err)
	}
	return s, nil
}

// Next returns the events since the last call, oldest first. It fails if the subscriber has fallen too far behind.
func (s *Subscription) Next(ctx context.Context) (events []Event, err error) {
	replies, _ := s.poll(ctx) // an unreachable target keeps its cursor and is asked again
	for _, r := range replies {
		if r.Overrun {
			return nil, ais.Errorf(ais.Exhausted, "events were dropped because they were not read in time")
		}
		events = append(events, r.Events...)
	}
	slices.SortStableFunc(events, func(a, b Event) int { return a.Time.Compare(b.Time) })
	return events, nil
}

func (s *Subscription) poll(ctx context.Context) ([]Reply, error) {
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	targets := s.cluster.Journals()
	replies, errs := make([]Reply, len(targets)), make([]error, len(targets))
	flow.All(flow.Unlimited, targets, func(i int, id ais.NodeID) {
		replies[i], errs[i] = s.cluster.ReadJournal(ctx, id, Poll{s.bucket, s.cursors[id]})
	})
	for i, id := range targets {
		if errs[i] == nil {
			s.cursors[id] = replies[i].Cursor
		}
	}
	return replies, errors.Join(errs...)
}
