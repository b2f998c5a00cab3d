package ais

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Usage is what a bucket, or a part of it, holds. Sizes are those that clients sent, before replication, erasure coding and
// encryption.
type Usage struct {
	Objects       int64 // keys whose newest version is not a delete marker
	Versions      int64 // object versions, the current ones included
	DeleteMarkers int64
	Bytes         int64 // of all versions
	UploadBytes   int64 // of the parts of open multipart uploads
	ReleasedBytes int64 // the part of Bytes that is only in the archive
	SavedBytes    int64 // the part of Bytes that compression saves
}

// Add adds other to u.
func (u *Usage) Add(other Usage) {
	u.Objects += other.Objects
	u.Versions += other.Versions
	u.DeleteMarkers += other.DeleteMarkers
	u.Bytes += other.Bytes
	u.UploadBytes += other.UploadBytes
	u.ReleasedBytes += other.ReleasedBytes
	u.SavedBytes += other.SavedBytes
}

// The bucket properties that hold a Quota, as decimal numbers.
const (
	PropertyQuotaBytes   = "quota_bytes"
	PropertyQuotaObjects = "quota_objects"
)

// NounQuota marks an error of kind Exhausted as a write that a bucket's quota refused.
const NounQuota Noun = "quota"

// NounSpace marks an error of kind Exhausted as a lack of disk space.
const NounSpace Noun = "space"

// Quota limits the usage of a bucket. A limit of 0 is no limit.
type Quota struct {
	Bytes   int64 // limits Usage.Bytes plus Usage.UploadBytes
	Objects int64 // limits Usage.Objects
}

// Quota returns the bucket's limits.
func (b *Bucket) Quota() Quota {
	limit := func(property string) int64 {
		text, ok := b.Properties[property]
		if !ok {
			return 0
		}
		n, _ := strconv.ParseInt(text, 10, 64) // it was validated when it was set
		return n
	}
	return Quota{Bytes: limit(PropertyQuotaBytes), Objects: limit(PropertyQuotaObjects)}
}

// Reached reports whether u is at or above one of the limits.
func (q Quota) Reached(u Usage) bool {
	return q.Bytes > 0 && u.Bytes+u.UploadBytes >= q.Bytes || q.Objects > 0 && u.Objects >= q.Objects
}

// BucketUsage is the usage of a whole bucket.
type BucketUsage struct {
	Usage
	// Approximate is set if some slot was not counted by its home from an in-sync copy.
	Approximate bool
	// Incomplete is set, along with Approximate, if some data could not be counted at all.
	Incomplete bool
}

// NounSnapshot marks an error about a snapshot of a bucket.
const NounSnapshot Noun = "snapshot"

// SnapshotSeparator joins the names of a bucket and its snapshot into the name of a read-only bucket.
const SnapshotSeparator = "--"

// Snapshot is one moment of a versioned bucket. Of each key it holds the newest version below its cut.
type Snapshot struct {
	Name        string `json:"name"`
	Cut         Cut    `json:"cut"`
	CreatedUnix int64  `json:"created"` // milliseconds
}

// Freeze says that the writes of a bucket wait while a node takes a snapshot.
type Freeze struct {
	Index ControlIndex `json:"index"` // of the command that began it
	Node  NodeID       `json:"node"`
	Epoch Epoch        `json:"epoch"`
}

// Cut is a position in the order of versions: those from before a snapshot are below it, and later ones above.
//
// The versions that a key gets under one map come from one process, so their counters order them. That frees the epoch
// of their stamps to count the snapshots under that map. docs/internals/snapshots.md has the argument.
type Cut struct {
	Generation Generation `json:"generation"`
	Map        MapVersion `json:"map"`
	Number     uint32     `json:"number"` // counts the cuts under Map, from 1 to CutsMax
}

