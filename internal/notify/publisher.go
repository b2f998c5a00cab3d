package notify

import (
	"context"
	"errors"
)

// BatchMax is the largest number of messages in one call of Publish. A primary that fails repeats at most so many.
const BatchMax = 500

// Message is an event on its way.
type Message struct {
	ID   string // the same in every attempt
	Body []byte // JSON
}

// Publisher carries events to one destination. It is used by one goroutine, and connects whenever it needs to.
type Publisher interface {
	// Publish sends the messages in any order, and returns an error for each: nil once the destination has acknowledged
	// it. It returns in bounded time. Errors hold no credentials.
	Publish(context.Context, []Message) []error
	Close()
}

// ErrRefused marks an answer that is about the message, and not about the state of the destination.
var ErrRefused = errors.New("refused")

// ErrPending marks a message that is still under way, so that it delays no other. It is no failure: a later Publish of
// the same ID returns the result, and does not send the message again.
var ErrPending = errors.New("not answered yet")
