package mountpath

import (
	"slices"
	"strconv"

	"github.com/ais/ais"
)

// State is what a mountpath of the set is there for.
type State uint8

const (
	// Enabled: slots are dealt to it.
	Enabled State = iota
	// Disabling and Detaching: no slot is to lie there any more; what does is read, written, and moves away.
	Disabling
	Detaching
	// Disabled: out of service by an operator's word, and nothing lies there.
	Disabled
	// Lost: out of service by a fault, or by force. What it held is filled from other copies, or is missing
	// until it comes back.
	Lost
	// Joining: it may lack its identity. No other state comes before it, and nothing lies there yet.
	Joining

	states
)

func stateNames() [states]string {
	return [...]string{"enabled", "disabling", "detaching", "disabled", "lost", "joining"}
}

func (s State) String() string {
	if s < states {
		return stateNames()[s]
	}
	return "State(" + strconv.Itoa(int(s)) + ")"
}

// Readable reports whether slots may lie on a mountpath of the state.
func (s State) Readable() bool { return s < Disabled }

// MarshalText is the name.
func (s State) MarshalText() ([]byte, error) {
	if s >= states {
		return nil, ais.Errorf(ais.Invalid, "invalid mountpath state %s", s)
	}
	return []byte(s.String()), nil
}

// UnmarshalText reads what MarshalText gives.
func (s *State) UnmarshalText(b []byte) error {
	names := stateNames()
	i := slices.Index(names[:], string(b))
	if i < 0 {
		return ais.Errorf(ais.Invalid, "invalid mountpath state %.100q", b)
	}
	*s = State(i)
	return nil
}
