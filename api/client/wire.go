package client

import (
	"path"
	"strings"
	"time"
)

// The wire types of the REST API. openapi.yaml describes the same; the tests hold both together. Sizes
// are bytes, times are RFC 3339 in UTC.

// Bucket is a bucket as the API shows it.
type Bucket struct {
	ID         string    `json:"id"`
	Name       string    `json:"name"`
	Created    time.Time `json:"created"`
	Owner      string    `json:"owner"`  // canonical id of a user
	Policy     string    `json:"policy"` // in force: its own, or the cluster's default
	Versioning string    `json:"versioning"`
	MinCopies  int       `json:"min_copies"`            // 0: what the policy implies
	ObjectLock string    `json:"object_lock,omitempty"` // "enabled", "governance 30 days"; "": versions cannot be locked
	Region     string    `json:"region,omitempty"`
	Feed       bool      `json:"feed,omitempty"` // the change feed is on
	// AutoPolicy is what the policy "auto" means now, such as "ec=4+2". It is empty for other policies.
	AutoPolicy string `json:"auto_policy,omitempty"`
	// Converting is set until stored objects follow a changed policy. Tolerance is set when buckets are read or listed.
	Converting bool       `json:"converting,omitempty"`
	Tolerance  *Tolerance `json:"tolerance,omitempty"`
	// A quota of 0 is no limit. Usage is set when buckets are read or listed, for a caller who may list the objects.
	QuotaBytes   int64  `json:"quota_bytes,omitempty"`
	QuotaObjects int64  `json:"quota_objects,omitempty"`
	Usage        *Usage `json:"usage,omitempty"`
	// Replicate is the destination of the bucket's replication, as REMOTE/BUCKET[/PREFIX].
	Replicate string `json:"replicate,omitempty"`
	// Archive is REMOTE/BUCKET/DIRECTORY or "external". ArchiveState is "active", "closing" or "cleanup_suspended".
	Archive      string `json:"archive,omitempty"`
	ArchiveState string `json:"archive_state,omitempty"`
	// Backend is the REMOTE/BUCKET[/PREFIX] of a cached bucket. With the BackendMaxAge "none" its copies do not expire. Cache is
	// set when one bucket is read.
	Backend       string        `json:"backend,omitempty"`
	BackendSize   int64         `json:"backend_size,omitempty"`
	BackendMaxAge string        `json:"backend_max_age,omitempty"`
	Cache         *CacheFigures `json:"cache,omitempty"`
	// OwnerName is the name of Owner. Public is set if the bucket's policy or ACL allows anonymous callers something.
	OwnerName string `json:"owner_name,omitempty"`
	Public    bool   `json:"public,omitempty"`
	// OwnerAssigned is set if the owner has access whether or not a policy allows it to create the bucket.
	OwnerAssigned bool `json:"owner_assigned,omitempty"`
	// Undo is how long the bucket keeps what is overwritten or deleted, such as "7d".
	Undo string `json:"undo,omitempty"`
	// Compression is "zstd" if new writes are compressed.
	Compression string `json:"compression,omitempty"`
	// ExpectWrite is how long the bucket may go without a write before the cluster warns, such as "26h".
	ExpectWrite string `json:"expect_write,omitempty"`
	// With ExpectWrite, LastWrite is the time from which it counts, and WriteOverdue is set once it has passed.
	LastWrite    time.Time `json:"last_write,omitzero"`
	WriteOverdue bool      `json:"write_overdue,omitempty"`
	// TrimSlashes is set if S3 requests for the key /a mean a.
	TrimSlashes bool `json:"trim_slashes,omitempty"`
	// Ownership is S3's object ownership. ACLs is "auto", "enabled", "disabled" or "ignored".
	Ownership string `json:"ownership,omitempty"`
	ACLs      string `json:"acls,omitempty"`
	// Import is the REMOTE/BUCKET[/PREFIX] of an import that keeps the bucket read-only. Imported is that of one that has ended.
	Import   string `json:"import,omitempty"`
	Imported string `json:"imported,omitempty"`

	ETag string `json:"etag,omitempty"` // of the properties; see IfMatch
}

