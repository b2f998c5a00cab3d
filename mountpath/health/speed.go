package health

import (
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

const (
	// hardDisk is the service time of a healthy hard disk. A disk without peers is compared with it.
	hardDisk = 10 * time.Millisecond
	// slowLeast is the service time below which no disk is slow, so that a hard disk among flash is not.
	slowLeast = 3 * hardDisk
	// requestBytes take a hard disk about as long as a seek, and count as one more request.
	requestBytes = 1 << 20
	// sampleRequests is the least that a sample covers. A probe counts as so many.
	sampleRequests = 8
	// samplesKept must all be slow, so that a short pause makes no disk slow.
	samplesKept = 3
	// normalAfter is how long a slow disk must have no slow sample.
	normalAfter = 30 * time.Second
)

// speed estimates the service time of a disk: the time for which it was busy, divided by the requests that it completed.
// Unlike the time that a request takes, that does not grow with the queue.
type speed struct {
	from    disk.Activity   // at the start of the open sample
	samples []time.Duration // the last samplesKept
	slowRun int             // slow samples in a row
	slowAt  ais.Instant     // of the last one
	slow    bool            // by the last verdict, also after an absence
}

// suspect reports whether further samples may make the disk slow.
func (s *speed) suspect() bool { return s.slowRun > 0 && !s.slow }

// mean needs at least one sample.
func (s *speed) mean() time.Duration {
	var sum time.Duration
	for _, sample := range s.samples {
		sum += sample
	}
	return sum / time.Duration(len(s.samples))
}

// sampleDevice takes a sample from the kernel's counters, once they cover enough requests.
func (j *Judge) sampleDevice(now ais.Instant, p *patient) {
	from := p.speed.from
	to := p.device.now
	if from.Requests == 0 || to.Requests < from.Requests || to.Busy < from.Busy {
		p.speed.from = to
		return
	}
	requests := to.Requests - from.Requests + (to.Bytes-from.Bytes)/requestBytes
	if requests < sampleRequests {
		return
	}
	p.speed.from = to
	busy := to.Busy - from.Busy
	discarding := max(0, to.Discarding-from.Discarding)
	if 2*discarding > busy { // as under fstrim; the rest says little
		p.speed.slowRun = 0
		return
	}
	j.addSample(now, p, (busy-discarding)/time.Duration(requests))
}

// sampleProbe takes a sample from a probe, for a disk without the kernel's counters. The disk was busy for all of that
// time, with the probe and with the traffic that ended meanwhile.
func (j *Judge) sampleProbe(now ais.Instant, p *patient, took time.Duration) {
	if p.device.counted() {
		return
	}
	from := p.work.atProbe
	to := p.work.now
	bytes := to.Read - from.Read + to.Written - from.Written
	requests := sampleRequests + max(0, to.Ended-from.Ended+bytes/requestBytes)
	j.addSample(now, p, took/time.Duration(requests))
}

func (j *Judge) addSample(now ais.Instant, p *patient, sample time.Duration) {
	s := &p.speed
	s.samples = append(s.samples, sample)
	s.samples = s.samples[max(0, len(s.samples)-samplesKept):]
	usual, known := j.usual(p)
	if j.cfg.Slow == 0 || !known || sample < max(slowLeast, time.Duration(j.cfg.Slow)*usual) {
		s.slowRun = 0
		return
	}
	s.slowRun++
	s.slowAt = now
}

// usual returns the upper median of the service times of a disk's peers: if two of three disks are slow, neither is.
// A probe also measures the load on the processors, so it can only be compared with other probes.
func (j *Judge) usual(p *patient) (_ time.Duration, known bool) {
	var peers []time.Duration
	for _, q := range j.patients {
		if q.peerOf(p) && len(q.speed.samples) > 0 && q.device.counted() == p.device.counted() {
			peers = append(peers, q.speed.mean())
		}
	}
	if len(peers) == 0 {
		return hardDisk, p.device.counted()
	}
	slices.Sort(peers)
	return peers[len(peers)/2], true
}

// ruleOnSpeed reports each change of speed.slow once.
func (j *Judge) ruleOnSpeed(now ais.Instant, p *patient) (Action, error) {
	s := &p.speed
	switch {
	case !s.slow && s.slowRun >= samplesKept:
		s.slow = true
		usual, _ := j.usual(p)
		return Slow, fmt.Errorf("the disk needs %v for a request, where %v is usual", s.mean().Round(time.Millisecond), usual.Round(10*time.Microsecond))
	case s.slow && len(s.samples) > 0 && s.slowRun == 0 && now-s.slowAt >= ais.Instant(normalAfter):
		s.slow = false
		return Normal, fmt.Errorf("the disk needs %v for a request", s.mean().Round(10*time.Microsecond))
	}
	return 0, nil
}
