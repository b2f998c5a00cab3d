//go:build simulation

package thrash

import (
	"slices"
	"time"

	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/internal/disk"
)

// These faults strike at a mark. The step sets a trap, and starts the work that leads there. If the mark does not come
// soon, the trap stays while other steps follow, until the end of its own.

const (
	kindCrashAtMark = "crash-at-mark"
	kindFailAtMark  = "fail-at-mark"

	provocations   = 3 // a mark may come on another node
	provokedWithin = 2 * time.Second
)

// The marks that a step can provoke. A variant selects one of aims, so new ones go to the end.
func marksOfDeletes() []invariant.Step {
	return []invariant.Step{invariant.VolumeRemoved, invariant.ShardReleased, invariant.ShardFreed, invariant.VolumeEmptied, invariant.SetRewritten}
}

func marksOfCoding() []invariant.Step {
	return []invariant.Step{invariant.ShardReceived, invariant.SetEncoded, invariant.SetStriped, invariant.RecordsRepointed, invariant.CopiesReplaced}
}

func marksOfMoves() []invariant.Step {
	return []invariant.Step{invariant.ShardShifted, invariant.ReplicaDropped}
}

// aims returns all marks, and those that can be provoked repeatedly.
func aims() []invariant.Step {
	provoked := slices.Concat(marksOfDeletes(), marksOfCoding(), marksOfMoves())
	return slices.Concat(slices.Repeat(provoked, 4), invariant.Steps())
}

// markTrap acts at the next mark of one kind, on the goroutine of the node.
type markTrap struct {
	server *server // nil: any
	step   invariant.Step
	act    func()
	sprung chan struct{}
}

// springs acts if a mark is the awaited one.
func (t *markTrap) springs(s *server, step invariant.Step) bool {
	if t.step != step || t.server != nil && t.server != s {
		return false
	}
	t.act()
	close(t.sprung)
	return true
}

func (c *diskChecker) addTrap(t *markTrap) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.traps = append(c.traps, t)
}

func (c *diskChecker) removeTrap(t *markTrap) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.traps = except(c.traps, t)
}

// mark returns the one that the variant selects.
func (f *fault) mark() invariant.Step { return aims()[f.action.variant%len(aims())] }

// aim sets a trap at that mark, and reports whether that has come soon.
func (f *fault) aim(t *markTrap) (sprung bool) {
	t.step = f.mark()
	t.sprung = make(chan struct{})
	provoke := f.write
	switch {
	case slices.Contains(marksOfDeletes(), t.step):
		f.addCold()
		f.changeKeys(f.action.variant, simulatedKeys/2)
		provoke = f.deleteCold
	case slices.Contains(marksOfCoding(), t.step):
		provoke = f.renewCold
	case slices.Contains(marksOfMoves(), t.step):
		provoke = f.attach
	}
	f.checker.addTrap(t)
	for range provocations {
		provoke()
		select {
		case <-t.sprung:
			f.say("the mark %q has come", t.step)
			return true
		case <-time.After(provokedWithin):
		}
	}
	f.say("the trap stays for the mark %q", t.step)
	return false
}

// renewCold is addCold for a bucket that may be full.
func (f *fault) renewCold() bool {
	if f.coldIsFull() {
		f.deleteCold()
	}
	return f.addCold()
}

// crashAtMark stops the node at a mark of its own, and cuts its power. The checker does not read the index, so only a start
// shows whether that was flushed in time.
func (f *fault) crashAtMark() bool {
	if f.cold == nil || f.server.process == nil || !f.takeAway(processOf{f.server}) {
		return false
	}
	trap := &markTrap{server: f.server, act: f.server.process.Pause}
	restart := func() {
		f.checker.removeTrap(trap)
		f.server.cutPower()
		f.server.start()
	}
	if !f.aim(trap) {
		f.undo = restart
		return true
	}
	restart()
	f.checkTolerance()
	return true
}

// failAtMark fails the next write or sync of one disk after a mark of any node.
func (f *fault) failAtMark() bool {
	if f.cold == nil || !f.formatted() || !f.takeDisk(true) {
		return false
	}
	kind := oneOf(f.random, disk.OpWrite, disk.OpSync)
	within := ""
	if slices.Contains(marksOfCoding(), f.mark()) && f.oneIn(2) { // clients and probes would mostly come first
		within = "/shards/"
	}
	failed := func() bool { return false }
	trap := &markTrap{act: func() { failed = f.bay.FailOnce(kind, within) }}
	end := func() {
		f.checker.removeTrap(trap)
		if failed() {
			f.say("a %s has failed in %q", kind, within)
			f.wait(2 * time.Second) // two probes, after which the node may have taken the disk out of service
		} else {
			f.count(-1)
		}
	}
	if !f.aim(trap) {
		f.undo = func() {
			end()
			f.admin.putInService(f.server, f.bay)
		}
		return true
	}
	if within != "" {
		f.renewCold() // that set may have had no further shard for this disk
	}
	f.wait(time.Second) // the next probe is the latest to write
	end()
	f.checkTolerance()
	f.admin.putInService(f.server, f.bay)
	return true
}
