package trace

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/ais/ais"
)

// Failure is why a request got a server error. The zero value is none.
type Failure struct {
	Cause Cause
	Node  ais.NodeID // that the cause is about; 0 is the node of the record
	Err   error      // may be nil
}

// detailBytesMax bounds the message of a failure.
const detailBytesMax = 240

// Detail returns the beginning of the error message.
func (f Failure) Detail() string {
	if f.Err == nil {
		return ""
	}
	text := f.Err.Error()
	return strings.ToValidUTF8(strings.Clone(text[:min(len(text), detailBytesMax)]), "")
}

// Cause is a class of failures. The values are sent between nodes and logged.
type Cause string

// The cluster is at fault for these causes.
const (
	Unreachable Cause = "unreachable"
	NotReady    Cause = "not_ready"
	NoLease     Cause = "no_lease"
	Unavailable Cause = "unavailable"
	Overloaded  Cause = "overloaded"
	NoSpace     Cause = "no_space"
	Damaged     Cause = "damaged"
	Internal    Cause = "internal"
)

// The cluster is not at fault for these.
const (
	Limit    Cause = "limit"    // the client exceeds a limit or a quota
	Canceled Cause = "canceled" // the client has gone
	Backend  Cause = "backend"  // a remote store has failed
)

var faults = map[Cause]string{
	Unreachable: "node %s cannot be reached",
	NotReady:    "node %s is not ready to serve them",
	NoLease:     "node %s has no lease",
	Unavailable: "node %s cannot reach a node or disk that it needs",
	Overloaded:  "node %s has too many requests",
	NoSpace:     "node %s or one of its replicas has no space",
	Damaged:     "node %s finds data damaged or lost",
	Internal:    "node %s has an internal error",
}

// IsFault reports whether the cluster is at fault.
func (c Cause) IsFault() bool { return c != "" && faults[c] != "" }

// Explain returns a clause that says why requests fail.
func (c Cause) Explain(node ais.NodeID) string {
	if !c.IsFault() { // or it is of a newer release
		return fmt.Sprintf("node %s reports %q", node, string(c))
	}
	return fmt.Sprintf(faults[c], node)
}

// FailureOf classifies the error of a handler, in case it ends in a server error.
func FailureOf(err error) Failure { return Failure{Cause: causeOf(err), Err: err} }

func causeOf(err error) Cause {
	switch ais.NounOf(err) {
	case ais.NounQuota, ais.NounBody, ais.NounSize:
		return Limit
	case ais.NounBackend:
		return Backend
	case ais.NounLost:
		return Damaged
	}
	switch ais.KindOf(err) {
	case ais.StaleMap:
		return NotReady
	case ais.Unavailable:
		return Unavailable
	case ais.Exhausted:
		return NoSpace
	case ais.Corrupt:
		return Damaged
	}
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return Unavailable
	case errors.Is(err, context.Canceled), ais.IsKind(err, ais.Canceled):
		return Canceled
	}
	return Internal
}
