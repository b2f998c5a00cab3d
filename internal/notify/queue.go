package notify

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ais/ais/internal/flow"
)

// queuePauseMax is the longest wait for another attempt. The messages of a Queue are few, and urgent.
const queuePauseMax = 10 * time.Second

// Queue is messages that do not wait in the outbox, because they must also leave when no object can be stored.
type Queue interface {
	// First returns the name of the webhook or broker, or "" if there is none, and the oldest of the waiting messages.
	First() (to string, m Message, waiting int)
	// Remove drops a message that First has returned.
	Remove(context.Context, Message) error
}

// RunQueue sends the messages of a queue in order, until ctx ends. Its Counts have the name label.
func (s *Sender) RunQueue(ctx context.Context, label string, q Queue) {
	c := &courier{sender: s, queue: q}
	var w *worker // it only keeps the counts, which a queue without a destination must not have
	defer func() {
		c.close()
		if w != nil {
			w.counts.Waiting.Store(0)
			w.counts.failure.Store(nil)
		}
	}()
	for pause := time.Duration(0); flow.Sleep(ctx, pause) == nil; {
		to, m, waiting := q.First()
		if w == nil && to == "" {
			flow.Poll(ctx, lookEvery)
			continue
		}
		if w == nil {
			w = &worker{config: &s.config, name: label, counts: s.countsOf(label)}
		}
		w.counts.Waiting.Store(int64(waiting))
		err := c.connect(to)
		if err == nil && waiting > 0 {
			err = c.deliver(ctx, m, w.counts)
		}
		switch {
		case ctx.Err() != nil:
		case errors.Is(err, ErrPending):
			pause = gatherPause
		case err != nil:
			w.report(err)
			pause = min(longer(pause), queuePauseMax)
		case waiting > 0:
			w.report(nil)
			pause = 0
		default:
			w.report(nil)
			pause = lookEvery
		}
	}
}

// courier carries the messages of a queue.
type courier struct {
	sender    *Sender
	queue     Queue
	to        destination // of publisher; both may be nil
	publisher Publisher
	sent      string // the id of the last message that was acknowledged, which Remove may have missed
}

// connect follows the settings of the destination with a name.
func (c *courier) connect(name string) error {
	var to destination
	for _, d := range c.sender.destinations(nil) {
		if b, ok := d.(Broker); ok && b.Name == name && to == nil || d.id() == name {
			to = d
		}
	}
	if to != c.to {
		c.close()
		c.to = to
	}
	if to == nil && name != "" {
		return fmt.Errorf("%s is neither in notify.webhooks nor in notify.brokers", name)
	}
	if to != nil && c.publisher == nil {
		c.publisher = to.publisher(&c.sender.config)
	}
	return nil
}

func (c *courier) deliver(ctx context.Context, m Message, counts *Counts) error {
	if m.ID != c.sent {
		err := c.publisher.Publish(ctx, []Message{m})[0]
		if isFailure(err) {
			counts.Failed.Add(1)
		}
		if err != nil {
			return err
		}
		counts.Sent.Add(1)
		c.sent = m.ID
	}
	return c.queue.Remove(ctx, m)
}

func (c *courier) close() {
	if c.publisher != nil {
		c.publisher.Close()
		c.publisher = nil
	}
}
