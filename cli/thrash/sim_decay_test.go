//go:build simulation

package thrash

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"io/fs"
	"maps"
	"path"
	"slices"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/disk"
)

func volumesOn(b *bay) []string { return filesOn(b.Disk, "volumes", ".vol") }

func shardsOn(b *bay) []string { return filesOn(b.Disk, "shards", ".shard") }

func newestOn(b *bay, count int) []record {
	all, err := recordsIn(b.Content(), volumesOn(b))
	must(err)
	return all[:min(count, len(all))]
}

// howMany draws the number of records that a fault hits. It is often small: much damage trips several safeguards at once,
// and any of them hides that another is broken.
func (f *fault) howMany() int { return oneOf(f.random, 1, 1, 2, 5, newestCount) }

// mayDecay prepares damage that ais does not notice at once. Its end is an inspection, for which all other faults end too.
func (f *fault) mayDecay() bool {
	if f.bay.away || !f.formatted() || len(f.outages()) > 0 && f.shape.outAfter < hour || !f.exposure.mayDestroy(f.server, f.bay, wipePatience) {
		return false
	}
	f.exposure.beginOutage(f, f.bay)
	f.exposure.hidden(f.server, f.bay)
	f.undo = f.recoverAll
	return true
}

// rot flips bits in the newest records of a disk.
func (f *fault) rot() bool {
	defer f.pauseClients()()
	if !f.mayDecay() {
		return false
	}
	damaged, err := rotRecords(f.bay.Content(), newestOn(f.bay, f.howMany()), f.random)
	must(err)
	if damaged == 0 {
		f.count(-1)
	}
	return true
}

// rotBeforeSeal damages the open volume of a disk that seals slowly. A read that meets the damage closes the volume, and the
// inspection finds the rest while that is being sealed.
func (f *fault) rotBeforeSeal() bool {
	defer f.pauseClients()()
	f.writeSized(32, 2*SizeMin)
	if !f.mayDecay() {
		return false
	}
	newest := newestOn(f.bay, newestCount)
	volume := newest[0].file
	_, err := rotRecords(f.bay.Content(), slices.DeleteFunc(newest, func(r record) bool { return r.file != volume }), f.random)
	must(err)
	f.bay.Hinder(func(op disk.Op) (delay time.Duration, _ error) {
		if op.Kind == disk.OpTruncate && op.Name == volume {
			delay = 3 * time.Second
		}
		return delay, nil
	})
	f.checkContent()
	f.awaitHealth()
	f.bay.Hinder(nil)
	return true
}

// damage flips bits or zeroes ranges anywhere in the volumes of a disk, or shortens one.
func (f *fault) damage() bool {
	defer f.pauseClients()()
	if !f.mayDecay() {
		return false
	}
	if f.shape.nodes == 1 { // it has only its tick to notice a lost end while another disk is away
		<-time.After(3 * time.Second)
	}
	f.checker.beforeDamage(f.bay.Disk)
	hurt := oneOf(f.random, flipBit, zeroStretch, cutOff)
	for _, file := range volumesOn(f.bay) {
		if err := hurt(f.bay.Content(), file, f.random); !errors.Is(err, fs.ErrNotExist) { // vacuum may have removed it
			must(err)
		}
	}
	return true
}

// rotShards flips bits in some shards of a disk, zeroes ranges of them, or shortens them.
func (f *fault) rotShards() bool {
	defer f.pauseClients()()
	if len(shardsOn(f.bay)) == 0 || !f.mayDecay() {
		return false
	}
	hurt := oneOf(f.random, flipBit, flipBit, zeroStretch, cutOff)
	shards := shardsOn(f.bay)
	for _, file := range shards[:min(f.howMany(), len(shards))] {
		if err := hurt(f.bay.Content(), file, f.random); !errors.Is(err, fs.ErrNotExist) { // it may have been freed
			must(err)
		}
	}
	return true
}

// payloads returns the records of a disk that hold data, by a digest of their stamp and their last bytes.
func payloads(b *bay) map[[32]byte][]record {
	const (
		headBucket = 24 // followed by the stamp and the write id
		tailBytes  = 256
	)
	found := map[[32]byte][]record{}
	for _, file := range volumesOn(b) {
		content, _ := b.Content().ReadFile(file) // vacuum may have removed it
		for _, r := range scanRecords(file, content) {
			if whole := content[r.offset:][:r.size]; r.size > SizeMin && bytes.Contains(whole, binary.LittleEndian.AppendUint32(nil, magic)) {
				digest := sha256.Sum256(slices.Concat(whole[headBucket:headOriginLSN], whole[r.size-tailBytes:]))
				found[digest] = append(found[digest], r)
			}
		}
	}
	return found
}

