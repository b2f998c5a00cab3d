package node

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/x509"
	"errors"
	"path/filepath"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/observe"
	"github.com/ais/ais/ais/observe/top"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/transport/clusterca"
)

// auditLogBase is the default directory of the audit log, in the node's own directory.
const auditLogBase = "audit-log"

// openObserver starts the audit logs, and makes them and the node's counters readable by other nodes.
func (n *node) openObserver(g *group) error {
	if err := checkWritable(n.machine.FS, n.cfg.AuditLogDir); err != nil {
		return ais.Errorf(ais.Invalid, "audit-log-dir: %w", err)
	}
	open := func(name string) *auditlog.Log {
		log := auditlog.New(auditlog.Config{FS: n.machine.FS, Dir: cmp.Or(n.cfg.AuditLogDir, filepath.Join(n.cfg.Dir, auditLogBase)), Name: name, Log: n.log,
			Size: func() int64 { return n.configured().Get(control.AuditLogSize).Size() }})
		g.start(name+" log", lastPhase, log.Run)
		return log
	}
	n.observer.Self, n.observer.Network = n.dir.Record.Node, n.network.ByID()
	n.observer.Audit, n.observer.Requests = open(api.LogAudit), open(api.LogRequests)
	g.start("request history", lastPhase, n.observer.Record)
	n.metrics.MustRegister(n.observer.Metrics())
	n.diagnostics = observe.Diagnostics{Self: n.observer.Self, Network: n.observer.Network, Metrics: n.metrics,
		Requests: top.NewTally(n.observer.Self, time.Now()), Disks: &observe.DiskHistory{Read: n.diskWork}}
	g.start("disk history", lastPhase, n.diagnostics.Disks.Run)
	return nil
}

// rehearseScrapes reads what the metrics need of the indexes whenever a disk falls asleep. Later scrapes then find it in
// memory, and do not wake the disk.
func (n *node) rehearseScrapes(g *group) {
	asleep := make(chan struct{}, 1)
	n.disks.Asleep = func() { flow.Wake(asleep) }
	g.start("metrics of sleeping disks", leavePhase, func(ctx context.Context) error {
		for flow.Wait(ctx, asleep) {
			_, _ = n.meter.Usage(ctx, n.state.Buckets()) // another node may export it
			n.redundancy.Tolerances(ctx, 0)
		}
		return nil
	})
}

// diskWork returns the counters of each disk by its path.
func (n *node) diskWork() map[string]disk.Work {
	if n.dir.Disks == nil {
		return nil
	}
	work := map[string]disk.Work{}
	for _, p := range n.dir.Disks.Paths() {
		work[p.Dir] = p.Traffic.Work()
	}
	return work
}

// checkWritable finds a mistake in a configured directory at the start, and not when the first line is lost.
func checkWritable(fsys disk.FS, dir string) error {
	if dir == "" {
		return nil
	}
	probe := filepath.Join(dir, ".probe"+rand.Text())
	f, err := disk.OpenLog(fsys, probe)
	if err != nil {
		return err
	}
	return errors.Join(f.Close(), fsys.Remove(probe))
}

// showIdentity exports when the certificates of the cluster port expire.
func (n *node) showIdentity(id *clusterca.Identity) error {
	for name, der := range map[string][]byte{"node": id.Certificate, "ca": id.CA} {
		c, err := x509.ParseCertificate(der)
		if err != nil {
			return ais.Errorf(ais.Invalid, "%s certificate: %w", name, err)
		}
		n.metrics.MustRegister(observe.Certificate(name, func() time.Time { return c.NotAfter }))
	}
	return nil
}