// CacheFigures count the work of a cached bucket, on the nodes that answer and since each of them started.
type CacheFigures struct {
	Hits         int64 `json:"hits"`
	Misses       int64 `json:"misses"`
	HitBytes     int64 `json:"hit_bytes"`
	MissBytes    int64 `json:"miss_bytes"`
	FetchedBytes int64 `json:"fetched_bytes"` // from the backend
	WrittenBytes int64 `json:"written_bytes"` // to the backend
	EvictedBytes int64 `json:"evicted_bytes"`
	Errors       int64 `json:"errors"` // of the backend
}

// BucketCreate asks for a new bucket.
type BucketCreate struct {
	Name      string `json:"name"`
	Policy    string `json:"policy,omitempty"` // "auto", "copies=2", "ec=4+2"; "": the cluster's default
	MinCopies int    `json:"min_copies,omitempty"`
	Undo      string `json:"undo,omitempty"` // as Bucket has it
	// Compression is "zstd" or "off", or "" for the cluster's default.
	Compression string `json:"compression,omitempty"`
}

// BucketChange changes what is not nil.
type BucketChange struct {
	Name       *string `json:"name,omitempty"`   // its objects stay where they are
	Policy     *string `json:"policy,omitempty"` // "" goes back to the cluster's default
	MinCopies  *int    `json:"min_copies,omitempty"`
	Versioning *string `json:"versioning,omitempty"`  // "enabled" or "suspended"
	ObjectLock *string `json:"object_lock,omitempty"` // as Bucket has it; it stays for good
	Feed       *bool   `json:"feed,omitempty"`        // turning it off expires all cursors
	Force      bool    `json:"force,omitempty"`       // allows a policy without redundancy
	// A quota of 0 removes the limit. Only root may change quotas.
	QuotaBytes   *int64 `json:"quota_bytes,omitempty"`
	QuotaObjects *int64 `json:"quota_objects,omitempty"`
	// Replicate sets the destination, or with "" removes it. Only root may. Force skips the check that it can be listed.
	Replicate *string `json:"replicate,omitempty"`
	// Archive is REMOTE/BUCKET[/PREFIX], "external" or "off". Only root may change it.
	Archive *string `json:"archive,omitempty"`
	// Owner is the name of a user. Only an administrator may change it.
	Owner *string `json:"owner,omitempty"`
	// Backend makes an empty bucket a cache, or with "" an ordinary bucket again. A BackendSize of 0 and a BackendMaxAge of "none"
	// remove the limit, and a BackendMaxAge of "" checks each read. Only an administrator may change them. Force skips the check that the backend can be listed.
	Backend       *string `json:"backend,omitempty"`
	BackendSize   *int64  `json:"backend_size,omitempty"`
	BackendMaxAge *string `json:"backend_max_age,omitempty"`
	// TrimSlashes makes S3 requests for the key /a mean a. The bucket must have no key that begins with a slash.
	TrimSlashes *bool `json:"trim_slashes,omitempty"`
	// ACLs is as Bucket has it. A change replaces the bucket's ownership controls.
	ACLs *string `json:"acls,omitempty"`
	// Undo is a period such as "7d", which enables versioning, or "off". Only an administrator may shorten or end it.
	Undo *string `json:"undo,omitempty"`
	// Compression is "zstd" or "off". It applies to new writes.
	Compression *string `json:"compression,omitempty"`
	// ExpectWrite is a period such as "26h", or "off".
	ExpectWrite *string `json:"expect_write,omitempty"`
}

// BucketPage is buckets in name order. Next is set where there are more: ask again with after=Next.
type BucketPage struct {
	Buckets []Bucket `json:"buckets"`
	Next    string   `json:"next,omitempty"`
}

// Object is what is known of an object without its bytes.
type Object struct {
	Name     string    `json:"name"`
	Size     int64     `json:"size"`
	ETag     string    `json:"etag"` // without quotes
	Modified time.Time `json:"modified"`
	Version  string    `json:"version,omitempty"` // absent for the only version of an unversioned object
	Latest   bool      `json:"latest,omitempty"`  // in a list of versions: the newest of its name
	Deleted  bool      `json:"deleted,omitempty"` // in a list of versions: a delete marker

	// The rest is not in listings.
	Headers  map[string]string `json:"-"` // standard headers that are kept, such as Content-Type
	Metadata map[string]string `json:"-"` // of the user, names in lower case
}

