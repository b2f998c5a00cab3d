package client

// States of a cluster, of a mountpath. Those of a node are cmap's.
const (
	StateOK       = "ok"
	StateDegraded = "degraded"
	StateEnabled  = "enabled"
	StateLost     = "lost"
	StateUnknown  = "unknown" // of a term that nobody can be asked for
)

// NodeVerb is what can be done about a node.
type NodeVerb string

const (
	Maintain     NodeVerb = "maintenance"  // plan it down
	Activate     NodeVerb = "activate"     // take back maintenance or decommission
	Decommission NodeVerb = "decommission" // plan it out
	MakePrimary  NodeVerb = "primary"      // hand the primary's term to it
	Forget       NodeVerb = "forget"       // take it out of the map for ever
)

// The pools of mountpaths.
const (
	PoolMain     = "main"     // holds slots, and shards on a node without a capacity pool
	PoolCapacity = "capacity" // holds only shards
)

// MountpathVerb is what can be done about a disk of a node.
type MountpathVerb string

const (
	AttachMountpath  MountpathVerb = "attach"  // take a new one into use
	DetachMountpath  MountpathVerb = "detach"  // empty it, and take it off the node for good
	DisableMountpath MountpathVerb = "disable" // empty it, and take it out of service
	EnableMountpath  MountpathVerb = "enable"  // take a disabled or lost one into service again

	// PoolMountpath puts an enabled one into another pool.
	PoolMountpath MountpathVerb = "pool"

	// AcceptMountpathLoss serves the keys again that damage to one has put in doubt.
	AcceptMountpathLoss MountpathVerb = "accept-loss"

	// CheckMountpathReplacement fails unless a new disk at the place of a lost or disabled one could be attached once that is forgotten.
	CheckMountpathReplacement MountpathVerb = "check-replacement"

	// ForgetMountpath takes a lost one off the list. It goes by the route of nodes that are forgotten.
	ForgetMountpath MountpathVerb = "forget"
)

// Tolerance is how many nodes, or else how many disks, may fail now without making any of a bucket unreadable.
type Tolerance struct {
	Nodes         int `json:"nodes"`
	Disks         int `json:"disks"`
	PromisedNodes int `json:"promised_nodes"`
	PromisedDisks int `json:"promised_disks"`

	// Zones is the same for whole zones, and PromisedZones what the policy gives with the zones that there are. Both are
	// absent unless the targets are in several zones.
	Zones         *int `json:"zones,omitempty"`
	PromisedZones *int `json:"promised_zones,omitempty"`

	UnreadableSlots   int `json:"unreadable_slots,omitempty"`
	UnreadableSets    int `json:"unreadable_sets,omitempty"`
	UnreadableObjects int `json:"unreadable_objects,omitempty"`

	// Unknown says that not all targets have reported their data yet. Nodes, Disks and Zones are then lower bounds.
	Unknown bool `json:"unknown,omitempty"`
}

// Quorum is how many nodes, or else how many zones, may fail now and leave a majority of the voters.
type Quorum struct {
	Voters int  `json:"voters"` // working or not
	Nodes  int  `json:"nodes"`
	Zones  *int `json:"zones,omitempty"` // absent unless the targets or the voters are in several zones
}

// BucketTolerance is a row of the cluster's status or of an audit.
type BucketTolerance struct {
	Bucket    string    `json:"bucket"`
	Policy    string    `json:"policy"`
	Tolerance Tolerance `json:"tolerance"`
}
