//go:build simulation

package thrash

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/netip"
	"testing/synctest"
	"time"

	"github.com/ais/ais/ais/node"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/test/simulated"
)

const (
	exportFile = "/export"
	// trialHost is the address of a restored copy, which no server has.
	trialHost = simulatedSubnet + ".200"
	// trialTime is many leases, so a copy that called its original's cluster would be admitted.
	trialTime = 20 * time.Second
)

// restoreExport restores one export twice, with writes in between. The second time, the disks have used the generation
// that follows the export.
func (f *fault) restoreExport() bool {
	f.recoverAll()
	var export []byte
	f.await("the control state is exported", serviceMax, func() error {
		return f.admin.do(func(ctx context.Context, c *api.Client) (err error) {
			export, err = c.Export(ctx)
			return err
		})
	})
	for range 2 {
		f.write()
		f.restartFrom(export)
	}
	f.write()
	return true
}

// restartFrom stops all nodes, and starts them again from an export.
func (f *fault) restartFrom(export []byte) {
	defer f.pauseClients()()
	for _, s := range f.servers {
		s.shutDown()
	}
	s := f.server
	f.say("%s restores an export", s.name())
	must(s.machine.Root().Content().WriteFileSync(exportFile, export))
	command := s.machine.Start(f.ctx)
	err := node.ForceNew(command.Context(), s.config(), silentOn(command), exportFile)
	s.kill()
	if err != nil {
		f.ledger.violation(&Violation{Kind: Unhealed, Message: fmt.Sprintf("force-new on %s: %v", s.name(), err)})
	}
	for _, s := range f.servers {
		s.start()
	}
	f.awaitHealth()
}

func silentOn(p *simulated.Process) node.Surroundings {
	return node.Surroundings{Machine: p.Machine(), Log: slog.New(slog.DiscardHandler), Announce: io.Discard, Version: "simulated"}
}

// trialAddress is that of the public port of a copy of the server.
func (s *server) trialAddress() string { return fmt.Sprint(trialHost, ":", s.port) }

// startTrial runs a marked copy of a node on another host while the original reboots. The copy must send the cluster nothing.
func (f *fault) startTrial() bool {
	f.recoverAll()
	s := f.server
	host := f.network.NewHost(netip.MustParseAddr(trialHost))
	synctest.Wait() // all disks at the same moment
	host.Root().Restore(s.machine.Root().Snapshot())
	for _, b := range s.bays {
		copied := simulated.NewDisk(b.Dir(), diskBytes)
		copied.Restore(b.Snapshot())
		host.Plug(copied)
	}

	config := s.configAt(s.trialAddress(), nil)
	process := host.Start(f.ctx)
	must(node.MarkRestored(stateDir, silentOn(process)))
	exited := make(chan error, 1)
	f.processes.Go(func() { exited <- node.Run(process.Context(), config, silentOn(process)) })
	defer host.CutPower()

	f.wait(trialTime)
	defer f.pauseClients()()
	s.shutDown()
	f.wait(trialTime)
	s.start()
	f.awaitHealth()
	if len(exited) > 0 {
		f.ledger.violation(&Violation{Kind: Unhealed, Message: fmt.Sprintf("the copy of %s has exited: %v", s.name(), <-exited)})
	}
	for _, other := range f.servers {
		if sent := f.network.Carried(host.IP(), other.machine.IP()); sent > 0 {
			f.ledger.violation(&Violation{Kind: Unhealed, Message: fmt.Sprintf("the copy of %s has sent %d bytes to %s", s.name(), sent, other.name())})
		}
	}
	return true
}