const (
	cutEpoch = 1 << 23 // no node is started that often
	// foreignGeneration begins the stamps of paired buckets and block devices, which have other parts.
	foreignGeneration = 0xfffe
	// CutsMax is the highest number of a cut.
	CutsMax = cutEpoch - 1
)

// IsZero reports whether c stands for no cut.
func (c Cut) IsZero() bool { return c.Number == 0 }

// Stamp returns the stamp of the cut, which no version has.
func (c Cut) Stamp() Stamp { return c.stamp(0) }

func (c Cut) stamp(counter uint64) Stamp {
	return MakeStamp(uint16(c.Generation), uint64(c.Map), Epoch(cutEpoch+c.Number), counter)
}

// Lift returns the Created stamp of a version that follows the cut. s is a new stamp under the cut's map or a later one.
func (c Cut) Lift(s Stamp) Stamp {
	if c.Stamp().Less(s) {
		return s
	}
	return c.stamp(s.Counter())
}

// Follows reports whether a version is older than the cut. A bucket with snapshots gets no new null versions.
func (c Cut) Follows(v VersionID) bool { return Stamp(v).Less(c.Stamp()) }

// Version returns the id that makes Open and Stat read the newest version below the cut.
func (c Cut) Version() *VersionID { return new(VersionID(c.Stamp())) }

// CutOf is the reverse of Cut.Version. It returns the zero Cut for nil and for the id of a version.
func CutOf(v *VersionID) Cut {
	if v == nil {
		return Cut{}
	}
	s := Stamp(*v)
	if s.Counter() != 0 || s.Epoch() <= cutEpoch || s.Generation() >= foreignGeneration {
		return Cut{}
	}
	return Cut{Generation: Generation(s.Generation()), Map: MapVersion(s.MapVersion()), Number: uint32(s.Epoch() - cutEpoch)}
}

// Snapshot finds a snapshot by its name.
func (b *Bucket) Snapshot(name string) (Snapshot, error) {
	i := slices.IndexFunc(b.Snapshots, func(s Snapshot) bool { return s.Name == name })
	if i < 0 {
		return Snapshot{}, NounErrorf(NotFound, NounSnapshot, "bucket %q has no snapshot %q", b.Name, name)
	}
	return b.Snapshots[i], nil
}

// RequestName returns a name that finds the bucket again: Name, or for a snapshot BUCKET@NAME, which no bucket can hide.
func (b *Bucket) RequestName() string {
	if b.At == nil {
		return b.Name
	}
	return b.Name + "@" + b.At.Name
}

// AtCut returns the cut of the snapshot that b stands for, or the zero Cut.
func (b *Bucket) AtCut() Cut {
	if b.At == nil {
		return Cut{}
	}
	return b.At.Cut
}

// SplitSnapshotName splits BUCKET--NAME or BUCKET@NAME. No real bucket can have the second form.
func SplitSnapshotName(name string) (bucket, snapshot string, ok bool) {
	if bucket, snapshot, ok = strings.Cut(name, "@"); ok {
		return bucket, snapshot, true
	}
	i := strings.LastIndex(name, SnapshotSeparator)
	if i < 0 {
		return name, "", false
	}
	return name[:i], name[i+len(SnapshotSeparator):], true
}

// CheckReadableName returns an error unless name is that of a bucket, or BUCKET@NAME.
func CheckReadableName(name string) error {
	bucket, snapshot, ofSnapshot := strings.Cut(name, "@")
	if ofSnapshot && (snapshot == "" || strings.Trim(snapshot, "abcdefghijklmnopqrstuvwxyz0123456789-.") != "") {
		return NounErrorf(Invalid, NounSnapshot, "snapshot name %.64q: must not be empty, and may have only a-z, 0-9, '-' and '.'", snapshot)
	}
	return CheckBucketName(bucket)
}

