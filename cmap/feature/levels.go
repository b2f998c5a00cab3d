package feature

const (
	// Newest is the level of this release. All features of one release share one level.
	Newest = 16

	// Automatic is the highest level that an upgraded cluster reaches without being finalized, and the lowest at which
	// this release serves: that of release 0.6.0.
	Automatic = 15

	// Release is the first release with the level Newest.
	Release = "0.7.0"

	// PreviousRelease is the release that can open all that a cluster stores below the level Newest.
	PreviousRelease = "0.6.0"
)

// Release 0.1.0 has level 2.
const (
	Users = 2 // users, groups, access policies, encryption root keys, renamed buckets, and policies such as ec=4+2,copies=2
)

// Release 0.2.0 has level 5.
const (
	CopyCountChanges = 3 // a bucket's copy count can change
	DeleteAs         = 3 // a target deletes in the name of a client
	ExtendedPolicies = 3 // all nodes can load a policy that is policy.Policy.Extended
	Handover         = 3 // a home commits a write that another target has staged
	Holdings         = 3 // a target reports what it holds
	PartitionedJobs  = 3 // jobs with a part on every target
	ShortResilverIDs = 3 // the short form of an id in a resilver's checkpoint
	TrimmedSecret    = 3 // white space around the cluster secret is ignored

	DataServices = 4 // usage counters, quotas, the change feed, tag search, remotes and archiving

	BlockDevices = 5 // an older node would open a device's bucket to writes that no token fences
)

// Release 0.3.0 has level 11.
const (
	Rewrap = 6 // encryption root keys follow a change of the cluster secret

	ArchiveInspection = 7 // every target knows that kind of job
	Capacities        = 7 // the map records the capacities of targets
	RemovedBuckets    = 7 // the control state records removed buckets

	LeaseGrace      = 8 // every possible primary withholds the grace period of a lease
	RepeatedDeletes = 8 // a home recognizes a repeated delete by ais.DeleteRequest.RepeatAfter
	SettingLists    = 8 // several domains, and the tokens of webhooks
	Sites           = 8 // paired buckets and site settings

	AlwaysGraceful = 9 // the control state records that no grant has included the grace period
	DeviceRollback = 9 // every node skips the layers that a rollback has abandoned
	JoinOut        = 9 // a new node can join in the state out
	Relink         = 9 // a returning target repairs its rows that point into freed coded sets
	SharedExtents  = 9 // versions can share extents
	Stripes        = 9 // coded sets that are written while their records arrive

	IdentityProviders = 10 // identity providers and their logins
	Roles             = 10 // roles, limited access keys and the quotas of users

	BatchLanes    = 11 // every node reads the entries of a batch for another
	CachedBuckets = 11 // an older node would answer 404 for what is not cached, and keep writes from the backend
	KeptQuotas    = 11 // a quota can outlast its bucket, and identity providers have quotas
)

// Release 0.4.0 has level 13.
const (
	BoundTickets = 12 // tickets that end with their access key
	DiskHoldings = 12 // a target reports what each of its disks holds
	RecordHeads  = 12 // location lists include the heads of records

	BulkUploads      = 13 // a home stores an object that another node has taken from an archive
	CopyJobs         = 13 // jobs that copy objects under other keys
	Labels           = 13 // users, groups and policies have the paths and tags of IAM
	PlaceholderSweep = 13 // no node writes placeholders into cached buckets
	Principals       = 13 // bucket policies can name groups, and lose the principals that are removed
	Receipts         = 13 // receipts of replication
	RemoteAccess     = 13 // remotes that are anonymous, or have a session token, web identity, virtual host or proxy
	SDKRedirects     = 13 // an older node refuses a ticket in a request of AIStore
	TrimSlashes      = 13 // all nodes agree on the key that a request means
	UserLifecycle    = 13 // users can be disabled, those of identity providers are remembered, and keys have parents
)

// Release 0.5.0 has level 14.
const (
	AWSPolicies   = 14 // AmazonS3ReadOnlyAccess and AmazonS3FullAccess, which grant nothing on an older node
	Brokers       = 14 // events go to brokers; an older node would send none, and would not keep their passwords secret
	CarriedLists  = 14 // the locations of a coded body share the sync of its record; an older node would replay the record alone
	EarlyRelease  = 14 // former replicas go before the map settles; an older node would salvage without their successors
	GrantsUntag   = 14 // a grant to write removes tags; an older node could not revoke it
	InterimSets   = 14 // a set may have fewer data shards than its policy; an older node would copy it back into the main pool
	KMS           = 14 // SSE-KMS can use Vault; an older node would encrypt with the cluster's own key
	Links         = 14 // a node answers probes of links, and reads reports of them; this goes by its own level, not the cluster's
	LongNames     = 14 // groups and policies have names of up to 128 characters
	RepeatedJoins = 14 // a repeated join leaves a new node out; an older node would make it alive
	Snapshots     = 14 // undo, snapshots and rollbacks of buckets; an older node would delete the versions that they keep
)

// Release 0.6.0 has level 15.
const (
	MinIODefaults    = 15 // the settings that give buckets MinIO's behavior; an older node would ignore them
	MinIOAdmin       = 15 // groups can be disabled, keys have names, and a policy of MinIO is kept beside its translation
	EventOptions     = 15 // Kafka's compression, the timeouts of webhooks, and rules for the event of undo's freeing
	RebuildingNodes  = 15 // a node that is down for an index rebuild asks not to be marked out; an older primary would refuse the message
	SleepingDisks    = 15 // mountpath.sleep; an older node would allow a removal without having sleeping disks probed
	PagedLooks       = 15 // get-from-neighbor asks for a page of a key, and single versions are dropped; an older node would refuse the request, and the store
	PhasedJobs       = 15 // a rollback restores on all targets before any deletes; an older node would do both at once
	PlainData        = 15 // cluster.encrypt_data; an older node would let an operator reset it, and its status would not show it
	RemovalAtHomes   = 15 // each target empties its own part of a bucket that is being removed
	SealedExports    = 15 // an export encrypts the settings that hold secrets; an older node would restore it without them
	ServerImports    = 15 // an import can apply deletions without ending; an older node would ignore that option
	VisibleSnapshots = 15 // no bucket has the S3 name of a snapshot; an older node would apply the commands that others refuse
)
