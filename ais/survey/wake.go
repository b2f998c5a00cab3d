package survey

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
)

// wakeCall has a target probe its disks. It does not wait for them, so a silent target holds up nobody for long.
// It fails with kind Precondition while a probe is under way.
var wakeCall = rpc.Method[rpc.None, rpc.None]{Path: "/target/wake"}

const (
	wakeSoon  = 2 * time.Millisecond
	wakeAgain = 250 * time.Millisecond
	probeMax  = 4 * time.Second // for a target whose disks never sleep
	wakeMax   = time.Minute     // a target gives up a hung disk sooner
)

func (h *holder) serveWake(ctx context.Context, _ ais.NodeID, _ rpc.None) (rpc.None, error) {
	done, err := h.Wake(ctx)
	if err == nil && !done {
		err = ais.Errorf(ais.Precondition, "the disks are waking")
	}
	return rpc.None{}, err
}

// WakeDisks implements api.Waker. A disk may have died since its last probe, and its target would still report its content.
func (s *Service) WakeDisks(ctx context.Context) (unprobed []ais.NodeID) {
	ctx, cancel := context.WithTimeout(ctx, wakeMax)
	defer cancel()
	view, began := s.State.View(), time.Now()
	overdue := func(id ais.NodeID) bool {
		return time.Since(began) > probeMax && view.ConfigOf(id.String()).SpinUp() == 0
	}
	waking := running(view.Map().Targets())
	for pause := wakeSoon; len(waking) > 0; pause = min(2*pause, wakeAgain) {
		answers := askAll(ctx, waking, s.askWake)
		var left []ais.NodeID
		for _, id := range waking {
			if answers[id] == nil || !*answers[id] && overdue(id) {
				unprobed = append(unprobed, id)
			} else if !*answers[id] {
				left = append(left, id)
			}
		}
		waking = left
		if len(waking) > 0 && flow.Sleep(ctx, pause) != nil {
			break
		}
	}
	return append(unprobed, waking...)
}

// askWake reports whether a target has ended its probes.
func (s *Service) askWake(ctx context.Context, id ais.NodeID) (*bool, error) {
	if id == s.State.Self() {
		done, err := s.Wake(ctx)
		return &done, err
	}
	_, err := wakeCall.Call(ctx, s.Network, id, rpc.None{})
	if ais.IsKind(err, ais.Precondition) {
		return new(false), nil
	}
	return new(true), err
}
