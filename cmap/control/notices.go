package control

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/notify"
)

// The kinds of NoticeAdd and NoticeSent.
const (
	KindNoticeAdd  Kind = "notice.add"
	KindNoticeSent Kind = "notice.sent"
)

const noticeBytesMax = 1 << 20 // of the notices that wait; part of apply, which drops the oldest

// Notices is what the receiver in notify.status knows, or will know once the waiting notices have reached it.
type Notices struct {
	To       string   `json:"to,omitempty"`     // the receiver
	Number   uint64   `json:"number,omitempty"` // of the last NoticeAdd
	Warnings []string `json:"warnings,omitempty"`
	Waiting  []string `json:"waiting,omitempty"` // the bodies of messages, oldest first; the last has Number
}

// Notices returns the state of notify.status. The slices belong to the state.
func (v *View) Notices() Notices { return v.notices }

// NoticeAdd replaces the warnings, and queues the message that reports the change. Another receiver empties the queue.
type NoticeAdd struct {
	To       string   `json:"to,omitempty"`
	Number   uint64   `json:"number"` // one more than the state's, so that two primaries cannot report one change
	Warnings []string `json:"warnings,omitempty"`
	Body     string   `json:"body,omitempty"` // may be "" if To changes
}

// Kind implements Command.
func (NoticeAdd) Kind() Kind { return KindNoticeAdd }

func (c NoticeAdd) check() error { return nil }

func (c NoticeAdd) apply(next *View, _ ais.ControlIndex) (Result, error) {
	old := next.notices
	if c.Number != old.Number+1 {
		return Result{}, ais.Errorf(ais.Precondition, "notice %d does not follow %d", c.Number, old.Number)
	}
	var waiting []string
	if c.To == old.To {
		waiting = slices.Clone(old.Waiting)
	}
	if c.Body != "" {
		waiting = append(waiting, c.Body)
	}
	size := 0
	for _, body := range waiting {
		size += len(body)
	}
	for ; size > noticeBytesMax; waiting = waiting[1:] {
		size -= len(waiting[0])
	}
	next.notices = Notices{To: c.To, Number: c.Number, Warnings: c.Warnings, Waiting: waiting}
	return Result{}, nil
}

// NoticeSent removes the waiting notices up to a number.
type NoticeSent struct {
	Number uint64 `json:"number"`
}

// Kind implements Command.
func (NoticeSent) Kind() Kind { return KindNoticeSent }

func (c NoticeSent) check() error { return nil }

func (c NoticeSent) apply(next *View, _ ais.ControlIndex) (Result, error) {
	n := &next.notices
	for len(n.Waiting) > 0 && n.Oldest() <= c.Number {
		n.Waiting = n.Waiting[1:]
	}
	if len(n.Waiting) == 0 {
		n.Waiting = nil // as a snapshot restores it
	}
	return Result{}, nil
}

// Oldest returns the number of the first waiting notice.
func (n *Notices) Oldest() uint64 { return n.Number + 1 - uint64(len(n.Waiting)) }

// checkStatusReceiver refuses a value of notify.status that names no webhook or broker, counting those that c sets.
func (v *View) checkStatusReceiver(c ConfigSet) error {
	name := c.Values[string(NotifyStatus)]
	if name == "" {
		return nil
	}
	after := newConfig(v.set[""], c.Values)
	hooks, _ := notify.ParseWebhooks(after.Get(NotifyWebhooks).Text()) // newConfig has validated both
	brokers, _ := notify.ParseBrokers(after.Get(NotifyBrokers).Text())
	var known []string
	for _, h := range hooks {
		known = append(known, h.Name)
	}
	for _, b := range brokers {
		known = append(known, b.Name)
	}
	switch first := slices.Index(known, name); {
	case first < 0:
		return ais.NounErrorf(ais.Invalid, ais.NounConfig, "%s: there is no webhook or broker %q (configured: %s): add it to %s or %s",
			NotifyStatus, name, cmp.Or(strings.Join(known, ", "), "none"), NotifyWebhooks, NotifyBrokers)
	case slices.Contains(known[first+1:], name):
		return ais.NounErrorf(ais.Invalid, ais.NounConfig, "%s: %q is both a webhook and a broker: rename one of them", NotifyStatus, name)
	}
	return nil
}

// checkReceiverName quotes nothing, because a URL in its place may hold a password.
func checkReceiverName(s string) error {
	if len(s) > 64 || strings.Trim(strings.ToLower(s), "abcdefghijklmnopqrstuvwxyz0123456789_-") != "" {
		return ais.Errorf(ais.Invalid, "want the NAME of a webhook or broker: set %s=NAME=URL %s=NAME", NotifyWebhooks, NotifyStatus)
	}
	return nil
}
