package consensus

import (
	"time"

	"github.com/ais/ais/internal/flow"
)

const (
	restAfter = 20                     // ticks in a row without another event
	restTick  = 500 * time.Millisecond // below stoppedAfter; the shortest lease is renewed as often
)

// mayRest reports whether ticks only renew this node's own lease: it is the whole cluster, and waits for no disk.
// Everything else that counts ticks concerns other nodes.
func (m *Machine) mayRest() bool {
	waits := m.unwritten.last() != nil || m.published.awaited
	return m.serving() && m.soleVoter() && len(m.Map().Nodes()) == 1 && !waits
}

// metronome gives a replica its ticks, and fewer of them to a sole node on which nothing happens.
type metronome struct {
	period  time.Duration
	ticker  *time.Ticker // is stopped while resting
	resting bool
	calm    int  // ticks since the last other event
	waiting bool // the last wait has not ended with a tick
}

func newMetronome(period time.Duration) *metronome {
	return &metronome{period: period, ticker: time.NewTicker(period)}
}

// next returns the channel for one wait. Unless ticked is called, that wait counts as ended by another event.
func (m *metronome) next(mayRest bool) <-chan time.Time {
	if m.waiting || !mayRest {
		m.calm = 0
	}
	m.waiting = true
	if m.calm >= restAfter {
		m.resting = true
		m.ticker.Stop()
		return flow.Tick(restTick)
	}
	if m.resting {
		m.resting = false
		m.ticker.Reset(m.period)
	}
	return m.ticker.C
}

func (m *metronome) ticked() {
	m.waiting = false
	m.calm = min(m.calm+1, restAfter)
}

func (m *metronome) stop() { m.ticker.Stop() }
