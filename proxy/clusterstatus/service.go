package clusterstatus

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/clustertime"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/keyring"
	"github.com/ais/ais/cmap/links"
	"github.com/ais/ais/target/audit"
	"github.com/ais/ais/target/tolerance"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/archive"
)

// Config has the sources of a Service. All are required.
type Config struct {
	State      State
	Buckets    Buckets
	Peers      Peers
	Jobs       Jobs
	Safety     Safety
	Redundancy Redundancy
	Waker      Waker
	Network    Network
	Keys       KeyChecker
	Meter      Meter
	Archives   archive.Lister
	Time       *clustertime.Clock
}

// Service answers questions about the cluster. It is safe for concurrent use.
type Service struct {
	config Config
	doubts doubts
	totals totals
}

// New returns a service.
func New(c Config) *Service { return &Service{config: c} }

// State is this node's copy of the control state.
type State interface {
	View() *control.View
}

// Buckets finds the buckets that clients can name.
type Buckets interface {
	Bucket(name string) (*ais.Bucket, error)
}

// Peers asks the nodes of the cluster for what the control state does not hold: how they fare now.
// Each call may go over the network and ends with its context.
type Peers interface {
	// Self is this node.
	Self() ais.NodeID
	// Voters is the seats that vote on the control state, as this node knows them.
	Voters() []ais.SeatID
	// Primary asks the primary. Unavailable where there is none that answers.
	Primary(ctx context.Context) (*PrimaryReport, error)
	// Node asks a node for what it says of itself.
	Node(ctx context.Context, id ais.NodeID) (*NodeReport, error)
	// Map asks a node for the map that it goes by. The error is of kind StaleMap while the node is starting.
	Map(ctx context.Context, id ais.NodeID) (*cmap.Map, error)
}

// Jobs asks the targets how jobs fare there, and what they hold. Each call may go over the network and ends
// with its context.
type Jobs interface {
	// Rebalances asks a target how it fares, or fared, in the rebalances of some map versions. What it knows
	// nothing of is left out.
	Rebalances(ctx context.Context, id ais.NodeID, versions []ais.MapVersion) (map[ais.MapVersion]RebalanceStatus, error)
	// Reports asks a node how the jobs fare that it runs.
	Reports(ctx context.Context, id ais.NodeID) ([]xact.Report, error)
	// Told asks all targets of a map that may answer what they hold; one that does not is an entry with an error.
	Told(ctx context.Context, m *cmap.Map) []audit.Told
	// Audit proves where everything lies, under the map that it gives back; deep has every record read and
	// verified. Unavailable if the map changes again and again.
	Audit(ctx context.Context, deep bool) (*cmap.Map, *audit.Verdict, error)
}

// Safety says what the cluster can do without, and what it has left to repair.
type Safety interface {
	// Impact asks all targets. Unless the removal is empty, they probe their disks first.
	Impact(ctx context.Context, x tolerance.Removal) tolerance.Impact
	// RecentImpact is the Impact of no removal, and may be a few seconds old. Nothing is known if ctx ends first.
	RecentImpact(ctx context.Context) tolerance.Impact
	// Forecast measures what a later map would move.
	Forecast(ctx context.Context, next *cmap.Map) tolerance.Forecast
	// RepairRate returns the bytes a second by which the remaining repair has shrunk lately, or 0.
	RepairRate() int64
}

// Redundancy measures the cluster's redundancy by asking all targets.
type Redundancy interface {
	// RecentTolerances returns each bucket's tolerance, which may be a few seconds old. It returns nil if ctx ends first.
	RecentTolerances(ctx context.Context) map[ais.BucketID]tolerance.Bucket
	// CaughtUp reports whether a target is away and the others have nothing left to move under a map.
	CaughtUp(ctx context.Context, m *cmap.Map) bool
}

// Waker finds the disks that have died since their last probe.
type Waker interface {
	// WakeDisks has all disks probed, and returns the targets on which that has failed.
	WakeDisks(ctx context.Context) (unprobed []ais.NodeID)
}

// Network is what this node has found out by itself about reaching the others.
type Network interface {
	// Links returns its links that are broken or slow.
	Links() []links.Link
	// Unjoined names the nodes of its bootstrap list that have never joined, or is empty.
	Unjoined() string
}

// KeyChecker checks that every node can open the keys that the cluster secret wraps.
type KeyChecker interface {
	// Findings asks the nodes until ctx ends. A node that does not answer is a finding.
	Findings(ctx context.Context) []keyring.Finding
}

// Meter measures buckets.
type Meter interface {
	// Usage returns the usage of buckets, in their order.
	Usage(ctx context.Context, buckets []*ais.Bucket) ([]ais.BucketUsage, error)
}