// ObjectPage is a page of a listing. Next is set where there is more: ask again with after=Next.
type ObjectPage struct {
	Objects  []Object `json:"objects"`
	Prefixes []string `json:"prefixes"` // names cut behind the first delimiter after the prefix
	Next     string   `json:"next,omitempty"`
	// NextVersion is set in a list of versions: ask again with after_version, too.
	NextVersion string `json:"next_version,omitempty"`
}

// Cluster is the state of the cluster as the node that answers sees it.
type Cluster struct {
	ID      string     `json:"id"`
	State   string     `json:"state"`   // "ok"; "degraded" where a node or part of one is out of service or full, or a bucket is below its promise
	Version string     `json:"version"` // of the program of the node that answers
	Primary string     `json:"primary"` // node id; "" where none answers
	Term    Term       `json:"term"`
	Map     MapSummary `json:"map"`
	// Rebalance is the one that runs, or ran last; absent where the register has none.
	Rebalance *RebalanceSummary `json:"rebalance,omitempty"`
	Nodes     []Node            `json:"nodes"`
	Notes     []string          `json:"notes"` // those of Health, each in one line
	// Health is absent in the reply of a release before 0.8.0.
	Health  *Health           `json:"health,omitempty"`
	Buckets []BucketTolerance `json:"buckets,omitempty"`
	Quorum  *Quorum           `json:"quorum,omitempty"`
	// Repair is absent while a target runs a release that cannot report it.
	Repair *Repair `json:"repair,omitempty"`
	// Space lacks its lists, which Client.Space has.
	Space *Space `json:"space,omitempty"`
	// AutoPolicy is what the policy "auto" means on the cluster's nodes and disks, such as "ec=4+2".
	AutoPolicy string `json:"auto_policy,omitempty"`
	// Pools is absent in a cluster without capacity disks.
	Pools   []Pool   `json:"pools,omitempty"`
	Upgrade *Upgrade `json:"upgrade,omitempty"`
	// PlainData is true while cluster.encrypt_data is false: object data travels between nodes outside TLS.
	PlainData bool `json:"plain_data,omitempty"`
	// Links are up to 100 links between nodes: the broken ones, and then the slow ones, the slowest first.
	Links []Link `json:"links,omitempty"`
}

// Pool is the space of the enabled disks of one pool, on the nodes that answer. Each filesystem counts once.
type Pool struct {
	Name       string `json:"name"` // PoolMain or PoolCapacity
	Mountpaths int    `json:"mountpaths"`
	Total      int64  `json:"total"`
	Free       int64  `json:"free"`
	Reserved   int64  `json:"reserved"` // the part of Free that clients cannot use
	Used       int64  `json:"used"`     // by volumes, shards and indexes
}

// Term is the time of one primary.
type Term struct {
	Number int64  `json:"number"`
	State  string `json:"state"` // "elected", "barrier", "fencing", "serving", "stopping"; "unknown" where no primary answers
}

// MapSummary says which cluster map it is.
type MapSummary struct {
	Generation int64 `json:"generation"`
	Version    int64 `json:"version"`
	Settled    int64 `json:"settled"` // the last version under which every copy was whole; 0 is none
	Cut        int64 `json:"cut"`     // the last version under which every copy was whole that could be
}

// Node is one node of the cluster: what the map has of it, and as far as it can be asked, how it fares.
type Node struct {
	ID        string    `json:"id"`
	Roles     []string  `json:"roles"`
	Zone      string    `json:"zone"`
	Weight    int64     `json:"weight"` // GiB of its mountpaths; 0 where it holds no objects
	State     string    `json:"state"`  // "alive", "down", "out", "maintenance" or "decommission"
	Why       string    `json:"why,omitempty"`
	Epoch     int64     `json:"epoch"` // boot epoch: how often the node was started
	Seat      string    `json:"seat"`  // of its log of the control state
	Vote      bool      `json:"vote"`  // votes on the control state; the others learn it
	Addresses Addresses `json:"addresses"`
	Version   string    `json:"version"` // of the program
	// Seen is when the node last renewed its lease, and Lease what is left of it, such as "5.2s"; the
	// primary knows.
	Seen  *time.Time `json:"seen,omitempty"`
	Lease string     `json:"lease,omitempty"`
	// DownSince is when the primary marked the node down. ReturnsAt is set while the node runs, but is held out because it
	// has failed too often.
	DownSince time.Time `json:"down_since,omitzero"`
	ReturnsAt time.Time `json:"returns_at,omitzero"`
	// The rest is what the node says of itself.
	Started    *time.Time  `json:"started,omitempty"`
	Map        int64       `json:"map,omitempty"`     // version of the map that it goes by
	Control    int64       `json:"control,omitempty"` // index of the control state that it has applied
	Whole      int64       `json:"whole,omitempty"`   // of a target: newest map under which it lacks nothing
	Lacking    int64       `json:"lacking,omitempty"` // of a target: slots that it still lacks
	Mountpaths []Mountpath `json:"mountpaths"`
	Shards     *Shards     `json:"shards,omitempty"` // of a target
	// Runner is what the node does for jobs; absent where it does none, or the primary has not heard of it.
	Runner *Runner `json:"runner,omitempty"`
}

