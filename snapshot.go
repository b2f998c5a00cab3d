package ais

import (
	"slices"
	"strings"
)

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
