package feature

// Work on folders.
const (
	FolderSizes    = 16 // targets add up their keys by folder
	BulkJobs       = 16 // the job that deletes, copies or renames all that is below a prefix
	RestoreDeleted = 16 // a rollback can restore the deleted keys, in place of returning to a moment
)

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

// Access control.
const (
	ConditionalRemovals = 16 // the removal of a user, group or policy can name the revision that its caller saw
	LastingDenials      = 16 // a Deny passes to the user when the access key or email address that it names ends
	SelectiveRewrites   = 16 // a change of names reads only the statements that may have them, also behind blanks that JSON lacks
)

// Properties of buckets.
const (
	Compression    = 16 // a bucket can compress its new writes
	ExpectedWrites = 16 // a bucket can expect writes, and the control state records the last one
)

// StatusNotices lets the control state keep the changes of the warnings for notify.status.
const StatusNotices = 16

// ErasingVacuum lets a vacuum remove every deleted byte, which earlier releases would report as done.
const ErasingVacuum = 16
