package harddisk

import (
	"fmt"
	"testing"
	"time"

	"github.com/ais/ais/test/hdd"
)

func benchmarkRepair(b *testing.B) {
	for _, c := range []struct {
		name, policy string
		objectBytes  int64
		overhead     float64
	}{
		{"copies-100KiB", twoCopies, 100 * kib, 2},
		{"copies-4MiB", twoCopies, 4 * mib, 2},
		{"ec-100KiB", coded, 100 * kib, 1.5},
		{"ec-4MiB", coded, 4 * mib, 1.5},
	} {
		b.Run(c.name, func(b *testing.B) {
			r := &repairs{cluster: startCluster(b, 3, 2, c.policy), name: c.name}
			totalBytes := int64(float64(len(r.disks())**diskMiB*mib) / c.overhead)
			r.stored = objects{bucket, "stored", int(totalBytes / c.objectBytes), c.objectBytes}
			r.hot = objects{bucket, "hot", 30, kib}
			r.fill(b, r.stored)
			if c.policy == coded {
				r.ais(b, "start", "ec", bucket, "--progress")
			}
			r.fill(b, r.hot)
			r.measureAll(b)
		})
	}
}

// repairs is a cluster that loses, replaces and gains disks again and again.
type repairs struct {
	*cluster
	name        string
	stored, hot objects
	failures    int // so far
	pooled      bool
}

// demand is what clients ask of the cluster during a repair.
type demand string

const (
	light      demand = "light"
	saturating demand = "saturating"
)

func (r *repairs) measureAll(b *testing.B) {
	intact := b.Run("disk-light", func(b *testing.B) { r.replaceDisks(b, light) }) &&
		b.Run("disk-saturating", func(b *testing.B) { r.replaceDisks(b, saturating) }) &&
		b.Run("join-light", func(b *testing.B) { r.joinNodes(b, light) }) &&
		b.Run("join-saturating", func(b *testing.B) { r.joinNodes(b, saturating) })
	if intact {
		r.verify(b, r.stored)
		r.audit(b)
	}
}

// audit waits until the replicas are identical, and only where they belong.
func (r *repairs) audit(b *testing.B) {
	var err error
	defer func() { must(b, err) }()
	await(b, "a clean audit", func() bool {
		_, err = r.run(b.Context(), "audit")
		return err == nil
	})
}

func (r *repairs) row(repair string, d demand) *row {
	return &row{name: fmt.Sprintf("%s, %s, %s", repair, r.name, d), unit: "MiB"}
}

// replaceDisks measures the rebuild of a failed disk on the other disk of its node, and the resilver onto a new one.
func (r *repairs) replaceDisks(b *testing.B, d demand) {
	rebuild := r.row("rebuild", d)
	resilver := r.row("resilver", d)
	for range *rounds {
		n := r.nodes[r.failures%len(r.nodes)]
		failed := n.disks[r.failures%2]
		other := n.disks[1-r.failures%2]
		r.failures++
		r.vacuum(b)
		r.measureRepair(b, rebuild, d, []*hdd.Disk{other}, func() { r.fail(b, n, failed) })
		erase(b, failed)
		r.measureRepair(b, resilver, d, []*hdd.Disk{failed}, func() {
			r.replace(b, n, failed)
		})
	}
}

func (r *repairs) replace(b *testing.B, n *node, d *hdd.Disk) {
	if r.pooled { // a capacity disk has no slots to wait for, so the node has already taken it off its list
		r.ais(b, "storage", "mountpath", "attach", nodeID(b, n), mountpath(d), "--pool", "capacity")
		return
	}
	r.ais(b, "storage", "mountpath", "replace", nodeID(b, n), mountpath(d))
}

// joinNodes measures the join of a fourth node, which leaves again before the next round.
func (r *repairs) joinNodes(b *testing.B, d demand) {
	join := r.row("join", d)
	for range *rounds {
		if len(r.nodes) > 3 {
			r.remove(b, r.nodes[3])
		}
		r.vacuum(b)
		n := r.addNode(b, 2)
		r.measureRepair(b, join, d, n.disks, func() { r.join(b, n) })
	}
}

// vacuum removes the garbage of earlier steps, which would otherwise be removed during the next measurement.
func (r *repairs) vacuum(b *testing.B) { r.ais(b, "start", "vacuum", "--progress") }

// measureRepair adds a round to a row. After the time limit, the repair ends on instant disks without clients.
func (r *repairs) measureRepair(b *testing.B, to *row, d demand, receivers []*hdd.Disk, cause func()) {
	r.dropCaches(b)
	r.measureBesideClients(b, to, d, receivers, cause)
	must(b, r.settle(b.Context()))
}

func (r *repairs) measureBesideClients(b *testing.B, to *row, d demand, receivers []*hdd.Disk, cause func()) {
	var clients *load
	baseline := time.Second / 2
	if d == light {
		clients = r.startLightClients(b)
	} else {
		defer hdd.KeepCold(b, r.disks()...)()
		clients = r.startSaturatingClients(b)
		baseline = time.Second
	}
	defer clients.stop(b)
	defer r.setSlowness(b, hdd.Instant)
	clients.rampUp(b)
	alone := r.observe(b, clients, baseline)

	c := watcher{r.cluster, receivers, clients}.follow(b, cause)

	spent := cost{Counts: c.end.all.Since(c.start.all), elapsed: c.end.time.Sub(c.start.time), units: float64(c.restoredBytes) / mib}
	byteRateSustained, clientRate := c.sustained()
	to.add(b, spent, byteRate(mib)(spent),
		figure{"%.1f sustained", byteRateSustained / 1e6},
		figure{"first write after %.1f s", c.firstWrite.time.Sub(c.start.time).Seconds()},
		figure{"%.0f MiB", spent.units},
		figure{"clients keep %.0f %%", 100 * clientRate / alone.perSecond()},
		figure{"alone %.0f/s", alone.perSecond()},
		figure{"busy disks %.1f", alone.Head.Seconds() / alone.elapsed.Seconds()},
		figure{"503s %.0f", float64(c.end.refused - c.start.refused)},
		figure{"CPU %.0f %%", c.end.cpu.percentSince(c.firstWrite.cpu)})
}

// startLightClients makes the disks healthy, and sends 60 GETs a second that need no disk, and any -light-puts.
func (r *repairs) startLightClients(b *testing.B) *load {
	get := r.get(r.hot)
	startLoad(1, len(r.hosts)*r.hot.count, func(i int) error { return get(i / len(r.hosts)) }).wait(b) // through each node
	r.setSlowness(b, hdd.Healthy)
	get = shuffled(r.hot.count, get)
	put := shuffled(r.hot.count, r.put(objects{bucket, "written", r.hot.count, kib}))
	perSecond := 60 + *lightPuts
	return startLoad(3+*lightPuts, endless, paced(perSecond, func(i int) error {
		if (i**lightPuts)%perSecond < *lightPuts { // evenly spaced
			return put(i)
		}
		return get(i)
	}))
}

// startSaturatingClients makes the disks healthy, and keeps eight random reads waiting for each. They are short, so
// that the disks run out before the CPU does.
func (r *repairs) startSaturatingClients(b *testing.B) *load {
	const spacing = 128 * kib
	perObject := max(1, int(r.stored.size/spacing))
	read := func(i int) error {
		return r.getRange(r.stored.path(i/perObject), int64(i%perObject)*spacing, 4*kib)
	}
	r.setSlowness(b, hdd.Healthy)
	return startLoad(48, endless, shuffled(r.stored.count*perObject, read))
}