// Shards is what a target holds of coded sets.
type Shards struct {
	Shards int64 `json:"shards"`
	Bytes  int64 `json:"bytes,omitempty"`
	// Due is how many of their sets lack a shard, or have one that lies elsewhere than it is to; absent as long as the node has
	// not looked since the last change.
	Due *int64 `json:"due,omitempty"`
}

// Addresses are where others reach a node: host:port each.
type Addresses struct {
	Public  string `json:"public"`
	Cluster string `json:"cluster"`
	Gossip  string `json:"gossip"`
}

// Changed is the reply to a change of the cluster.
type Changed struct {
	Map MapSummary `json:"map"` // the newest when it was done
}

// ForceNew asks for a new generation.
type ForceNew struct {
	Confirm string `json:"confirm"` // the cluster's id
}

// Mountpath is one disk of a node.
type Mountpath struct {
	ID   string `json:"id"`
	Path string `json:"path"`
	// State is "enabled", "disabling" or "detaching" while slots move away, "disabled", "lost", or "joining" for a moment.
	State string `json:"state"`
	Error string `json:"error,omitempty"` // why it does not serve
	// Capacity of the filesystem; 0 where it cannot be read.
	Total int64 `json:"total"`
	Free  int64 `json:"free"`
	// Sharing is how many mountpaths of the node lie on this filesystem, this one included.
	Sharing int `json:"sharing,omitempty"`
	// Filesystem is equal for the mountpaths of one host that share their space. It can change at a restart.
	Filesystem string `json:"filesystem,omitempty"`
	// Used is what volumes, shards and index of the mountpath take.
	Used     int64 `json:"used"`
	Reserved int64 `json:"reserved,omitempty"` // what writes of clients leave free
	Full     bool  `json:"full,omitempty"`     // writes are refused for lack of space
	// Shortage names the work that waits for space on the disk, with the bytes that it needs.
	Shortage string `json:"shortage,omitempty"`
	// Leaving is how many slots and shards lie there and are to lie elsewhere. Of these, Waiting lack something that other nodes may
	// have, and move later; Failed could not be moved.
	Leaving int64 `json:"leaving,omitempty"`
	Waiting int64 `json:"waiting,omitempty"`
	Failed  int64 `json:"failed,omitempty"`
	// Missed is of how many slots a lost disk held what no other disk of the node has whole, plus MissedShards.
	Missed int64 `json:"missed,omitempty"`
	// The shards among Leaving and Missed. A missing shard counts for every disk that may have held it.
	LeavingShards int64 `json:"leaving_shards,omitempty"`
	MissedShards  int64 `json:"missed_shards,omitempty"`
	// Doubted are the slots in which damage may have hidden keys, until they are restored or the loss is accepted.
	Doubted int64 `json:"doubted,omitempty"`
	// GarbageBytes is the part of Used in volumes that vacuum can free.
	GarbageBytes int64 `json:"garbage_bytes,omitempty"`
	// UncodedBytes is the part of Used in copies that wait for erasure coding.
	UncodedBytes int64 `json:"uncoded_bytes,omitempty"`
	// SpaceWithheld says that vacuum has stopped, because the filesystem keeps the space of removed files, as for a snapshot.
	SpaceWithheld bool `json:"space_withheld,omitempty"`
	// SlotsStay says that the node's other disks take none of its slots when it fills. It then refuses uploads while they have room.
	SlotsStay bool `json:"slots_stay,omitempty"`
	// WithheldObjects are those that only this disk had when it returned. No request finds them.
	WithheldObjects int64 `json:"withheld_objects,omitempty"`
	// WaitingBytes is the part of Used in emptied files that stay for a copy of the node that may be under way.
	WaitingBytes int64 `json:"waiting_bytes,omitempty"`
	// A copy of the node that ran at any time from WaitsEndedFrom to WaitsEndedTo may be incomplete, because emptied
	// files were removed early. They are nil a day later.
	WaitsEndedFrom *time.Time `json:"waits_ended_from,omitempty"`
	WaitsEndedTo   *time.Time `json:"waits_ended_to,omitempty"`
	// Lacks says what the copy lacked from which the disk was restored, until the loss is accepted.
	Lacks string `json:"lacks,omitempty"`
	// Inspection is nil where the mountpath does not serve.
	Inspection *Inspection `json:"inspection,omitempty"`
	// Slow: the disk serves, but reads use other copies where they can.
	Slow bool `json:"slow,omitempty"`
	// Paused: the disk is lost because it hangs or is Reopening. It returns by itself, and is not rebuilt before cluster.out_after.
	Paused bool `json:"paused,omitempty"`
	// Absent: the disk is lost because it was not mounted, or its device was gone.
	Absent bool `json:"absent,omitempty"`
	// Returns: the disk is lost, and returns by itself once it is mounted and passes its probes.
	Returns bool `json:"returns,omitempty"`
	// Well: the disk is lost, passes its probes again, and waits to be enabled.
	Well bool `json:"well,omitempty"`
	// Adopted: the disk was blank, and the node has put it in the place of a lost one within the last hour.
	Adopted bool `json:"adopted,omitempty"`
	// Unadopted says why the blank disk that is mounted at the place of this lost one has not replaced it.
	Unadopted string `json:"unadopted,omitempty"`
	// Reopening is nil unless the disk rebuilds its index, or waits until its store can open.
	Reopening *Reopening `json:"reopening,omitempty"`
	// Pool is PoolMain or PoolCapacity.
	Pool string `json:"pool,omitempty"`
	// Mount is set for a lost disk whose filesystem is still mounted.
	Mount *Mount `json:"mount,omitempty"`
}

