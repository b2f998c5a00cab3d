//go:build simulation

package thrash

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/test/simulated"
)

const (
	east = iota
	west
)

var siteNames = [2]string{"east", "west"}

const (
	siteAccess = "SITEACCESSKEY0000000"
	siteSecret = "site-secret-0000000000000000000000000000"
	// convergeMax allows for a run that hangs on a cut link, its pause, and the next look at the destination.
	convergeMax = 8 * time.Minute
)

// twoSites is one story: two clusters on one simulated network. It must live in a synctest bubble.
type twoSites struct {
	story
	ctx      context.Context
	random   *rand.Rand
	network  *simulated.Network
	outside  func(ctx context.Context, protocol, address string) (net.Conn, error)
	progress *atomic.Int64
	began    time.Time

	sites       [2]*simulatedSite
	groups      []*bucketGroup
	active      int // where the clients of the groups with several writers are
	values      int
	outages     int
	comparisons int
}

// simulatedSite is one cluster. It uses the servers of a world, and none of its faults or checkers.
type simulatedSite struct {
	*world
	name     string
	subnet   string
	founded  time.Time
	backup   *siteBackup
	wentBack bool // since the groups were last all equal
}

func newTwoSites(ctx context.Context, s story, progress *atomic.Int64) *twoSites {
	p := &twoSites{story: s, ctx: ctx, random: rand.New(rand.NewPCG(s.seed, 2)), network: simulated.NewNetwork(), progress: progress, began: time.Now()}
	clients := p.network.NewHost(netip.MustParseAddr("127.77.9.1")).Start(ctx).Machine().Network
	p.outside = func(ctx context.Context, protocol, address string) (net.Conn, error) {
		return clients.Dial(ctx, net.Dialer{Timeout: dialMax}, protocol, address)
	}
	return p
}

func (p *twoSites) play() {
	p.groups = newGroups(p.story)
	for i := range p.sites {
		p.found(i)
	}
	p.connect(east, west)
	p.settle()
	if p.has("loop") {
		p.checkLoop()
	}
	for _, event := range p.events {
		p.say("%s", event)
		p.perform(event)
		_ = p.compareAll() // the error only says why a group was not compared; a difference ends the story
		p.wait(oneOf(p.random, 0, 0, 500*time.Millisecond, 3*time.Second))
	}
	p.say("the end")
	p.settle()
	p.checkExpiry()
}

// found starts a site from nothing, at the addresses and with the keys that the other one knows.
func (p *twoSites) found(i int) {
	s := &simulatedSite{name: siteNames[i], subnet: fmt.Sprint("127.77.", i+1), founded: time.Now()}
	s.world = newWorld(p.ctx, shape{seed: p.seed, nodes: p.nodes[i], disks: 1}, siteLog{p, s.name})
	s.checker.deceive(nil) // a site may be restored at any time
	s.network = p.network
	s.progress = p.progress
	s.fleet.subnet = s.subnet
	s.fleet.access = siteAccess
	s.fleet.secret = siteSecret
	s.client = newClient(siteAccess, siteSecret, func(node int) string { return s.servers[node].public() })
	s.client.http.Transport.(*http.Transport).DialContext = p.outside
	p.sites[i] = s
	s.addServer(1).start()
	p.wait(200 * time.Millisecond)
	p.insist(s, "PATCH /v1/config", `{"cluster.lease": "4s", "jobs.tasks": "8"}`)
	for range p.nodes[i] - 1 {
		s.addServer(1).start()
	}
	p.await("all nodes join", s.admin.allAlive)
}

// siteLog names the site in the lines of its nodes.
type siteLog struct {
	*twoSites
	name string
}

func (l siteLog) Write(line []byte) (int, error) {
	_, text, _ := strings.Cut(string(line), " ")
	_, _ = fmt.Fprintf(os.Stdout, "%s %s %s", stamp(int64(time.Since(l.began))), l.name, text)
	return len(line), nil
}

