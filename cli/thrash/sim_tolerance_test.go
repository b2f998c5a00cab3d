//go:build simulation

package thrash

import (
	"errors"
	"fmt"
	"slices"
	"time"

	api "github.com/ais/ais/api/client"
)

// tolerancePatience is how long a cluster gets to claim a tolerance after a fault.
const tolerancePatience = 4 * time.Second

// checkTolerance takes the status at its word, as soon as that claims a tolerance. The checker tries every choice of as many
// disks as all buckets survive. Every other time, one choice is also unplugged, and all must be readable.
func (f *fault) checkTolerance() {
	leaves := slices.ContainsFunc(f.servers, func(s *server) bool { return s.leaving })
	if len(f.lasting) > 0 || len(f.exposure.damaged) > 0 || leaves || f.admin.idle() != nil {
		return // the status may not know of a fault
	}
	defer f.pauseClients()()
	var status *api.Cluster
	var asked int64
	var survived int
	err := f.poll(tolerancePatience, func() (err error) {
		asked = f.now()
		if status, err = f.admin.status(); err != nil {
			return err
		}
		if survived = survivedDisks(status); survived <= 0 {
			return errors.New("some bucket survives no disk")
		}
		return nil
	})
	f.say("all buckets survive %d disks: %v", survived, err)
	if err != nil {
		return
	}
	f.checker.checkSurvival(survived, asked)
	if f.oneIn(2) {
		f.readWithout(survived, status)
	}
}

func survivedDisks(status *api.Cluster) (least int) {
	for i, b := range status.Buckets {
		if i == 0 || b.Tolerance.Disks < least {
			least = b.Tolerance.Disks
		}
	}
	return least
}

// checkSurvival requires that all that was acknowledged by some time is readable without any count disks.
func (c *diskChecker) checkSurvival(count int, by int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.reached[toleranceTried]++
	promises := c.world.promises(by)
	var try func(disks diskImages, from, count int)
	try = func(disks diskImages, from, count int) {
		if count == 0 {
			c.report(fmt.Sprintf("by the status, the disks %v suffice", disks), checkReadable(promises, disks))
			return
		}
		for i := from; i < len(disks); i++ {
			try(slices.Concat(disks[:i], disks[i+1:]), i, count-1)
		}
	}
	try(c.read(), 0, count)
}

// readWithout unplugs so many of the disks that serve. A node may stop with its last disk, so it spares those that the quorum needs.
func (f *fault) readWithout(count int, status *api.Cluster) {
	var parts []*fault
	left := map[*server]int{}
	for _, s := range f.targets() {
		for _, b := range s.bays {
			if servesIn(status, s, b) {
				part := f.beside(s)
				part.bay = b
				parts = append(parts, part)
				left[s]++
			}
		}
	}
	f.random.Shuffle(len(parts), func(i, j int) { parts[i], parts[j] = parts[j], parts[i] })
	spareNodes := status.Quorum.Nodes
	began := time.Now()
	for _, part := range parts {
		last := left[part.server] == 1
		if len(f.lasting) == count || last && spareNodes <= 0 || !part.unplug() {
			continue
		}
		f.say("%s%s is unplugged", part.server.name(), part.bay.Dir())
		f.lasting = append(f.lasting, part)
		left[part.server]--
		if last {
			spareNodes--
		}
	}
	f.checkReadsSince(began)
	f.endFaults()
}

func servesIn(status *api.Cluster, s *server, b *bay) bool {
	return slices.ContainsFunc(status.Nodes, func(n api.Node) bool {
		return n.ID == s.nodeID() && slices.ContainsFunc(n.Mountpaths, b.servesAs)
	})
}