// unplugAndRot makes a disk that is away the last one with intact copies of some records. ais could do without another
// disk when this one left. Before it returns, their common records rot on that disk and wherever they were copied since.
// With several nodes, ais does not promise this: the slot may leave the node, whose records of it are then dropped.
func (f *fault) unplugAndRot() bool {
	defer f.pauseClients()()
	if f.shape.nodes > 1 || len(f.server.bays) < 2 {
		return false
	}
	f.recoverAll()
	victim := oneOf(f.random, except(f.server.bays, f.bay)...)
	if f.converted() != nil || !f.exposure.mayDestroy(f.server, victim, 0) {
		return false
	}
	if f.oneIn(3) {
		f.writeSized(1, ais.ExtentMax+2*simulatedSize) // two extents
	}
	last := sharedOnlyBy(f.server, f.bay, victim)
	if !f.unplug() {
		return false
	}
	if f.oneIn(2) {
		f.attach() // the disk then gets only some of its slots back
	}
	changes := f.exposure.changes
	f.undo = func() {
		f.awaitNotice()
		if f.exposure.changes != changes || len(f.outages()) > 0 {
			f.plugIn()
			return
		}
		defer f.pauseClients()()                                 // a read would find the damage early
		f.wait(oneOf(f.random, 0, 2*time.Second, 2*time.Second)) // the rebuild may end first
		f.rotCopies(f.someOf(last))
		f.plugIn()
		f.wait(f.upTo(4 * time.Second)) // and the resilver may end before the inspection
		f.recoverAll()
	}
	return true
}

// sharedOnlyBy returns the records that two disks have, and no third. A third might be the live copy beside a dead one.
func sharedOnlyBy(s *server, one, other *bay) map[[32]byte][]record {
	shared := payloads(one)
	for _, b := range except(s.bays, one) {
		held := payloads(b)
		maps.DeleteFunc(shared, func(digest [32]byte, _ []record) bool {
			if b == other {
				return held[digest] == nil
			}
			return held[digest] != nil
		})
	}
	return shared
}

// someOf keeps a few records, and all extents of large objects.
func (f *fault) someOf(records map[[32]byte][]record) map[[32]byte][]record {
	left := f.howMany()
	maps.DeleteFunc(records, func(_ [32]byte, copies []record) bool {
		left--
		return left < 0 && copies[0].size <= simulatedSize
	})
	return records
}

// rotCopies damages records on the server's other disks, perhaps while it is off.
func (f *fault) rotCopies(chosen map[[32]byte][]record) {
	if f.oneIn(4) {
		f.server.cutPower()
		defer f.server.start()
	}
	f.exposure.hidden(f.server, rotOn(except(f.server.bays, f.bay), chosen)...)
	f.say("the other copies of records of %s have rotted", f.bay.Dir())
}

// rotOn damages the copies of some records, and returns the disks that had any.
func rotOn(disks []*bay, chosen map[[32]byte][]record) (hit []*bay) {
	for _, b := range disks {
		held := payloads(b)
		for digest := range chosen {
			for _, r := range held[digest] {
				_ = b.Content().Corrupt(r.file, r.offset+r.size-1, 1) // vacuum may have removed the file
				hit = append(except(hit, b), b)
			}
		}
	}
	return hit
}

// rotReplaced damages all copies of a value that has been overwritten, and removes the indexes. Nothing is lost, but no
// replica can know that, so the administrator has to accept the loss.
func (f *fault) rotReplaced() bool {
	defer f.pauseClients()()
	f.recoverAll()
	stored := func() map[[32]byte][]record {
		all := map[[32]byte][]record{}
		for _, s := range f.targets() {
			for _, b := range s.bays {
				maps.Copy(all, payloads(b))
			}
		}
		return all
	}
	before := stored()
	f.writeSized(1, 2*SizeMin)
	replaced := stored()
	maps.DeleteFunc(replaced, func(digest [32]byte, _ []record) bool { return before[digest] != nil })
	f.writeSized(1, 2*SizeMin)

	f.exposure.exceed()
	f.switchAllOff(func() {
		for _, s := range f.targets() {
			f.exposure.hidden(s, rotOn(s.bays, replaced)...)
			for _, b := range s.bays {
				removeIndex(b)
			}
		}
	})
	f.awaitNote("accept-loss")
	f.awaitHealth()
	f.checkContent()
	return true
}

// leaveWithRemnant decommissions a server that has a damaged shard of a set which the others have freed.
func (f *fault) leaveWithRemnant() bool {
	defer f.pauseClients()()
	shards := shardsOn(f.bay)
	if len(shards) == 0 {
		return false
	}
	content, err := f.bay.Content().ReadFile(shards[0])
	must(err)
	f.addServer(f.shape.disks).start()
	f.awaitHealth()
	f.await("the rebalance is stopped", formMax, func() error { return f.admin.configure("rebalance.enabled", "false") })
	f.server.leaving = true
	f.await("the decommission begins", formMax, func() error { return f.admin.changeNode(f.server.nodeID(), api.Decommission) })

	f.server.cutPower()
	const unusedSet = "8123456789ab0220" // the header names another
	must(f.bay.Content().WriteFileSync(path.Join(path.Dir(shards[0]), unusedSet+".shard"), content))
	f.server.start()
	f.await("the rebalance goes on", formMax, func() error { return f.admin.configure("rebalance.enabled", "true") })
	f.admin.plan(f.server.name()+" leaves", f.decommission)
	f.awaitHealth()
	return true
}
