package health

import (
	"time"

	"github.com/ais/ais"
)

// phase says whether a disk in service is left alone.
type phase uint8

const (
	awake  phase = iota
	asleep       // it gets no probes, so it may have died unnoticed
	waking       // it is needed again, and has not passed a probe since
)

// rest is what a judge knows of a disk's sleep.
type rest struct {
	phase  phase
	used   ais.Instant // when it was last needed
	spunUp ais.Instant // while it is waking: from when its silence counts
}

// Wakefulness says whether the state of the disks in service can be relied on.
type Wakefulness uint8

const (
	Awake  Wakefulness = iota // each has passed a probe since the question
	Waking                    // such a probe is yet to end
	Hung                      // it is overdue, and the disk could not be paused
)

// questionLife is how long a caller of Wake may take to repeat it. A later call asks a new question.
const questionLife = 3 * time.Second

// Wake has all disks in service probed, also the sleeping ones. It is to be repeated while it returns Waking.
func (j *Judge) Wake(now ais.Instant) (all Wakefulness) {
	if now >= j.questionEnds {
		j.asked = now
	}
	for _, p := range j.patients {
		j.use(now, p)
		switch {
		case p.state != Serving || p.rest.phase == awake && !j.owesProbe(p):
		case p.hang(now) > 0 && !p.ruled:
			all = Hung
		default:
			all = max(all, Waking)
		}
	}
	j.questionEnds = now
	if all == Waking {
		j.questionEnds += ais.Instant(questionLife)
	}
	return all
}

// owesProbe reports whether a disk in service has answered no probe since the last question of Wake.
func (j *Judge) owesProbe(p *patient) bool { return p.state == Serving && p.answered < j.asked }

// use notes that a disk is needed.
func (j *Judge) use(now ais.Instant, p *patient) {
	p.rest.used = now
	if p.rest.phase == asleep {
		p.rest.phase = waking
		p.rest.spunUp = now + ais.Instant(j.cfg.SpinUp)
	}
}

// followRest lets idle disks fall asleep. It wakes all once one has stopped, because only a peer's answer can get that paused.
func (j *Judge) followRest(now ais.Instant) {
	needsWitness := false
	for _, p := range j.patients {
		needsWitness = needsWitness || p.state == Serving && p.silence(now) >= stoppedAfter
	}
	for _, p := range j.patients {
		if j.cfg.Sleep == 0 || needsWitness || p.waitedFor(now) {
			j.use(now, p)
			continue
		}
		sound := p.state == Serving && p.rest.phase == awake && p.probed && !p.probing && p.failures == 0 && !p.work.readFailed()
		if sound && time.Duration(now-p.rest.used) >= j.cfg.Sleep {
			p.rest.phase = asleep
			j.naps++
		}
	}
}

// waitedFor reports whether an operation waits for the disk. It shows in the traffic only once it has ended, if at all.
func (p *patient) waitedFor(now ais.Instant) bool {
	slowCall := p.oldestCall != 0 && time.Duration(now-p.oldestSince) >= stalledAfter
	return slowCall || p.device.stalled()
}