// CheckSnapshotName returns an error unless S3 clients can name the snapshot as a bucket.
func CheckSnapshotName(bucket, name string) error {
	if name == "" || strings.Contains("-"+name, SnapshotSeparator) {
		return NounErrorf(Invalid, NounSnapshot, "snapshot name %q: must not be empty, begin with a hyphen or contain two in a row", name)
	}
	if err := CheckBucketName(bucket + SnapshotSeparator + name); err != nil {
		return NounErrorf(Invalid, NounSnapshot, "snapshot name %q does not give a valid %w", name, err)
	}
	return nil
}

// The properties of a bucket with undo. Each is a decimal number of milliseconds.
const (
	PropertyUndo        = "undo"         // how long a version is kept after it was overwritten or deleted
	PropertyUndoSince   = "undo.since"   // when undo was turned on
	PropertyUndoHorizon = "undo.horizon" // Bucket.UndoHorizon at the last change of the setting
)

// NounRetained marks the refusal to delete a version that undo or a snapshot keeps.
const NounRetained Noun = "retained"

func (b *Bucket) milliseconds(property string) int64 {
	text := b.Properties[property]
	if text == "" {
		return 0
	}
	n, _ := strconv.ParseInt(text, 10, 64) // WithUndo has written it
	return n
}

// Undo returns for how long the bucket keeps what is overwritten or deleted, or 0.
func (b *Bucket) Undo() time.Duration {
	return time.Duration(b.milliseconds(PropertyUndo)) * time.Millisecond
}

// Retains reports whether the bucket has undo or snapshots.
func (b *Bucket) Retains() bool { return len(b.Snapshots) > 0 || b.Undo() > 0 }

// UndoEnd returns until when undo keeps a version that was replaced at a time, in Unix milliseconds. The versions from
// before undo was turned on get the whole period.
func (b *Bucket) UndoEnd(replacedUnix int64) time.Time {
	return time.UnixMilli(max(replacedUnix, b.milliseconds(PropertyUndoSince))).Add(b.Undo())
}

// UndoHorizon returns the earliest time to which the bucket can return. Versions of earlier times may have been freed.
func (b *Bucket) UndoHorizon(now time.Time) time.Time {
	horizon := b.milliseconds(PropertyUndoHorizon)
	if b.Undo() > 0 && !now.Before(b.UndoEnd(0)) {
		horizon = max(horizon, now.Add(-b.Undo()).UnixMilli())
	}
	return time.UnixMilli(horizon)
}

// WithUndo returns a copy of the bucket with another period of undo. Any period but 0 enables versioning.
func (b *Bucket) WithUndo(period time.Duration, now time.Time) Bucket {
	next := *b
	if period == b.Undo() {
		return next
	}
	next.Properties = map[string]string{}
	maps.Copy(next.Properties, b.Properties)
	set := func(property string, n int64) { next.Properties[property] = strconv.FormatInt(n, 10) }
	if b.Versioning == VersioningOff {
		set(PropertyUndoHorizon, now.UnixMilli())
	} else {
		set(PropertyUndoHorizon, b.UndoHorizon(now).UnixMilli())
	}
	if period == 0 {
		delete(next.Properties, PropertyUndo)
		delete(next.Properties, PropertyUndoSince)
		return next
	}
	if b.Undo() == 0 {
		set(PropertyUndoSince, now.UnixMilli())
	}
	set(PropertyUndo, period.Milliseconds())
	next.Versioning = VersioningEnabled
	return next
}

// PropertyFeed is the bucket property that holds the state of the change feed. It is absent while the feed is off.
const PropertyFeed = "feed"

// Nouns of change feed errors.
const (
	NounFeed   Noun = "feed"   // with kind Invalid: the bucket's feed is off
	NounCursor Noun = "cursor" // with kind Invalid: malformed, or of another bucket; with kind Precondition: expired
)

// ChangesMax is the largest number of changes in one page.
const ChangesMax = 1000

// HasFeed reports whether the bucket's change feed is on.
func (b *Bucket) HasFeed() bool { return b.Properties[PropertyFeed] != "" }

