package volume

import (
	"sync/atomic"
	"time"

	"github.com/ais/ais"
)

// earlyEndsShown is how long Stats reports the last early end of a wait, so that a daily check sees it.
const earlyEndsShown = 24 * time.Hour

// EarlyEnds is a period in which emptied files went before their wait was over. A copy that ran at any time in it may
// be incomplete. The zero value is none.
type EarlyEnds struct {
	From int64   `json:"from"` // Unix milliseconds
	To   int64   `json:"to"`
	LSN  ais.LSN `json:"lsn"` // at To
}

// earlyEnds has the last such period, which the inventory keeps across restarts. Only the vacuum changes it.
type earlyEnds struct {
	period atomic.Pointer[EarlyEnds]
}

func (e *earlyEnds) load(s *Store) {
	if !s.copied.unfinished { // a restored store has had no backups
		e.period.Store(new(s.readInventory().Early))
	}
}

// note is called when an emptied file, or a part of one, goes early.
func (e *earlyEnds) note(s *Store) {
	if !s.protects() {
		return
	}
	now := s.opt.Now()
	period := e.recent(s)
	if period.To == 0 {
		period.From = now
	}
	period.To = max(period.To, now)
	period.LSN = s.opt.Clock.LSN()
	e.period.Store(&period)
	s.inventory.due.Store(true)
}

func (e *earlyEnds) last() EarlyEnds {
	period := e.period.Load()
	if period == nil {
		return EarlyEnds{}
	}
	return *period
}

// recent is last, unless that is too old to be shown.
func (e *earlyEnds) recent(s *Store) EarlyEnds {
	period := e.last()
	if period.To == 0 || !s.protects() {
		return EarlyEnds{}
	}
	age := s.opt.Now() - period.To
	if max(age, -age) >= earlyEndsShown.Milliseconds() {
		return EarlyEnds{}
	}
	return period
}
