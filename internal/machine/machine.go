package machine

import (
	"io"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/sockets"
)

// Machine is what a node runs on. All fields but Process are required.
type Machine struct {
	FS disk.FS
	// Lock takes a file for this process, until it is closed or the process ends.
	Lock    func(name string) (io.Closer, error)
	Network sockets.Network
	// Pipe returns a pipe whose reader is woken in turn with those of the sockets.
	Pipe func() (reader, writer PipeEnd, err error)
	// Boot is the time since the machine started. It runs on during a suspension, and nobody can set it.
	Boot func() ais.Instant
	// Lease is cheaper to read than Boot, and never behind it.
	Lease func() ais.Instant
	// Wall is the time of day, which may be wrong.
	Wall func() time.Time
	// Load is the load average per core, or 0 if the system does not report it.
	Load func() float64
	// Cores is how many the process may use.
	Cores int
	// Process collects the metrics of the process and its runtime.
	Process []prometheus.Collector
}

// PipeEnd is one end of a pipe.
type PipeEnd interface {
	io.ReadWriteCloser
	SetReadDeadline(time.Time) error
}
