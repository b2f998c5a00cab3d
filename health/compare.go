package health

import (
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais"
)

// tooSlow says why a disk is too slow to serve, or hangs; nil: it does not. That takes a peer that shows at the same
// time that the machine is well: so neither are all of them disabled for it, nor the last that serves.
func (j *Judge) tooSlow(now ais.Instant, p *patient) error {
	if p.state != Serving || p.ruled {
		return nil
	}
	running := time.Duration(0)
	if p.probing {
		running = time.Duration(now - p.began)
	}
	if running >= hungAfter && j.witnessed(p) {
		return fmt.Errorf("the disk hangs: a probe has not finished for %v, while other disks respond", running.Round(time.Second))
	}
	slow := p.slow
	if slow > 0 && j.slowFor(p, running) {
		slow++
	}
	if slow < slowProbes || now-p.slowFrom < ais.Instant(slowSpan) {
		return nil
	}
	usual, _ := j.usual(p)
	return fmt.Errorf("the disk is too slow: for %v no probe took less than %v, while probes of other disks take %v",
		time.Duration(now-p.slowFrom).Round(time.Second), p.slowBest.Round(time.Millisecond), usual.Round(time.Millisecond))
}

// witnessed reports whether another disk has answered to a probe that began after the one of p.
func (j *Judge) witnessed(p *patient) bool {
	return slices.ContainsFunc(j.patients, func(q *patient) bool { return q.peerOf(p) && q.answered > p.began })
}

func (p *patient) peerOf(q *patient) bool { return p != q && p.state == Serving && !p.ruled }

// slowFor reports whether a probe of p that takes so long is slow beside those of its peers. One that moves
// much more than they do is busy, not slow: a resilver fills it, say.
func (j *Judge) slowFor(p *patient, took time.Duration) bool {
	if j.cfg.Slow == 0 || took < slowLeast {
		return false
	}
	usual, known := j.usual(p)
	return known && took >= time.Duration(j.cfg.Slow)*usual && !j.busy(p)
}

// usual is what a probe takes on the peers of p: the median of the slowest of the last ones of each, so that
// single quick answers on a machine under load make nobody slow.
func (j *Judge) usual(p *patient) (time.Duration, bool) {
	return median(j, p, func(q *patient) (time.Duration, bool) {
		slowest := slices.Max(q.took[:])
		if q.probing && slowest > 0 {
			slowest = max(slowest, time.Duration(j.stepped-q.began))
		}
		return slowest, slowest > 0
	})
}

// median is the upper median of a figure of the peers of p; false if none has it. With two peers it is the higher
// one: where two of three are slow, neither is.
func median[T ~int64](j *Judge, p *patient, figure func(*patient) (T, bool)) (T, bool) {
	var all []T
	for _, q := range j.patients {
		if !q.peerOf(p) {
			continue
		}
		if v, ok := figure(q); ok {
			all = append(all, v)
		}
	}
	if len(all) == 0 {
		return 0, false
	}
	slices.Sort(all)
	return all[len(all)/2], true
}