func (p *twoSites) say(format string, args ...any) {
	_, _ = fmt.Fprintf(os.Stdout, "%s == %s\n", stamp(int64(time.Since(p.began))), fmt.Sprintf(format, args...))
}

// wait lets time pass, in which the service managers restart the nodes that have exited.
func (p *twoSites) wait(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); {
		p.progress.Add(1)
		must(flow.Sleep(p.ctx, min(time.Until(end), time.Second)))
		for _, s := range p.sites {
			for i := 0; s != nil && i < len(s.servers); i++ {
				s.servers[i].supervise()
			}
		}
	}
}

func (p *twoSites) await(what string, condition func() error) {
	for began := time.Now(); ; p.wait(200*time.Millisecond + time.Since(began)/8) {
		err := condition()
		if err == nil {
			return
		}
		if time.Since(began) > convergeMax {
			failStory("waited %v until %s: %v", convergeMax, what, err)
		}
	}
}

// ask sends "METHOD PATH?QUERY" to a running node. headers has names and values in turn. A status from 300 on is an error.
func (s *simulatedSite) ask(request, body string, headers ...string) (*reply, error) {
	s.progress.Add(1)
	node := slices.IndexFunc(s.servers, func(s *server) bool { return s.process != nil })
	if node < 0 {
		return &reply{}, errors.New("no node runs")
	}
	k := &call{header: map[string]string{}}
	k.method, request, _ = strings.Cut(request, " ")
	k.path, k.query, _ = strings.Cut(request, "?")
	if body != "" {
		k.body = []byte(body)
	}
	for pair := range slices.Chunk(headers, 2) {
		k.header[pair[0]] = pair[1]
	}
	r, err := s.client.do(s.ctx, node, k)
	if err != nil {
		return &reply{}, err
	}
	if r.status >= 300 {
		err = fmt.Errorf("%s: %s %s: %d %s", s.name, k.method, request, r.status, r.body)
	}
	return r, err
}

func (s *simulatedSite) askJSON(request, body string, into any) error {
	r, err := s.ask(request, body)
	if err != nil {
		return err
	}
	return json.Unmarshal(r.body, into)
}

// insist repeats a request until it succeeds, or finds that it has.
func (p *twoSites) insist(s *simulatedSite, request, body string) {
	p.await(request+" succeeds", func() error {
		r, err := s.ask(request, body)
		if r.status == http.StatusConflict && strings.HasPrefix(request, "POST /v1/buckets") {
			return nil
		}
		return err
	})
}

// runJob returns when a job has ended.
func (p *twoSites) runJob(s *simulatedSite, start string) error {
	var job struct{ ID, State, Error, Ended string }
	if err := s.askJSON("POST /v1/xactions", start, &job); err != nil {
		return err
	}
	p.await("the job ends: "+start, func() error {
		if err := s.askJSON("GET /v1/xactions/"+job.ID, "", &job); err != nil || job.Ended != "" {
			return err
		}
		return fmt.Errorf("%+v", job)
	})
	if job.State != "completed" {
		return fmt.Errorf("%s: %+v", start, job)
	}
	return nil
}

// setLink cuts or heals the way between the sites.
func (p *twoSites) setLink(l simulated.Link) {
	for _, a := range p.sites[east].servers {
		for _, b := range p.sites[west].servers {
			p.network.SetLink(a.machine.IP(), b.machine.IP(), l)
			p.network.SetLink(b.machine.IP(), a.machine.IP(), l)
		}
	}
}

// startAll starts the nodes that are off, and waits until both sites serve.
func (p *twoSites) startAll() {
	for _, s := range p.sites {
		for _, server := range s.servers {
			server.start()
		}
	}
	for _, s := range p.sites {
		p.await(s.name+" serves", s.admin.allAlive)
	}
}

func (s *simulatedSite) cutPower() {
	for _, server := range s.servers {
		server.cutPower()
	}
}
