package thrash

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais/internal/flow"
)

// overtimeMax is how long a run goes on past its duration without coming closer to the faults that were asked for.
const overtimeMax = 5 * time.Minute

// nemesesFor returns the faults that a cluster can have without changing its size, if it has fewer than three nodes.
func nemesesFor(nodes int) []string {
	threeNodes := []string{nemesisJoin, nemesisLeave, nemesisPrimary, nemesisLose, nemesisOut}
	twoNodes := append(diskFaults(), nemesisMaintenance, nemesisRollback)
	return slices.DeleteFunc(Nemeses(), func(n string) bool {
		return nodes < 3 && slices.Contains(threeNodes, n) || nodes < 2 && slices.Contains(twoNodes, n)
	})
}

// fired returns the number of faults so far, and those of the requested kinds that have not occurred.
func (l *ledger) fired(requested []string) (total int, never []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, name := range requested {
		if f := l.mu.report.Faults[name]; f != nil && f.Done > 0 {
			total += f.Done
		} else {
			never = append(never, name)
		}
	}
	return total, never
}

// dataFired returns the number of faults so far that damaged or removed data.
func (l *ledger) dataFired() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, data := countFaults(l.mu.report.Faults)
	return data
}

// requireFired fails a run that did not test what it was asked to.
func (l *ledger) requireFired(o *Options) {
	switch total, never := l.fired(o.Nemeses); {
	case len(never) > 0:
		l.violation(&Violation{Kind: Untested, Message: "requested faults never fired: " + strings.Join(never, ", ")})
	case total < o.Faults:
		l.violation(&Violation{Kind: Untested, Message: fmt.Sprintf("%d of %d requested faults fired", total, o.Faults)})
	case l.dataFired() < o.DataFaults:
		l.violation(&Violation{Kind: Untested, Message: fmt.Sprintf("%d of %d requested faults damaged or removed data", l.dataFired(), o.DataFaults)})
	}
}

// awaitFaults returns when the duration has passed and the requested faults have fired, or no longer seem likely to.
func (s *scheduler) awaitFaults(ctx context.Context) {
	_ = flow.Sleep(ctx, s.Duration)
	for least, since := -1, time.Now(); time.Since(since) < overtimeMax; {
		total, never := s.ledger.fired(s.Nemeses)
		if s.rooms.why != nil {
			never = slices.DeleteFunc(never, func(n string) bool { return n == nemesisFull })
		}
		missing := len(never) + max(s.Faults-total, 0) + max(s.DataFaults-s.ledger.dataFired(), 0)
		if missing != least {
			least, since = missing, time.Now()
		}
		s.overtime.Store(total >= s.Faults)
		if missing == 0 || flow.Sleep(ctx, askEvery) != nil {
			return
		}
	}
}

// draw returns the next fault. In overtime it is of a kind that has not fired yet, or one that makes such a fault possible.
// Once all kinds have fired, it is one that destroys data, if more of those are wanted.
func (s *scheduler) draw() chance {
	c := s.chances.next()
	if _, never := s.ledger.fired(s.Nemeses); s.overtime.Load() && len(never) > 0 {
		c.nemesis = never[int(c.other%uint32(len(never)))]
		if c.nemesis == nemesisLeave && len(s.fleet.members()) <= max(3, s.Nodes-1) {
			c.nemesis = nemesisJoin
		}
	} else if s.overtime.Load() && s.ledger.dataFired() < s.DataFaults {
		kinds := slices.DeleteFunc(slices.Clone(s.Nemeses), func(n string) bool { return !destroysData(n) })
		c.nemesis = kinds[int(c.other%uint32(len(kinds)))]
	}
	return c
}
