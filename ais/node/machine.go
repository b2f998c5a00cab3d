package node

import (
	"os"
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/machine"
	"github.com/ais/ais/internal/sockets"
	"github.com/ais/ais/mountpath"
)

// machine returns what the node runs on.
func (s Surroundings) machine() *machine.Machine {
	if s.Machine != nil {
		return s.Machine
	}
	return realMachine()
}

func realMachine() *machine.Machine {
	return &machine.Machine{
		FS:      disk.OS(),
		Lock:    mountpath.LockFile,
		Network: sockets.OS(),
		Pipe:    func() (_, _ machine.PipeEnd, _ error) { return os.Pipe() },
		Boot:    consensus.BootClock,
		Lease:   consensus.LeaseClock(),
		Wall:    time.Now,
		Load:    loadPerCore,
		Cores:   runtime.GOMAXPROCS(0),
		Process: []prometheus.Collector{collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{})},
	}
}

func loadPerCore() float64 {
	text, err := os.ReadFile("/proc/loadavg")
	if err != nil {
		return 0
	}
	first, _, _ := strings.Cut(string(text), " ")
	running, err := strconv.ParseFloat(first, 64)
	if err != nil {
		return 0
	}
	return running / float64(runtime.NumCPU())
}
