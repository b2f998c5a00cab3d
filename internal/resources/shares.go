package resources

import "cmp"

// MemoryMin is the smallest memory budget of a node.
const MemoryMin = 256 << 20

// NodeMemory returns the memory budget of a node: setting, or a default if that is 0. The budget is at most what the
// process can get, but at least MemoryMin.
func NodeMemory(setting int64) int64 { return nodeMemory(setting, machineMemory(), Memory()) }

// nodeMemory leaves room for the page cache and the socket buffers, which a cgroup is charged for as well. A machine
// may also run other programs.
func nodeMemory(setting, machine, available int64) int64 {
	switch {
	case setting > 0:
		return max(MemoryMin, min(setting, available))
	case available < machine:
		return max(MemoryMin, available/4*3)
	}
	return max(MemoryMin, machine/2)
}

// Shares are the upper bounds, in bytes, of the parts of a node. Limits.Network derives those of the network from
// Total. All together exceed Runtime, because they are rarely reached at once; Admission covers that case.
type Shares struct {
	Total     int64
	Runtime   int64 // limit of the Go runtime; the rest is for the program's code and for overshoot
	Index     int64 // block cache and memtables of all mountpaths
	Uploads   int64 // extent buffers of all mountpaths
	Jobs      int64
	Rebalance int64 // records on their way from other targets or disks
	Stream    int64 // unacknowledged bytes of one replication stream
}

// jobsMin is the default of jobs.memory. With less, continuous jobs could keep all others waiting.
const jobsMin = 256 << 20

// Divide returns the shares of a budget.
func Divide(total int64) Shares {
	return Shares{Total: total, Runtime: total - 32<<20 - total/16, Index: total / 4, Uploads: total / 8,
		Jobs: max(jobsMin, total/8), Rebalance: total / 8, Stream: max(4<<20, total/128)}
}

// ShardTables returns the size of the cache that locates the files inside tar and zip objects.
func (s Shares) ShardTables() int64 { return min(s.Total/16, 1<<30) }

// Bounds of Streams. One stream moves about 4 Gbit/s.
const (
	streamsMin = 2
	streamsMax = 8
)

// Streams returns how many streams carry extents to each of so many peers: together one for each core. Further streams,
// of pendingBytes each, must fit into the share of the first streamsMin.
func (s Shares) Streams(cores, peers, pendingBytes int) int {
	busy := cores / max(peers, 1)
	affordable := int(streamsMin * s.Stream / int64(pendingBytes))
	return max(streamsMin, min(busy, affordable, streamsMax))
}

// JobBytes limits the setting jobs.memory. The zero Shares limit nothing.
func (s Shares) JobBytes(setting int64) int64 { return min(setting, cmp.Or(s.Jobs, setting)) }

// multiplierBytes is what one unit of rebalance.multiplier holds: six pages of a pre-copy.
const multiplierBytes = 24 << 20

// Multiplier limits the setting rebalance.multiplier. The zero Shares limit nothing.
func (s Shares) Multiplier(setting int) int {
	return min(setting, cmp.Or(int(s.Rebalance/multiplierBytes), setting))
}

// Needed returns the budget below which the minimum buffers and memtables of the mountpaths leave too little for requests.
func Needed(mountpaths int) int64 { return 192<<20 + 32<<20*int64(mountpaths) }
