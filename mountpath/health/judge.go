package health

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais"
)

// Config is what an operator may set, at any time.
type Config struct {
	Probe      time.Duration // between two probes of a disk
	ErrorLimit int           // minor faults within a minute after which one failed probe is enough
	Slow       int           // a disk so many times slower than its peers is Slow; 0: none is
	AutoEnable bool          // a disk that does well again comes back by itself
	OutAfter   time.Duration // how long a disk that hangs is Paused; 0: it is disabled at once
	Sleep      time.Duration // a disk that is unused for so long gets no probes; 0: none does
	SpinUp     time.Duration // how long it may then need to answer
}

// State is how a disk stands.
type State uint8

const (
	Serving State = iota // it is in use
	Faulty               // out of service for a fault, whoever found it
	Off                  // out of service by the operator's word, or on its way in or out: not judged
	Paused               // out of service because it hangs, and expected back
)

// Action is what is to be done with a disk.
type Action uint8

const (
	Disable   Action = iota + 1
	Enable           // it does well again, and it was Paused or the operator allows it
	Recovered        // it does well again: the operator should know
	Pause            // it hangs
	Slow             // it stays in service, but reads should avoid it
	Normal           // it is no longer Slow
)

func (a Action) String() string {
	switch a {
	case Disable:
		return "disabled"
	case Enable:
		return "enabled"
	case Pause:
		return "paused"
	case Slow:
		return "slow"
	case Normal:
		return "normal"
	}
	return "well"
}

// Verdict is an action, with its reason for people.
type Verdict struct {
	Disk   ais.MountpathID
	Action Action
	Reason error
}

// Spans and counts that are not configured.
const (
	quickPace = time.Second // between two probes where there is a doubt

	failuresMax  = 3 // failed probes in a row, without another sign
	minorSpan    = time.Minute
	stalledAfter = time.Second // in which no operation ends though some are under way

	goodProbes = 3 // in a row: the disk does well again. After a fault, each waits twice as long
	waitLeast  = 10 * time.Second
	waitMost   = time.Hour
	fallsSpan  = time.Hour // a disk that falls so soon after its return waits twice as long for the next

	verdictLife = 5 * time.Second // then a verdict that had no effect is given again
	standMost   = 2 * time.Second // steps are closer together, unless the whole process stood still
)

// Judge decides which disks are sick. All instants are on one clock.
type Judge struct {
	cfg      Config
	stepped  ais.Instant // when Step was last called
	patients []*patient  // by id
	naps     int         // times that a disk has fallen asleep
	index    indexDevice

	asked        ais.Instant // when the last question of Wake began
	questionEnds ais.Instant // until when a call of Wake repeats that question
}

// patient is what a judge knows of a disk.
type patient struct {
	id      ais.MountpathID
	state   State
	ruled   bool        // a verdict was given at ruledAt, and the state does not show it yet
	ruledAt ais.Instant //
	broken  error       // a major fault since it serves

	probing  bool        // a probe is under way, since began
	earlier  bool        // it began when the disk stood otherwise: it says nothing
	probed   bool        // one has ended, at ended
	began    ais.Instant // the last probe
	ended    ais.Instant
	answered ais.Instant // when the last probe began to which the disk gave an answer
	failures int         // probes that failed in a row
	reason   error       // of the last

	advanced   ais.Instant   // when the last probe began, or completed an operation
	progressed ais.Instant   // when the disk last completed something that had to wait for it
	pauses     []ais.Instant // when the recent ones began. Invariant: not empty while it is Paused

	opening bool        // see Disk.Opening
	excused ais.Instant // when that last made progress

	resumes     ais.Instant // until when it counts as stopped
	oldestCall  int64       // see Disk.OldestCall
	oldestSince ais.Instant // since when that call is the oldest

	work   traffic
	device device
	speed  speed
	rest   rest

	good     int           // good probes in a row while it is out of service
	wait     time.Duration // before the first of them
	returned ais.Instant   // when it last came back, if it did
	back     bool
	told     bool // that it does well again
	expected bool // see Disk.Returns
}

// NewJudge makes a judge that knows no disk yet.
func NewJudge(cfg Config) *Judge { return &Judge{cfg: cfg} }

// Configure takes new settings.
func (j *Judge) Configure(cfg Config) { j.cfg = cfg }

// Follow says which disks there are, and how they stand. What is not named is forgotten.
func (j *Judge) Follow(now ais.Instant, states map[ais.MountpathID]State) {
	j.patients = slices.DeleteFunc(j.patients, func(p *patient) bool { _, ok := states[p.id]; return !ok })
	for id, state := range states {
		p := j.find(id)
		if p == nil {
			p = &patient{id: id, state: state, wait: waitLeast, rest: rest{used: now}}
			if state == Paused {
				p.pauses = []ais.Instant{now}
			}
			j.patients = append(j.patients, p)
		}
		if p.state != state {
			p.enter(now, state)
		}
	}
	slices.SortFunc(j.patients, func(a, b *patient) int { return cmp.Compare(a.id, b.id) })
}

