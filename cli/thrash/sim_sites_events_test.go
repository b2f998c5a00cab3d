//go:build simulation

package thrash

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing/synctest"
	"time"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/test/simulated"
)

func (p *twoSites) perform(event string) {
	kind, name, _ := strings.Cut(event, "-")
	site := slices.Index(siteNames[:], name)
	map[string]func(){
		"write":    p.write,
		"keep":     func() { p.keep(name == "all") },
		"settle":   p.settle,
		"cut":      func() { p.setLink(simulated.Link{Cut: true}) },
		"heal":     p.heal,
		"failover": func() { p.active = 1 - p.active },
		"kill":     func() { oneOf(p.random, p.sites[site].servers...).kill() },
		"resync":   p.resync,
		"prune":    func() { p.pruneEarly(site) },
		"expire":   p.expire,
		"days":     p.passDays,
		"outage":   p.longOutage,
		"backup":   func() { p.takeBackup(site) },
		"restore":  func() { p.restore(site) },
		"rewind":   func() { p.rewind(site) },
		"rebuild":  func() { p.rebuild(site) },
	}[kind]()
}

func (p *twoSites) heal() {
	p.setLink(simulated.Link{})
	p.startAll()
}

// resync does not wait for its job, which may also be refused.
func (p *twoSites) resync() {
	at := oneOf(p.random, oneOf(p.random, p.groups...).senders()...)
	_, _ = p.sites[at.site].ask("POST /v1/xactions", fmt.Sprintf(`{"kind": "replicate", "bucket": %q, "parameters": {"resync": "true"}}`, at.bucket))
}

// pruneEarly prunes from a site without a look at the status. The job may be refused.
func (p *twoSites) pruneEarly(site int) {
	for _, g := range p.groups {
		_ = p.runJob(p.sites[site], fmt.Sprintf(`{"kind": "replicate", "bucket": %q, "parameters": {"prune": "true", "force": "true"}}`, g.places[site].bucket))
	}
}

// expire has both sites apply their rules at once. A job fails if it has to leave something to the next.
func (p *twoSites) expire() {
	for _, s := range p.sites {
		_, _ = s.ask("POST /v1/xactions", `{"kind": "expire"}`)
	}
	p.wait(3 * time.Second)
}

// passDays makes everything due that was written to expire. Running nodes would take too long for that.
func (p *twoSites) passDays() {
	p.startAll()
	p.wait(5 * time.Second) // each site notices what it has yet to send
	for _, s := range p.sites {
		s.cutPower()
	}
	must(flow.Sleep(p.ctx, 48*time.Hour))
	for _, g := range p.groups {
		for _, k := range g.keys {
			k.due = k.expires
		}
	}
	p.startAll()
}

// longOutage outlasts feed.retention, and the purge and the vacuum of the tombstones that nothing keeps.
func (p *twoSites) longOutage() {
	const scratch = 30
	p.startAll()
	p.setLink(simulated.Link{Cut: true})
	p.outages++
	for _, s := range p.sites {
		p.insist(s, "PATCH /v1/config", `{"feed.retention": "5s"}`)
		p.insist(s, "POST /v1/buckets", `{"name": "scratch"}`)
	}
	deleted := map[place]int{}
	for _, g := range p.groups {
		for _, key := range slices.Sorted(maps.Keys(g.keys)) {
			if strings.HasPrefix(key, oncePrefix) && p.remove(g, key) {
				deleted[p.writer(g)]++
			}
		}
	}
	for _, s := range p.sites {
		for i := range scratch {
			p.insist(s, fmt.Sprint("PUT /scratch/", i), strings.Repeat("\x00", 100_000))
		}
	}
	p.wait(3*time.Minute + 10*time.Second) // a purge takes up to three rounds
	for _, s := range p.sites {
		for i := range scratch {
			p.insist(s, fmt.Sprint("DELETE /scratch/", i), "")
			if i%10 == 9 {
				p.await("a vacuum completes", func() error { return p.runJob(s, `{"kind": "vacuum"}`) })
			}
		}
		p.insist(s, "PATCH /v1/config", `{"feed.retention": "168h"}`)
	}
	shown := map[place]int{}
	for at := range deleted {
		p.await("the backlog is shown", func() error {
			status, err := p.status(at)
			shown[at] = status.Deletions
			return err
		})
	}
	p.write()
	p.settle()
	for at, count := range deleted {
		if shown[at] < count {
			failStory("%s has shown a backlog of %d deletions, want at least %d", at, shown[at], count)
		}
	}
}

// siteBackup is all files of a site at one moment.
type siteBackup struct {
	disks   map[*simulated.Disk]*disk.Mem
	taken   time.Time
	outages int
}

func (p *twoSites) takeBackup(i int) {
	b := &siteBackup{disks: map[*simulated.Disk]*disk.Mem{}, taken: time.Now(), outages: p.outages}
	synctest.Wait() // all disks at the same moment
	for _, s := range p.sites[i].servers {
		for _, d := range append(s.installed(), s.machine.Root()) {
			b.disks[d] = d.Snapshot()
		}
	}
	p.sites[i].backup = b
}

func (p *twoSites) restore(i int) {
	s := p.sites[i]
	if s.backup == nil {
		return
	}
	s.cutPower()
	for d, content := range s.backup.disks {
		d.Restore(content)
	}
	// The other site has forgotten deletions that the backup lacks, or has had them only as a destination.
	p.goBack(i, s.backup.outages != p.outages || p.sites[1-i].founded.After(s.backup.taken))
	p.startAll()
}

// rewind restores only the data disks of the last two nodes, which have all replicas of some keys.
func (p *twoSites) rewind(i int) {
	s := p.sites[i]
	s.exposure.harmed.Store(true) // the nodes may report it
	for _, server := range s.servers[max(len(s.servers)-2, 0):] {
		server.cutPower()
		for _, d := range server.installed() {
			d.Restore(s.backup.disks[d])
		}
	}
	p.goBack(i, s.backup.outages != p.outages)
	p.startAll()
}

func (p *twoSites) rebuild(i int) {
	p.heal()
	p.sites[i].cutPower()
	p.goBack(i, false)
	p.found(i)
	p.sites[i].wentBack = true
	p.connect(i)
}

// goBack tells the models what a site may lose. Data survives if the other site has it and sends it here.
func (p *twoSites) goBack(i int, tooOld bool) {
	p.sites[i].wentBack = true
	for _, g := range p.groups {
		sourceOnly := !g.circle && i == east
		g.mayPrune = g.mayPrune || tooOld || sourceOnly
		for _, k := range g.keys {
			k.unsure = k.unsure || k.unsent[i]
			k.unknown = k.unknown || sourceOnly || g.circle && p.sites[1-i].wentBack
		}
	}
}