// Unmeasured reports whether a disk serves, but has not told its capacity in time.
func (m Mountpath) Unmeasured() bool { return m.State == StateEnabled && m.Total == 0 && m.Free == 0 }

// Named reports whether a name is the directory or the id of the disk.
func (m Mountpath) Named(name string) bool { return m.Path == path.Clean(name) || m.ID == name }

// ReadOnly reports whether a disk is out of service because its filesystem takes no writes. The mount table alone
// cannot tell: some kernels still list a stopped ext4 as writable.
func (m Mountpath) ReadOnly() bool {
	return m.Mount != nil && m.Mount.ReadOnly || strings.Contains(m.Error, "read-only file system")
}

// MountpathChange says about which disk something is done, and how.
type MountpathChange struct {
	Path string `json:"path"` // its directory, or its id
	// Force takes a disk out at once that is to be detached or disabled, as if it had died. It has a lost one forgotten
	// though what it held may be nowhere else, a pool changed though the main pool is too small, and a disk
	// attached though that leaves no room.
	Force bool `json:"force,omitempty"`
	// At is where a disk is that is to be enabled, if not where it was.
	At string `json:"at,omitempty"`
	// Weigh has the node's share of the slots follow at once, not after an hour.
	Weigh bool `json:"weigh,omitempty"`
	// Pool is the one to attach the disk to (default: PoolMain), or to put it into.
	Pool string `json:"pool,omitempty"`
	// MustExist refuses to attach a directory that does not exist. Otherwise it is created.
	MustExist bool `json:"must_exist,omitempty"`
}

// Mountpaths is the disks of one node.
type Mountpaths struct {
	Mountpaths []Mountpath `json:"mountpaths"`
}

