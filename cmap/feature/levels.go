package feature

const (
	// Newest is the level of this release. All features of one release share one level.
	Newest = 17

	// Automatic is the highest level that an upgraded cluster reaches without being finalized, and the lowest at which
	// this release serves: that of release 0.7.0.
	Automatic = 16

	// Release is the first release with the level Newest.
	Release = "0.8.0"

	// PreviousRelease is the release that can open all that a cluster stores below the level Newest.
	PreviousRelease = "0.7.0"
)

// SealedLog encrypts the root keys, the cluster's own keys and the secret settings in the control log and in exports.
const SealedLog = 17

// Cutoffs is the level of a node whose jobs delete only what existed at their request. The cluster need not have it.
const Cutoffs = 17

// ReplacementChecks is the level of a node that can check a new disk before the old one is forgotten. The cluster need not have it.
const ReplacementChecks = 17

// ArchiveTokens lets a cluster keep tokens in its archives, by which it notices another that uses them too.
const ArchiveTokens = 17

// MarkedRestamps lets replication rely on ais.Stamp.IsRestamp, to tell the deletions after a restore from recovered ones.
const MarkedRestamps = 17

// WithheldObjects lets a returning disk keep the objects that the other replicas lack, which the vacuum of earlier
// releases would not erase.
const WithheldObjects = 17

// Access control.
const (
	LapsingOwnership = 17 // owning a bucket gives access only with s3:CreateBucket, or if the bucket was assigned
	CreationKey      = 17 // a bucket policy can have the condition key s3:ObjectCreationOperation
)

// ShardInventory lets the only node of a cluster list its shards for a live copy. Release 0.7.0 would let the lists become outdated.
const ShardInventory = 17

// WriteLists lets the index list the writes of each multipart object. Release 0.7.0 would never remove such a list.
const WriteLists = 17

// ImportLedger lets an import remember what it has written of users, groups, policies and keys.
const ImportLedger = 17

// DeclinedCompression lets a bucket remember that its compression was turned off.
const DeclinedCompression = 17

// AutoPolicy lets buckets have the policy auto, for which the control state records the disks of all targets.
const AutoPolicy = 17

// SpaceNotices lets a target tell the others that space is returning to a nearly full disk, so that their writes wait too.
const SpaceNotices = 17

// WithheldSpace lets the owner of coded sets ask the other targets whether the space of removed shards comes back.
const WithheldSpace = 17

// Losing a drive.
const (
	MirroredDirectory = 17 // a sole node mirrors its directory on its mountpaths, which release 0.7.0 would let become outdated
	ReturningDisks    = 17 // a disk that was only absent returns by itself; that needs WithheldObjects
)
