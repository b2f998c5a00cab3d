package claims

import (
	"fmt"
	"slices"
	"strings"
)

// request is a client's write to the key.
type request uint8

const (
	putObject request = iota + 1
	deleteObject
	putPart
	abortUpload
	completeUpload
)

const (
	requestsMax = 3
	firstValue  = 1 // of the object and of the part. Request i writes firstValue+1+i
)

func (q request) String() string {
	return [...]string{"none", "put", "delete", "part", "abort", "complete"}[q]
}

// outcome is a state of the key that agrees with all that clients have seen.
type outcome struct {
	object, part       uint8
	aborted, completed bool
	contested          bool                 // see contest
	overtaken          bool                 // see overtake
	open               [requestsMax]request // those that may still take effect
	void               uint8                // a bit for each that took effect on a closed upload. It cannot be acknowledged
}

// after lets request i take effect. The home has checked a completion when it began, so a late one makes its object
// even if the upload has been closed since.
func (o outcome) after(i int) outcome {
	q := o.open[i]
	value := uint8(firstValue + 1 + i)
	closed := o.closed()
	o.open[i] = 0
	if q == putObject || q == deleteObject {
		o = o.contest()
	}
	if closed && q >= putPart {
		o.void |= 1 << i
	}
	switch {
	case q == putObject:
		o.object = value
	case q == deleteObject:
		o.object = 0
	case q == completeUpload:
		o.object = value
		o.completed = true
	case closed:
	case q == putPart:
		o.part = value
	default:
		o.aborted = true
	}
	return o
}

func (o outcome) closed() bool { return o.aborted || o.completed || o.overtaken }

// contest notes that the key gets a newer stamp than the COMMIT of an open completion may have: a put or a delete takes
// effect, or a home writes one again because it may be missing on a replica.
func (o outcome) contest() outcome {
	o.contested = o.contested || slices.Contains(o.open[:], completeUpload)
	return o
}

// overtake lets completion i close its upload without an object, because another write of the key has replaced its
// COMMIT on a replica. The completion is then never acknowledged, nor is a repetition.
func (o outcome) overtake(i int) outcome {
	o.open[i] = 0
	o.void |= 1 << i
	o.overtaken = true
	return o
}

// showsUpload reports whether ListParts, or a repeated completion, may be answered from a store.
func (o outcome) showsUpload(s keyStore) bool {
	closing := s[closingPlace]
	switch {
	case s[uploadPlace].kind == uploadRow:
		return !o.closed() && o.part == s[partPlace].value
	case closing.kind == abortRow:
		return o.aborted
	case closing.stamp != 0:
		return o.completed
	}
	return o.closed()
}

// outcomes is the checker of linearizability: all outcomes that are possible by now. Equal sets are one instance.
type outcomes struct {
	all  []outcome
	next map[reply]*outcomes
}

// reply is something that a client sees: that a request has begun or is acknowledged, or the result of a read.
type reply struct {
	request request // with its index, if it has begun
	index   int
	kind    replyKind
	shown   keyStore
}

type replyKind uint8

const (
	requestBegun replyKind = iota
	requestAcknowledged
	objectRead
	uploadRead
	objectRestamped // no client sees this
)

func (x reply) fits(o outcome) bool {
	switch x.kind {
	case requestAcknowledged:
		return o.open[x.index] == 0 && o.void&(1<<x.index) == 0
	case objectRead:
		return o.object == x.shown[objectPlace].value
	case uploadRead:
		return o.showsUpload(x.shown)
	}
	return true
}

// checker keeps the instances of outcomes.
type checker map[string]*outcomes

func (c checker) of(all []outcome) *outcomes {
	slices.SortFunc(all, func(a, b outcome) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	text := fmt.Sprint(all)
	if c[text] == nil {
		c[text] = &outcomes{all: all, next: map[reply]*outcomes{}}
	}
	return c[text]
}

// after returns the outcomes that agree with a reply, and all to which their open requests can lead.
func (c checker) after(s *outcomes, x reply) *outcomes {
	if next := s.next[x]; next != nil {
		return next
	}
	var all []outcome
	var add func(outcome)
	add = func(o outcome) {
		if slices.Contains(all, o) {
			return
		}
		all = append(all, o)
		for i, q := range o.open {
			if q != 0 {
				add(o.after(i))
			}
			if q == completeUpload && o.contested {
				add(o.overtake(i))
			}
		}
	}
	for _, o := range s.all {
		if x.kind == requestBegun {
			o.open[x.index] = x.request
		}
		if x.kind == objectRestamped {
			o = o.contest()
		}
		if x.fits(o) {
			add(o)
		}
	}
	s.next[x] = c.of(all)
	return s.next[x]
}
