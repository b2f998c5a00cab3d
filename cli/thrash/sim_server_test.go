//go:build simulation

package thrash

import (
	"context"
	"fmt"
	"io"
	"net/netip"
	"strings"
	"syscall"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/node"
	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/test/simulated"
)

const (
	stateDir    = "/var/lib/ais"
	diskBytes   = 64 << 20
	memoryBytes = 256 << 20
)

// server is a simulated host with its node. Only the scenario's goroutine changes it.
type server struct {
	*member
	world     *world
	machine   *simulated.Host
	bays      []*bay
	process   *simulated.Process // nil while it is switched off
	frozen    *simulated.Process // a blackout ends it, and the next process runs
	stop      context.CancelFunc // SIGTERM
	exited    chan error
	level     uint32 // that it announces; 0: the newest
	leaving   bool   // it is to be decommissioned
	dismissed bool   // the cluster may have accepted that
}

// bay is a mount point with the disk that belongs there.
type bay struct {
	*simulated.Disk
	away     bool   // unplugged or destroyed
	drained  bool   // the operator has taken it out of service
	capacity bool   // it is to be in the capacity pool
	replaces string // the id of a destroyed mountpath at this place

	rejoined time.Time // when that one was destroyed, if its node was about to be admitted again
}

func (w *world) addServer(disks int) *server {
	s := &server{member: w.fleet.add(), world: w}
	s.gateway = disks == 0
	s.machine = w.network.NewHost(netip.MustParseAddr(s.host))
	for range disks {
		s.addBay()
	}
	s.formPools()
	w.checker.install(s, s.installed())
	w.servers = append(w.servers, s)
	return s
}

// removeServer destroys a server with its disks.
func (w *world) removeServer(s *server) {
	s.cutPower()
	w.checker.install(s, nil)
	w.fleet.remove(s.member)
	w.servers = except(w.servers, s)
}

func (s *server) addBay() {
	b := &bay{Disk: simulated.NewDisk(fmt.Sprint("/disk", len(s.bays)), diskBytes)}
	s.machine.Plug(b.Disk)
	s.bays = append(s.bays, b)
	s.world.checker.install(s, s.installed())
}

func (s *server) config() node.Config {
	var others []string
	for _, other := range except(s.world.servers, s) {
		others = append(others, other.public())
	}
	return s.configAt(s.public(), others)
}

func (s *server) configAt(public string, join []string) node.Config {
	f := s.world.fleet
	c := node.Default()
	c.Dir = stateDir
	c.Memory = memoryBytes
	c.Zone = s.zone()
	c.Listen = public
	c.Secret = f.joining
	c.MetricsToken = f.joining
	c.RootAccessKey = f.access
	c.RootSecretKey = f.secret
	c.Join = join
	if s.gateway {
		c.Roles = ais.RoleProxy
	}
	for _, b := range s.bays {
		// A listed mount point that the node does not know would become a mountpath on the root disk.
		if !b.away || len(s.bays) == 1 {
			c.Mountpaths = append(c.Mountpaths, b.Dir())
		}
	}
	s.listPools(&c)
	must(c.Validate())
	return c
}

// start runs the node, unless it runs already or has been removed.
func (s *server) start() {
	if s.process != nil || s.gone {
		return
	}
	s.process = s.machine.Start(s.world.ctx)
	ctx, stop := context.WithCancel(s.process.Context())
	exited := make(chan error, 1)
	s.stop = stop
	s.exited = exited
	config := s.config()
	surroundings := node.Surroundings{Machine: s.process.Machine(), Log: s.world.logger(s.process.Context(), s), Announce: io.Discard, Version: "simulated", Level: s.level}
	s.world.processes.Go(func() { exited <- node.Run(ctx, config, surroundings) })
}

func (s *server) kill() {
	s.machine.Kill()
	s.process = nil
}

func (s *server) cutPower() {
	s.machine.CutPower()
	s.process = nil
}

// shutDown stops the node cleanly.
func (s *server) shutDown() {
	ctx, cancel := context.WithTimeout(s.world.ctx, 10*time.Minute)
	defer cancel()
	s.stop()
	if !flow.Wait(ctx, s.exited) {
		s.world.ledger.violation(&Violation{Kind: Unhealed, Message: s.name() + " does not stop"})
	}
	s.kill()
}

// supervise restarts a node that has exited. It may do so only without disks, or after its removal from the cluster.
func (s *server) supervise() {
	if s.process == nil || len(s.exited) == 0 {
		return
	}
	why := fmt.Sprintf("%s has exited: %v", s.name(), <-s.exited)
	s.world.say("%s", why)
	if !s.leaving && !strings.Contains(why, "no mountpath") && !strings.Contains(why, syscall.EIO.Error()) {
		s.world.ledger.violation(&Violation{Kind: Unhealed, Message: why})
	}
	s.kill()
	s.start()
}

// nodeID returns "" until the node has chosen one.
func (s *server) nodeID() string {
	if s.id == "" {
		if record, err := nodedir.ReadRecord(s.machine.Root().Content(), stateDir); err == nil && record.Node != 0 {
			s.id = record.Node.String()
		}
	}
	return s.id
}

// disksPresent counts the disks that can serve.
func (s *server) disksPresent() (count int) {
	for _, b := range s.bays {
		if !b.away && !b.drained && b.replaces == "" {
			count++
		}
	}
	return count
}