// Expects notes Disk.Returns.
func (j *Judge) Expects(id ais.MountpathID, returns bool) {
	if p := j.find(id); p != nil {
		p.expected = returns
	}
}

// Well reports whether a disk is out of service for a fault, and has passed its probes since.
func (j *Judge) Well(id ais.MountpathID) bool {
	p := j.find(id)
	return p != nil && p.told
}

func (j *Judge) find(id ais.MountpathID) *patient {
	for _, p := range j.patients {
		if p.id == id {
			return p
		}
	}
	return nil
}

// enter notes that a disk stands otherwise: it is judged anew.
func (p *patient) enter(now ais.Instant, s State) {
	if s == Serving {
		p.returned, p.back = now, true
	}
	if s == Paused {
		p.pauses = append(p.recentPauses(now), now)
	}
	if p.watched() && s == Faulty {
		if p.back && now-p.returned < ais.Instant(fallsSpan) {
			p.wait = min(2*p.wait, waitMost)
		} else {
			p.wait = waitLeast
		}
	}
	p.state, p.ruled, p.broken, p.earlier = s, false, nil, p.probing
	p.failures, p.reason, p.good, p.told = 0, nil, 0, false
	p.speed = speed{slow: p.speed.slow, slowAt: now}
	p.oldestSince = now
	p.rest = rest{used: now}
	p.work.forgive()
}

// watched reports whether a fault would be news.
func (p *patient) watched() bool { return p.state == Serving || p.state == Paused }

// Step gives the verdicts that are due. It is to be called at least once a second.
func (j *Judge) Step(now ais.Instant) (verdicts []Verdict) {
	if gap := now - j.stepped; j.stepped != 0 && gap > ais.Instant(standMost) {
		j.stoodStill(gap)
	}
	j.stepped = now
	j.followRest(now)
	j.index.step(now)
	give := func(p *patient, a Action, reason error) {
		p.ruled, p.ruledAt = true, now
		verdicts = append(verdicts, Verdict{p.id, a, reason})
	}
	for _, p := range j.patients {
		if p.ruled && now-p.ruledAt >= ais.Instant(verdictLife) {
			p.ruled = false
		}
		if p.silence(now) >= stoppedAfter {
			p.resumes = now + ais.Instant(resumedAfter)
		}
		if reason := j.fault(p); reason != nil {
			give(p, Disable, reason)
		}
	}
	// By comparison, one after another: whoever is ruled out is no peer of the next.
	for _, p := range j.patients {
		switch {
		case p.ruled:
		case p.state == Paused:
			if action, reason := j.ruleOnPause(now, p); action != 0 {
				give(p, action, reason)
			}
		case p.state == Serving:
			if action, reason := j.ruleOnSpeed(now, p); action != 0 {
				verdicts = append(verdicts, Verdict{p.id, action, reason})
			}
			if action, reason := j.ruleOnHang(now, p); action != 0 {
				give(p, action, reason)
			}
		}
	}
	for _, p := range j.patients {
		if p.state != Faulty || p.good < goodProbes || p.ruled {
			continue
		}
		reason := fmt.Errorf("%d probes in a row succeeded", p.good)
		p.good = 0
		if j.cfg.AutoEnable || p.expected {
			give(p, Enable, reason)
		} else if !p.told {
			p.told = true
			verdicts = append(verdicts, Verdict{p.id, Recovered, reason})
		}
	}
	return verdicts
}

// stoodStill takes a time in which this process did not run out of every span that is measured: what did not end
// in it may have ended all the same.
func (j *Judge) stoodStill(gap ais.Instant) {
	j.index.oldestSince += gap
	for _, p := range j.patients {
		p.began += gap
		p.advanced += gap
		p.progressed += gap
		p.oldestSince += gap
		p.work.moved += gap
		p.rest.spunUp += gap
	}
}

// fault says what is wrong with a disk for itself alone; nil: nothing.
func (j *Judge) fault(p *patient) error {
	switch {
	case !p.watched() || p.ruled:
		return nil
	case p.broken != nil:
		return p.broken
	case p.failures > 0 && p.work.minor > int64(j.cfg.ErrorLimit):
		return fmt.Errorf("%d errors within a minute, and a probe failed: %w", p.work.minor, p.reason)
	case p.failures >= failuresMax:
		return fmt.Errorf("%d probes in a row failed: %w", p.failures, p.reason)
	}
	return nil
}