// ChangeKind says what became of the version that a Change is about.
type ChangeKind uint8

const (
	ChangeWritten ChangeKind = 1 // the version exists: it was created, or its metadata changed
	ChangeMarker  ChangeKind = 2 // the version is a delete marker
	ChangeRemoved ChangeKind = 3 // the version or delete marker was deleted for good
)

// Change reports that one version of a key has changed. Several changes of a version may be reported as one, and a
// change may be reported more than once.
type Change struct {
	Name    string
	Version VersionID // the version that changed; the null version in a bucket without versioning
	Kind    ChangeKind
	Stamp   Stamp // of the record that is reported; it orders the changes of one key

	// The other fields describe the key's current object when the page was read, which may be another version.
	Deleted      bool // there is none; the fields below are zero
	Current      VersionID
	Size         int64
	ETag         ETag
	ModifiedUnix int64 // milliseconds
}

// ChangePage is one page of a bucket's change feed.
type ChangePage struct {
	Changes []Change
	// Cursor continues the feed after this page. It is never empty, and has fewer than 100 URL-safe characters.
	Cursor string
	// More is false if this page and the earlier ones cover every change that was acknowledged before the call. A page
	// without changes never has More set.
	More bool
}

// IsCursorExpired reports whether a feed can no longer be continued from a cursor. The reader must start again without
// one, and will not be told of the deletions that it missed.
func IsCursorExpired(err error) bool { return IsKind(err, Precondition) && NounOf(err) == NounCursor }

// The properties of a cached bucket, whose objects are copies of those in a remote bucket.
const (
	PropertyBackend       = "remote.backend"  // REMOTE/BUCKET[/PREFIX], without a slash at the end
	PropertyBackendSize   = "backend-size"    // bytes, as a decimal number
	PropertyBackendMaxAge = "backend-max-age" // milliseconds, as a decimal number
)

// NounBackend marks an error of kind Unavailable as a failure of a cached bucket's remote or of the key service. No other node could do better.
const NounBackend Noun = "backend"

// CacheAgent is the User-Agent of a cached bucket's requests to its remote.
const CacheAgent = "ais-cache"

// The storage classes of placeholders, the empty objects that release 0.3.0 keeps in place of some copies. Later releases
// write none, and delete those that they find.
const (
	ClassCacheEvicted  = "CACHE_EVICTED"  // the copy has not been compared with the backend since its eviction
	ClassCacheConflict = "CACHE_CONFLICT" // the backend had other content than the copy
)

// IsCachePlaceholder reports whether a storage class is that of a placeholder.
func IsCachePlaceholder(class string) bool {
	return class == ClassCacheEvicted || class == ClassCacheConflict
}

// Backend returns the location that the bucket caches, or "".
func (b *Bucket) Backend() string { return b.Properties[PropertyBackend] }

// Cached reports whether the bucket has a backend.
func (b *Bucket) Cached() bool { return b.Backend() != "" }

// BackendSize returns the bytes of copies above which the bucket evicts, or 0.
func (b *Bucket) BackendSize() int64 {
	n, _ := strconv.ParseInt(b.Properties[PropertyBackendSize], 10, 64) // it was validated when it was set
	return n
}

// CopyLimit returns the smaller of BackendSize and the quota on bytes, or 0 if there is neither.
func (b *Bucket) CopyLimit() int64 {
	size, quota := b.BackendSize(), b.Quota().Bytes
	if size == 0 || quota == 0 {
		return size + quota
	}
	return min(size, quota)
}

// BackendAgeUnlimited is the BackendMaxAge of a bucket that trusts its copies for ever.
const BackendAgeUnlimited = math.MaxInt64 / time.Millisecond * time.Millisecond

// BackendMaxAge returns for how long a copy is served without asking the remote. By default that is 0.
func (b *Bucket) BackendMaxAge() time.Duration {
	n, _ := strconv.ParseInt(b.Properties[PropertyBackendMaxAge], 10, 64) // it was validated if it was set
	return time.Duration(n) * time.Millisecond
}