// Setting is a configuration key with its value.
type Setting struct {
	Name        string `json:"name"` // dotted
	Value       string `json:"value"`
	Default     string `json:"default"`
	Set         bool   `json:"set"`                 // by someone, rather than left at its default
	AtStart     bool   `json:"at_start,omitempty"`  // a change takes effect when a node starts
	Inherited   bool   `json:"inherited,omitempty"` // it is set for the cluster, and not for the node that was asked about
	Locked      bool   `json:"locked,omitempty"`    // only an administrator may change it, and the caller is none
	Type        string `json:"type"`                // "bool", "duration", "size"…
	Scope       string `json:"scope"`
	Description string `json:"description"`
	ETag        string `json:"etag,omitempty"` // for IfMatch; a change of several keys names that of each
}

// Settings is all configuration keys, by name.
type Settings struct {
	Settings []Setting `json:"settings"`
}

// SettingsChange sets configuration keys by name, all or none; null takes a key back to its default.
type SettingsChange map[string]*string

// Xaction is a job in the cluster's register.
type Xaction struct {
	ID         string            `json:"id"`
	Kind       string            `json:"kind"`           // "rebalance", "resilver", "vacuum"…
	State      string            `json:"state"`          // "pending", "assigned", "running", "completed", "failed", "aborted", "stuck" or "duplicate"
	Node       string            `json:"node,omitempty"` // that runs it; absent where every target does its part
	Bucket     string            `json:"bucket,omitempty"`
	Target     string            `json:"target,omitempty"`
	Mountpath  string            `json:"mountpath,omitempty"`
	Volume     string            `json:"volume,omitempty"`
	Parameters map[string]string `json:"parameters,omitempty"`

	// Done so far, and in all as estimated.
	Objects      int64 `json:"objects"`
	Bytes        int64 `json:"bytes"`
	ObjectsTotal int64 `json:"objects_total,omitempty"`
	BytesTotal   int64 `json:"bytes_total,omitempty"`

	Created time.Time  `json:"created"`
	Started *time.Time `json:"started,omitempty"`
	Ended   *time.Time `json:"ended,omitempty"`
	Error   string     `json:"error,omitempty"`

	// Waiting says what a job waits for that is pending, or whose remaining parts are.
	Waiting string `json:"waiting,omitempty"`

	// Of a job that one runner does: it is asked while it runs.
	ObjectsPerSecond int64  `json:"objects_per_second,omitempty"` // on average
	BytesPerSecond   int64  `json:"bytes_per_second,omitempty"`
	Left             int64  `json:"left,omitempty"`         // objects with which nothing could be done
	Tries            int64  `json:"tries,omitempty"`        // runs that ended without getting any further
	Why              string `json:"why,omitempty"`          // the last of them ended so, or the first object was left
	DuplicateOf      string `json:"duplicate_of,omitempty"` // the job that does the same

	// Of a job of which every target does its part. They are asked while it runs; the figures of one that has
	// ended come from its record.
	Percent      int64         `json:"percent"` // done, by slots, objects or bytes
	EstimatedEnd *time.Time    `json:"estimated_end,omitempty"`
	Parts        []XactionPart `json:"parts,omitempty"` // in the order of the map
}

// Xactions is the register: all jobs that are not finished, and those that finished last.
type Xactions struct {
	Xactions []Xaction  `json:"xactions"`
	Map      MapSummary `json:"map"` // the newest that the node which answers knows
	// CaughtUp is set in a list of rebalances if a target is away and the others have nothing left to move.
	CaughtUp bool `json:"caught_up,omitempty"`
	// Candidates, if they were asked for, is the work that was found and waits for a runner, the most urgent first.
	Candidates []Candidate `json:"candidates,omitempty"`
}

// TokenRequest asks for a bearer token of the access key that signed the request.
type TokenRequest struct {
	Life string `json:"life,omitempty"` // "1h", which is the default; at most "365d"
}

// Token is a bearer token.
type Token struct {
	Token   string    `json:"token"`
	Expires time.Time `json:"expires"`
}

// ErrorReply is the body of every reply with a status of 400 or more, except to HEAD.
type ErrorReply struct {
	Error ErrorDetail `json:"error"`
}

// ErrorDetail says what went wrong. Kind is one of the names of ais.Kind.
type ErrorDetail struct {
	Kind      string `json:"kind"`
	Message   string `json:"message"`
	Resource  string `json:"resource"`
	RequestID string `json:"request_id"`
}
