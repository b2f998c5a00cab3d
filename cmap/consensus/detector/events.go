package detector

import (
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/links"
)

// Events of nodes that the newest map does not have change nothing: so what a judge keeps is bounded by
// the map.

// Renewed notes that a process asked for its lease, whether it gets it or not. Renewals of a process that
// is over, or has given its lease back, must not count: see lease.Action.ShowsLife.
func (j *Judge) Renewed(now ais.Instant, id ais.NodeID, epoch ais.Epoch) {
	n := j.nodes[id]
	if n == nil || epoch < n.epoch || n.gaveBack && epoch <= n.gaveEpoch {
		return
	}
	n.renewed, n.renewedEpoch, n.inTerm, n.gaveBack = now, epoch, true, false
	n.absent = false
}

// Absent notes a sign that a node's process has ended: its port takes no connection, or its next process is starting.
// That proves nothing, since a firewall looks the same. The node loses only its grace period, until it renews.
func (j *Judge) Absent(id ais.NodeID) {
	if n := j.nodes[id]; n != nil {
		n.absent = true
	}
}

// excuseMin is the shortest time for which a call of Rebuilds counts. It covers the rest of a start.
const excuseMin = time.Minute

// Rebuilds notes that a node is down for an index rebuild that makes progress. It is to be repeated while that lasts.
func (j *Judge) Rebuilds(now ais.Instant, id ais.NodeID) {
	if n := j.nodes[id]; n != nil {
		n.excusedUntil = now + ais.Instant(max(j.cfg.OutAfter, excuseMin))
	}
}

// GaveBack notes that a process gives its lease back, because it is about to end.
func (j *Judge) GaveBack(_ ais.Instant, id ais.NodeID, epoch ais.Epoch) {
	n := j.nodes[id]
	if n == nil || epoch < n.epoch || n.inTerm && epoch < n.renewedEpoch {
		return
	}
	n.gaveBack, n.gaveEpoch = true, epoch
}

// Accused notes that by, the home of a write, does not get its answer from whom, a replica. It is to be
// repeated, once a second say, while that lasts.
func (j *Judge) Accused(now ais.Instant, by, whom ais.NodeID) {
	n := j.nodes[whom]
	if n == nil || by == whom || j.nodes[by] == nil {
		return
	}
	n.probe.reportedUntil = now + ais.Instant(reportLife)
	j.table.Waiting(now, by, whom, n.epoch)
}

// Suspected notes gossip's suspicion: the node is probed at once. Nothing else comes of it.
func (j *Judge) Suspected(_ ais.Instant, id ais.NodeID) {
	if n := j.nodes[id]; n != nil {
		n.probe.wanted = true
	}
}

// Probed notes how the primary's own probe of a node ended.
func (j *Judge) Probed(now ais.Instant, id ais.NodeID, ok bool) {
	n := j.nodes[id]
	if n == nil {
		return
	}
	p := &n.probe
	switch {
	case ok:
		p.failing, p.answered, p.okAt = false, true, now
	case p.failing && now-p.failed < ais.Instant(reportLife):
		p.failed = now
	default:
		p.failing, p.failed, p.since = true, now, now
		if p.asked {
			p.since = p.askedAt
		}
	}
	confirmed := p.silent() && now < p.reportedUntil
	awaited := p.mute && n.state != cmap.Alive // no request tests a node that is down
	p.mute = !ok && (confirmed || awaited)
}

// Probes are the nodes that the primary should write to now, as a probe: those that are accused,
// suspected or silent, or that renew although mute. By id; each twice a second at most.
func (j *Judge) Probes(now ais.Instant) (ids []ais.NodeID) {
	for _, n := range j.ordered {
		p := &n.probe
		if n.planned() || p.asked && now-p.askedAt < ais.Instant(probeEvery) {
			continue
		}
		late := n.state == cmap.Alive && n.inTerm && now-n.renewed >= ais.Instant(j.cfg.Lease)
		if p.wanted || late || now < p.reportedUntil || p.mute && n.heard(now) {
			p.wanted, p.asked, p.askedAt = false, true, now
			ids = append(ids, n.id)
		}
	}
	return ids
}

// PrimaryStopped says that the primary stood still for gap, until now: its own silence looks like that
// of all others. For one lease nobody is judged by silence.
func (j *Judge) PrimaryStopped(now ais.Instant, gap time.Duration) {
	if gap <= 0 {
		return
	}
	j.stopped = now + ais.Instant(j.cfg.Lease)
	if gap >= links.Period {
		j.chooseAt = now + rowsArrive // the table has expired meanwhile
	}
	for _, n := range j.nodes {
		n.probe, n.absent = probe{}, false
	}
}