// CacheFigures count the work of a cached bucket.
type CacheFigures struct {
	Hits, Misses        int64 // reads
	HitBytes, MissBytes int64 // that they have read
	FetchedBytes        int64 // from the remote
	WrittenBytes        int64 // to the remote
	EvictedBytes        int64
	Errors              int64 // of the remote
}

// Add adds other to f.
func (f *CacheFigures) Add(other CacheFigures) {
	f.Hits += other.Hits
	f.Misses += other.Misses
	f.HitBytes += other.HitBytes
	f.MissBytes += other.MissBytes
	f.FetchedBytes += other.FetchedBytes
	f.WrittenBytes += other.WrittenBytes
	f.EvictedBytes += other.EvictedBytes
	f.Errors += other.Errors
}

// PropertyImport is the property of a bucket that is being imported. Its value is the source, as REMOTE/BUCKET[/PREFIX].
// While it is set, only the import changes the bucket's objects.
const PropertyImport = "remote.import"

// NounNewest marks the failure of Condition.IfNewest.
const NounNewest Noun = "newest-version"

// Newest identifies the newest version of a key, which may be a delete marker.
type Newest struct {
	Absent       bool // the key has no version; the other fields are zero
	Version      VersionID
	ModifiedUnix int64 // milliseconds; it tells apart the null versions of a key
}

// PropertyReplicate is the property of a bucket that is replicated to a remote. Its value is the destination, as
// REMOTE/BUCKET[/PREFIX].
const PropertyReplicate = "remote.replicate"

// ReplicatesTo returns the destination of the bucket's replication, or "".
func (b *Bucket) ReplicatesTo() string { return b.Properties[PropertyReplicate] }

// WithReplication returns a copy of the bucket that has another destination, or none if that is "".
func (b *Bucket) WithReplication(destination string) Bucket {
	next := *b
	next.Properties = map[string]string{}
	maps.Copy(next.Properties, b.Properties)
	if delete(next.Properties, PropertyReplicate); destination != "" {
		next.Properties[PropertyReplicate] = destination
	}
	return next
}

// PropertyPaired marks a bucket that exchanges versions with a bucket of another cluster. It is never removed, because
// versions that the cluster stamps by itself would rank below those that the bucket has got since.
const PropertyPaired = "paired"

// Paired reports whether the bucket orders its versions in a way that other clusters share.
func (b *Bucket) Paired() bool { return b.Properties[PropertyPaired] != "" }

// NounArrival marks the failure of Condition.Arrival.
const NounArrival Noun = "arrival"

// Arrival identifies a version or a deletion that comes from another site. The store checks no object lock for it.
type Arrival struct {
	Version  VersionID
	Created  Stamp
	Replaces Stamp // Modified of the record or tombstone that the version must have here; zero for none
}

// The values of a bucket's property compression.
const (
	CompressionZstd = "zstd"
	CompressionOff  = "off"
)

// ExpectWrite returns how long the bucket may go without a write before the cluster warns, or 0.
func (b *Bucket) ExpectWrite() time.Duration {
	return time.Duration(b.ExpectWriteSeconds) * time.Second
}

// WriteStep returns by how much the last write can be later than WrittenUnix. Writes within a step are not recorded, so
// a busy bucket costs one control command for each step.
func (b *Bucket) WriteStep() time.Duration { return min(b.ExpectWrite()/20, time.Minute) }

// WriteOverdue reports whether the bucket has certainly gone without a write for longer than it may.
func (b *Bucket) WriteOverdue(now time.Time) bool {
	silence := now.Sub(time.UnixMilli(b.WrittenUnix)).Abs() // a time from a wrong clock must not silence the warning
	return b.ExpectWriteSeconds > 0 && silence > b.ExpectWrite()+b.WriteStep()
}
