//go:build simulation

package thrash

import (
	"slices"
	"time"
)

// truncate cuts the power, and a disk loses its last synced records, as with a write cache that ignores flushes.
func (f *fault) truncate() bool {
	defer f.pauseClients()()
	if f.shape.nodes >= 3 && f.oneIn(2) {
		f.recoverAll()
		f.takePeerAway()
	}
	switch {
	case f.shape.nodes == 1 || f.server.gone: // only other nodes can notice it
		return false
	case f.writesAreOnTwoNodes() && (!f.allReachable() || f.oneIn(2)):
		f.goBackUnseen(f.loseLastRecords)
	case f.allReachable() && f.mayDecay():
		f.goBack(f.loseLastRecords)
	default:
		return false
	}
	return true
}

// takePeerAway makes another node stand in, until this step ends.
func (f *fault) takePeerAway() {
	peer := f.beside(oneOf(f.random, except(f.targets(), f.server)...))
	if f.shape.outAfter >= hour && peer.kill() {
		f.lasting = append(f.lasting, peer)
	}
}

func (f *fault) loseLastRecords() {
	lost := newestOn(f.bay, f.howMany())
	if f.oneIn(2) { // the disk may then keep its claims
		lost = slices.DeleteFunc(lost, func(r record) bool { return r.size < SizeMin })
	}
	must(dropRecords(f.bay.Content(), lost, f.oneIn(2)))
	if f.oneIn(2) {
		removeIndex(f.bay) // which would know of them
	}
}

// writesAreOnTwoNodes reports whether another node has each write of the server, although it may be away or not in sync.
func (f *fault) writesAreOnTwoNodes() bool {
	e := &f.exposure
	if f.shape.nodes < 3 || f.shape.policy == "copies=1" || f.shape.outAfter < hour || e.thinned {
		return false
	}
	return f.reachable(f.server) && !f.peerLacksDisk() && !f.bay.away && f.converted() == nil
}

// peerLacksDisk reports whether a disk of another server may be out of service. That server cannot vouch for the disk's
// slots, so it reveals no lost write in them, and ok-to-stop must decide.
func (f *fault) peerLacksDisk() bool {
	for _, s := range f.targets() {
		for _, b := range s.bays {
			enabling := slices.ContainsFunc(f.admin.chores, func(c chore) bool { return c.name == serviceChore(s, b) })
			if s != f.server && (b.away || enabling) {
				return true
			}
		}
	}
	return false
}

// goBackUnseen restarts the server from an earlier state while peers are away. It may serve old values until they are
// back, so the clients wait for that. Then every write must have returned.
func (f *fault) goBackUnseen(change func()) {
	if !f.allReachable() {
		f.checkContent() // waits until another node stands in
	}
	witness := oneOf(f.random, except(f.targets(), f.server)...)
	if f.reachable(witness) && !f.oneIn(3) {
		// All copies of the last writes fail at once. Until a tick covers an overwrite, a home may then make the older
		// value final. A new key has none.
		f.wait(2 * tickMax)
		f.writeNewKeys()
		f.say("%s is off meanwhile", witness.name())
		witness.cutPower()
	} else {
		f.write()
		witness = nil
	}
	f.exposure.hidden(f.server, f.bay)
	f.blind = true
	f.restartChanged(change)
	if witness != nil {
		f.wait(f.upTo(10 * time.Second))
		witness.start()
		f.wait(3 * time.Second) // a node that returned earlier would copy the server's state, and make it final
	}
	f.endFaults()
	f.awaitHealth()
	f.blind = false
	f.checkContent()
}

func (w *world) allReachable() bool {
	return !slices.ContainsFunc(w.servers, func(s *server) bool { return !w.reachable(s) })
}

// goBack restarts the server from an earlier state, and reads once it has asked its peers.
func (f *fault) goBack(change func()) {
	f.restartChanged(change)
	f.wait(time.Second)
	f.read()
}

func (f *fault) restartChanged(change func()) {
	f.say("%s goes back", f.server.name())
	f.server.cutPower()
	change()
	f.server.start()
	f.wait(time.Second)
}
