//go:build simulation

package thrash

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/test/simulated"
)

const day = 24 * time.Hour

// takeAway prepares a fault during which the server does not answer.
func (f *fault) takeAway(what any) bool {
	if !f.take(what) || !f.exposure.mayRetire(f.server) {
		return false
	}
	f.exposure.beginOutage(f, nil)
	return true
}

func (f *fault) kill() bool {
	if !f.takeAway(processOf{f.server}) {
		return false
	}
	if f.oneIn(4) {
		f.server.shutDown()
	} else {
		f.interrupt(f.server.kill)
	}
	f.undo = f.server.start
	return true
}

func (f *fault) cutPower() bool {
	if !f.takeAway(processOf{f.server}) {
		return false
	}
	f.interrupt(f.server.cutPower)
	f.undo = f.server.start
	return true
}

// interrupt crashes the server, mostly just before one of its next syncs.
func (f *fault) interrupt(crash func()) {
	if f.server.process != nil && !f.oneIn(3) {
		ctx, cancel := context.WithTimeout(f.ctx, hastyMax)
		defer cancel()
		var writes sync.WaitGroup
		defer writes.Wait()
		writes.Go(func() { f.changeKeys(f.action.variant, 4) })
		f.server.process.PauseAtSync(ctx, 1+f.random.IntN(oneOf(f.random, 3, 30)), "")
	}
	crash()
}

func (f *fault) reboot() bool {
	if !f.take(processOf{f.server}) {
		return false
	}
	f.exposure.beginRestart(f)
	f.interrupt(f.server.cutPower)
	f.server.start()
	return true
}

// blackout cuts the power of all servers at once.
func (f *fault) blackout() bool {
	f.switchAllOff(func() { must(flow.Sleep(f.ctx, f.upTo(time.Second))) })
	return true
}

// passDays lets days pass while all servers are off, because a running node costs CPU time for each second.
// Whatever is away by another fault then returns days after it has left, to a cluster that has run without it.
func (f *fault) passDays() bool {
	defer f.pauseClients()()
	f.switchAllOff(func() {
		f.processes.Wait()
		must(flow.Sleep(f.ctx, day+f.upTo(2*day)))
	})
	return true
}

func (f *fault) switchAllOff(meanwhile func()) {
	running := slices.DeleteFunc(slices.Clone(f.servers), func(s *server) bool { return s.process == nil })
	f.interrupt(func() {
		for _, s := range f.servers {
			s.cutPower()
		}
	})
	meanwhile()
	for _, s := range running {
		s.start()
	}
}

// freeze is SIGSTOP.
func (f *fault) freeze() bool {
	if !f.takeAway(processOf{f.server}) {
		return false
	}
	frozen := f.server.process
	frozen.Pause()
	f.server.frozen = frozen
	f.undo = func() {
		frozen.Resume()
		f.server.frozen = nil
	}
	return true
}

func (f *fault) partition() bool { return f.changeLinks(simulated.Link{Cut: true}) }

// isolate cuts the server off from all others, in both directions.
func (f *fault) isolate() bool {
	if len(f.servers) == 1 || !f.exposure.mayRetire(nil) || !f.takeAway(linksOf{f.server}) {
		return false
	}
	f.cutOff(f.server)
	return true
}

// split cuts off two servers that still reach each other, and that clients still reach.
func (f *fault) split() bool {
	peer := f.reachablePeer()
	if len(f.servers) < 4 || peer == nil || !f.exposure.mayRetire(nil) || !f.takeAway(linksOf{f.server}) {
		return false
	}
	f.cutOff(f.server, peer)
	f.exposure.exceed()
	second := f.beside(peer)
	second.holds = linksOf{peer}
	second.outage = true
	second.undo = f.undo
	f.lasting = append(f.lasting, second)
	f.undo = func() {}
	return true
}

func (f *fault) cutOff(group ...*server) {
	others := slices.DeleteFunc(slices.Clone(f.servers), func(s *server) bool { return slices.Contains(group, s) })
	set := func(l simulated.Link) {
		for _, s := range group {
			for _, other := range others {
				f.network.SetLink(s.machine.IP(), other.machine.IP(), l)
				f.network.SetLink(other.machine.IP(), s.machine.IP(), l)
			}
		}
	}
	set(simulated.Link{Cut: true})
	f.undo = func() { set(simulated.Link{}) }
}

func (f *fault) disturb() bool {
	return f.changeLinks(simulated.Link{Delay: f.upTo(100 * time.Millisecond), Loss: f.random.Float64() / 10})
}

// changeLinks changes what the server sends, what it receives, or both; with all other servers or with one.
func (f *fault) changeLinks(to simulated.Link) bool {
	others := except(f.servers, f.server)
	if len(others) == 0 || !f.exposure.mayRetire(nil) || !f.takeAway(linksOf{f.server}) {
		return false
	}
	if f.oneIn(4) {
		others = []*server{oneOf(f.random, others...)}
		f.exposure.exceed() // either of the two may be marked down
	}
	spared := oneOf(f.random, "neither", "neither", "sending", "receiving")
	set := func(l simulated.Link) {
		for _, other := range others {
			if spared != "sending" {
				f.network.SetLink(f.server.machine.IP(), other.machine.IP(), l)
			}
			if spared != "receiving" {
				f.network.SetLink(other.machine.IP(), f.server.machine.IP(), l)
			}
		}
	}
	set(to)
	f.undo = func() { set(simulated.Link{}) }
	return true
}

// misadjustClock makes one clock wrong by more than the age at which objects expire. A single node cannot notice that.
func (f *fault) misadjustClock() bool {
	if f.shape.nodes == 1 || !f.take(setting("clock")) {
		return false
	}
	f.exposure.beginOutage(f, nil)
	f.server.machine.SetClockError(oneOf(f.random, -400*day, -time.Hour, time.Hour, 400*day))
	f.undo = func() { f.server.machine.SetClockError(0) }
	return true
}
