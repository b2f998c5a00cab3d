package health

import (
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// Result is how a probe ended.
type Result struct {
	Took  time.Duration
	Fault disk.Fault
	// Err is why it did not do all that it was to do. Without a Fault it says nothing of the disk, which may be full.
	Err error
}

// Probes are the disks that are to be probed now, by id. The end of each is to be told by Probed; until then
// there is no other of that disk, however long it takes.
func (j *Judge) Probes(now ais.Instant) (ids []ais.MountpathID) {
	doubt := j.doubt(now)
	for _, p := range j.patients {
		if p.probing || p.state == Off || p.rest.phase == asleep || p.probed && now-p.ended < ais.Instant(j.pace(now, p, doubt)) {
			continue
		}
		p.probing, p.earlier, p.began = true, false, now
		p.advanced = now
		p.work.atProbe = p.work.now
		ids = append(ids, p.id)
	}
	return ids
}

// doubt reports whether a disk that serves seems slow or hung: then all are probed often, to compare them under the
// same conditions.
func (j *Judge) doubt(now ais.Instant) bool {
	for _, p := range j.patients {
		if p.state == Serving && (p.speed.suspect() || p.silence(now) >= stalledAfter || p.hang(now) > 0) {
			return true
		}
	}
	return false
}

// pace is the time between two probes of a disk.
func (j *Judge) pace(now ais.Instant, p *patient, doubt bool) time.Duration {
	switch {
	case p.state == Faulty:
		return min(p.wait<<p.good, waitMost)
	case j.owesProbe(p) && p.rest.phase == awake && p.failures == 0 && p.broken == nil: // a caller waits
		return 0
	case p.work.readFailed(), p.rest.phase == waking && p.failures == 0: // a bad sector or a dead disk, or no news for long
		return min(stepEvery, j.cfg.Probe)
	case doubt, p.state == Paused && !p.opening, p.failures > 0, p.work.minor > int64(j.cfg.ErrorLimit), p.work.stalled(now), p.device.stalled():
		return min(quickPace, j.cfg.Probe)
	}
	return j.cfg.Probe
}

// Probed notes how the probe of a disk ended. It reports whether the disk serves.
func (j *Judge) Probed(now ais.Instant, id ais.MountpathID, r Result) bool {
	p := j.find(id)
	if p == nil || !p.probing {
		return false
	}
	p.probing, p.probed, p.ended = false, true, now
	if p.earlier {
		return false
	}
	if p.state == Faulty {
		if r.Err == nil {
			p.good++
		} else {
			p.good, p.told = 0, false
		}
		return false
	}
	if p.state == Paused && r.Fault == disk.NoFault {
		p.good++
	} else {
		p.good = 0
	}
	if r.Fault == disk.NoFault {
		p.rest.phase = awake
	}
	switch {
	case r.Fault == disk.MajorFault:
		p.broken = r.Err
	case r.Fault == disk.MinorFault:
		p.failures, p.reason = p.failures+1, r.Err
	case r.Err != nil:
		p.answered = p.began // it is full, perhaps: that has no speed
	default:
		p.failures, p.answered = 0, p.began
		if p.work.minor > int64(j.cfg.ErrorLimit) {
			p.work.forgive()
		}
		j.sampleProbe(now, p, r.Took)
	}
	return p.state == Serving
}
