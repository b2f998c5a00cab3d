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
	Slow       int           // a disk so many times slower than its peers is disabled; 0: none is for that
	AutoEnable bool          // a disk that does well again comes back by itself
}

// State is how a disk stands.
type State uint8

const (
	Serving State = iota // it is in use
	Faulty               // out of service for a fault, whoever found it
	Off                  // out of service by the operator's word, or on its way in or out: not judged
)

// Action is what is to be done with a disk.
type Action uint8

const (
	Disable   Action = iota + 1
	Enable           // it does well again, and the operator allows it
	Recovered        // it does well again: the operator should know
)

func (a Action) String() string {
	switch a {
	case Disable:
		return "disabled"
	case Enable:
		return "enabled"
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

	// A probe that has not ended after so long hangs. The slowest syncs of healthy disks under load take a
	// few seconds.
	hungAfter = 10 * time.Second

	// A disk is slow if slowProbes in a row were, over slowSpan. No probe under slowLeast is slow, whatever the
	// peers do: it is some six operations, and a hard disk among flash takes up to 100 ms for each when it is busy.
	slowSpan   = 12 * time.Second
	slowProbes = 3
	slowLeast  = 500 * time.Millisecond

	failuresMax  = 3 // failed probes in a row, without another sign
	minorSpan    = time.Minute
	stalledAfter = 2 * time.Second // in which no operation ends though some are under way

	goodProbes = 3 // in a row, each twice as long after the one before: the disk does well again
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
	answered ais.Instant      // when the last probe began to which the disk gave an answer
	failures int              // probes that failed in a row
	reason   error            // of the last
	took     [3]time.Duration // by the last good probes; 0: there were not so many

	slow     int           // slow probes in a row
	slowFrom ais.Instant   // when the first of them began
	slowBest time.Duration // what the quickest of them took

	work traffic

	good     int           // good probes in a row while it is out of service
	wait     time.Duration // before the first of them
	returned ais.Instant   // when it last came back, if it did
	back     bool
	told     bool // that it does well again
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
			p = &patient{id: id, state: state, wait: waitLeast}
			j.patients = append(j.patients, p)
		}
		if p.state != state {
			p.enter(now, state)
		}
	}
	slices.SortFunc(j.patients, func(a, b *patient) int { return cmp.Compare(a.id, b.id) })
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
	if p.state == Serving && s == Faulty {
		if p.back && now-p.returned < ais.Instant(fallsSpan) {
			p.wait = min(2*p.wait, waitMost)
		} else {
			p.wait = waitLeast
		}
	}
	p.state, p.ruled, p.broken, p.earlier = s, false, nil, p.probing
	p.failures, p.reason, p.took, p.slow, p.good, p.told = 0, nil, [3]time.Duration{}, 0, 0, false
	p.work.forgive()
}

// Step gives the verdicts that are due. It is to be called at least once a second.
func (j *Judge) Step(now ais.Instant) (verdicts []Verdict) {
	if gap := now - j.stepped; j.stepped != 0 && gap > ais.Instant(standMost) {
		j.stoodStill(gap)
	}
	j.stepped = now
	give := func(p *patient, a Action, reason error) {
		p.ruled, p.ruledAt = true, now
		verdicts = append(verdicts, Verdict{p.id, a, reason})
	}
	for _, p := range j.patients {
		if p.ruled && now-p.ruledAt >= ais.Instant(verdictLife) {
			p.ruled = false
		}
		if reason := j.fault(p); reason != nil {
			give(p, Disable, reason)
		}
	}
	// By comparison, one after another: whoever is ruled out is no peer of the next.
	for _, p := range j.patients {
		if reason := j.tooSlow(now, p); reason != nil {
			give(p, Disable, reason)
		}
	}
	for _, p := range j.patients {
		if p.state != Faulty || p.good < goodProbes || p.ruled {
			continue
		}
		reason := fmt.Errorf("%d probes in a row succeeded", p.good)
		p.good = 0
		if j.cfg.AutoEnable {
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
	for _, p := range j.patients {
		p.began += gap
		p.slowFrom += gap
		p.work.moved += gap
	}
}

// fault says what is wrong with a disk for itself alone; nil: nothing.
func (j *Judge) fault(p *patient) error {
	switch {
	case p.state != Serving || p.ruled:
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
