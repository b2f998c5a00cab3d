package health

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais"
)

const (
	// hungAfter is how long a disk may complete nothing while a probe waits for it.
	hungAfter = 10 * time.Second
	// stuckAfter is how long one operation may take while others complete. No queue is that long, but a frozen filesystem
	// goes on reading, and a request can get lost.
	stuckAfter = 2 * time.Minute
	// A disk counts as stopped from a silence of stoppedAfter until resumedAfter later. Disks that stop together resume
	// within that time.
	stoppedAfter = 3 * time.Second
	resumedAfter = 5 * time.Second

	// returnMax is how long a disk may need to return once its store has opened, however short Config.OutAfter is.
	returnMax = time.Minute

	// A disk that pauses more than pausesMax times within pausesSpan has failed.
	pausesMax  = 5
	pausesSpan = 24 * time.Hour
)

// Advanced notes that the probe of a disk has completed one of its operations.
func (j *Judge) Advanced(now ais.Instant, id ais.MountpathID) {
	if p := j.find(id); p != nil {
		p.advanced = now
	}
}

// Pending notes Disk.OldestCall. It is to be called before each Step.
func (j *Judge) Pending(now ais.Instant, id ais.MountpathID, oldestCall int64) {
	if p := j.find(id); p != nil && p.oldestCall != oldestCall {
		p.oldestCall = oldestCall
		p.oldestSince = now
	}
}

// Opens notes Disk.Opening and Disk.Advancing. It is to be called before each Step.
func (j *Judge) Opens(now ais.Instant, id ais.MountpathID, opening, advancing bool) {
	p := j.find(id)
	if p == nil {
		return
	}
	p.opening = opening
	if advancing {
		p.excused = now
	}
}

// Stopped reports whether the index device or all disks in service have stopped, or have only just resumed. That precedes
// Frozen.
func (j *Judge) Stopped(now ais.Instant) bool {
	return j.index.stopped(now) || j.allServing(func(p *patient) bool { return p.stopped(now) })
}

// Frozen reports whether the index device or all disks in service hang. The disks stay in service, so the node itself must give way.
func (j *Judge) Frozen(now ais.Instant) bool {
	return j.index.hangs(now) || j.allServing(func(p *patient) bool { return p.hang(now) > 0 })
}

// allServing reports whether there are disks in service, and something holds for all of them.
func (j *Judge) allServing(holds func(*patient) bool) bool {
	serves := func(p *patient) bool { return p.state == Serving }
	differs := func(p *patient) bool { return serves(p) && !holds(p) }
	return slices.ContainsFunc(j.patients, serves) && !slices.ContainsFunc(j.patients, differs)
}

func (p *patient) stopped(now ais.Instant) bool { return now < p.resumes }

// silence returns for how long a probe has waited while the disk has completed nothing, apart from its time to spin up.
func (p *patient) silence(now ais.Instant) time.Duration {
	if !p.probing {
		return 0
	}
	since := max(p.advanced, p.progressed)
	if p.rest.phase == waking {
		since = max(since, p.rest.spunUp)
	}
	return max(0, time.Duration(now-since))
}

// hang returns for how long a disk has hung, or 0 if it does not.
func (p *patient) hang(now ais.Instant) time.Duration {
	if silence := p.silence(now); silence >= hungAfter {
		return silence
	}
	if stuck := time.Duration(now - p.advanced); p.probing && stuck >= stuckAfter {
		return stuck
	}
	if stuck := time.Duration(now - p.oldestSince); p.oldestCall != 0 && stuck >= stuckAfter {
		return stuck
	}
	return 0
}

// ruleOnHang takes a disk out of service that hangs while a peer shows that the machine works.
func (j *Judge) ruleOnHang(now ais.Instant, p *patient) (Action, error) {
	hang := p.hang(now)
	witness := func(q *patient) bool { return q.peerOf(p) && !q.stopped(now) && q.workedDuringHang(now, p) }
	if hang == 0 || !slices.ContainsFunc(j.patients, witness) {
		return 0, nil
	}
	reason := fmt.Errorf("the disk hangs: it has not responded for %v, while other disks do", hang.Round(time.Second))
	switch {
	case j.cfg.OutAfter == 0:
		return Disable, reason
	case len(p.recentPauses(now)) >= pausesMax:
		return Disable, fmt.Errorf("%w; it has paused %d times within a day", reason, pausesMax)
	}
	return Pause, reason
}

// workedDuringHang reports whether a disk has done what a hung one has not. A probe of a busy disk can take a minute, so any
// progress counts against a silent disk. It does not against a stuck operation: both filesystems may be frozen.
func (p *patient) workedDuringHang(now ais.Instant, hung *patient) bool {
	began := now - ais.Instant(hung.hang(now))
	silent := hung.silence(now) >= hungAfter
	return p.answered > began || silent && p.progressed > began
}

// ruleOnPause ends the pause of a disk that responds again, or has taken too long.
func (j *Judge) ruleOnPause(now ais.Instant, p *patient) (Action, error) {
	began := p.pauses[len(p.pauses)-1]
	overdue := now-began >= ais.Instant(j.cfg.OutAfter)
	if p.excused >= began && p.excused != 0 {
		overdue = now-p.excused >= ais.Instant(max(j.cfg.OutAfter, returnMax))
	}
	switch {
	case overdue && p.opening:
		return Disable, errors.New("its store has stopped making progress in opening")
	case overdue:
		return Disable, fmt.Errorf("the disk has not returned within %v", j.cfg.OutAfter)
	case p.good >= goodProbes && p.oldestCall == 0 && !p.opening:
		return Enable, fmt.Errorf("it responds again after %v", time.Duration(now-began).Round(time.Second))
	}
	return 0, nil
}

func (p *patient) recentPauses(now ais.Instant) []ais.Instant {
	recent := p.pauses
	for len(recent) > 0 && now-recent[0] >= ais.Instant(pausesSpan) {
		recent = recent[1:]
	}
	return recent
}

func (p *patient) peerOf(q *patient) bool { return p != q && p.state == Serving && !p.ruled }
