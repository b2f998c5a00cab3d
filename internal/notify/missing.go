package notify

import (
	"context"
	"errors"
	"slices"

	"github.com/ais/ais"
)

var errMissing = errors.New("a bucket's rule names it, but notify.webhooks and notify.brokers do not")

// missing is a destination that a rule names, and that is not configured. Its events keep coming, so it gets a worker
// that counts and reports them.
type missing string

func (m missing) id() string { return string(m) }

func (m missing) publisher(*SenderConfig) Publisher { return m }

// Publish implements Publisher.
func (missing) Publish(_ context.Context, messages []Message) []error {
	return slices.Repeat([]error{errMissing}, len(messages))
}

// Close implements Publisher.
func (missing) Close() {}

// namedDestinations has the destinations of each bucket's rules, by the text of those, so that each is parsed once.
type namedDestinations map[string][]string

// next returns the destinations that some buckets name.
func (old namedDestinations) next(buckets []*ais.Bucket) namedDestinations {
	named := namedDestinations{}
	for _, b := range buckets {
		text := b.Properties[Property]
		if text == "" {
			continue
		}
		ids, known := old[text]
		if !known {
			ids = destinationsOf(text)
		}
		named[text] = ids
	}
	return named
}

func destinationsOf(rules string) (ids []string) {
	c, err := Parse([]byte(rules))
	if err != nil {
		return nil // Outbox.Keep reports it
	}
	for i := range c.Rules {
		ids = append(ids, c.Rules[i].destination())
	}
	return ids
}
