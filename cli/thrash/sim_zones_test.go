//go:build simulation

package thrash

import (
	"fmt"
	"slices"
	"time"
)

const (
	zoneCount     = 3
	zoneRoundTrip = 100 * time.Millisecond
	spreadMax     = 30 * time.Second // from the recovery of a cluster until its votes are spread
)

// zone deals the servers of a zoned cluster to the zones in turn.
func (s *server) zone() string {
	if !s.world.shape.zoned {
		return ""
	}
	return fmt.Sprint("zone", s.index%zoneCount)
}

// separateZones puts the zones at distant sites, for the rest of the scenario.
func (f *fault) separateZones() bool {
	for _, from := range f.servers {
		for _, to := range f.servers {
			if from.zone() != to.zone() {
				f.network.SetDistance(from.machine.IP(), to.machine.IP(), zoneRoundTrip/2)
			}
		}
	}
	return f.shape.zoned
}

// serveThroughZoneLoss is serveThrough for the whole zone of the server. An even variant cuts its power, and an odd one
// its links to the other zones.
func (f *fault) serveThroughZoneLoss() bool {
	if !f.shape.zoned || f.shape.nodes < zoneCount || f.shape.policy == "copies=1" {
		return false
	}
	f.recoverAll()
	f.await("the conversions end", recoverMax, f.converted)
	f.awaitHealth()
	f.await("the quorum tolerates the loss of a zone", spreadMax, f.quorumSpread)
	f.changeKeys(0, simulatedKeys)

	zone := slices.DeleteFunc(slices.Clone(f.servers), func(s *server) bool { return s.zone() != f.server.zone() })
	onset := time.Now()
	for _, s := range zone {
		f.loseWithZone(s, zone)
	}
	f.checkServiceSince(onset)
	f.say("all requests were served %v after %s was lost", time.Since(onset), f.server.zone())
	f.changeKeys(0, simulatedKeys)
	f.wait(absenceMin)
	f.checkContent()
	f.endFaults()
	return true
}

func (f *fault) loseWithZone(s *server, zone []*server) {
	outage := f.beside(s)
	outage.outage = true
	if f.action.variant%2 == 0 {
		outage.holds = processOf{s}
		outage.undo = s.start
		s.cutPower()
	} else {
		outage.holds = linksOf{s}
		outage.cutOff(zone...)
	}
	f.lasting = append(f.lasting, outage)
}

func (w *world) quorumSpread() error {
	c, err := w.admin.status()
	if err != nil {
		return err
	}
	if c.Quorum.Zones == nil || *c.Quorum.Zones == 0 {
		return fmt.Errorf("it tolerates none: %q", c.Notes)
	}
	return nil
}
