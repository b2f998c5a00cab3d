package ais

import (
	"slices"
	"strconv"
)

// The bucket properties of archiving.
const (
	// PropertyArchive names the bucket's archive: REMOTE/BUCKET/DIRECTORY, or ArchiveExternal.
	PropertyArchive = "remote.archive"
	// PropertyArchiveClosing is set while the archived objects are brought back, before the archive is removed.
	PropertyArchiveClosing = "archive-closing"
	// PropertyArchiveIntact holds the cluster generation in which the bucket has lost no data, as a decimal number.
	PropertyArchiveIntact = "archive-intact"
)

// ArchiveExternal is the archive of a bucket whose data an agent outside the cluster moves.
const ArchiveExternal = "@external"

// NounArchived marks an error of kind Precondition about a request that the archive state of a version does not allow.
const NounArchived Noun = "archived"

// Archive returns the bucket's archive, or "" if it has none.
func (b *Bucket) Archive() string { return b.Properties[PropertyArchive] }

// ArchiveClosing reports whether the bucket's archive is being removed.
func (b *Bucket) ArchiveClosing() bool { return b.Properties[PropertyArchiveClosing] != "" }

// ArchiveIntact reports whether the bucket still has the stubs of all archived versions that nobody deleted.
// Otherwise a copy in the archive may be all that is left of an object.
func (b *Bucket) ArchiveIntact(current Generation) bool {
	return b.Properties[PropertyArchiveIntact] == strconv.FormatUint(uint64(current), 10)
}

// ArchiveState says where the content of a version is. The numbers are stored.
type ArchiveState uint8

// The states.
const (
	ArchivePending   ArchiveState = 1 // in the cluster, and waits to be archived
	ArchiveCopied    ArchiveState = 2 // in the cluster, with a verified copy in the archive
	ArchiveReleased  ArchiveState = 3 // only in the archive
	ArchiveRestoring ArchiveState = 4 // only in the archive, and waits to be staged
	ArchiveRestored  ArchiveState = 5 // in the cluster again, until Archive.ExpiryUnix
	ArchiveFailed    ArchiveState = 6 // only in the archive, where its copy is missing or damaged
)

var archiveStateNames = [...]string{"resident", "pending", "copied", "released", "restoring", "restored", "failed"}

func (s ArchiveState) String() string {
	if int(s) < len(archiveStateNames) {
		return archiveStateNames[s]
	}
	return "state " + strconv.Itoa(int(s))
}

// ParseArchiveState reads the name of a state.
func ParseArchiveState(name string) (ArchiveState, bool) {
	i := slices.Index(archiveStateNames[1:], name)
	return ArchiveState(i + 1), i >= 0
}

// Limits of the texts in an Archive, in bytes.
const (
	ArchiveLocatorMax = 1024
	ArchiveErrorMax   = 256
)

// Archive is the archive state of a version. It belongs to that version alone: the store removes it from the attributes of
// every new object. Nobody changes a value once it is in an Attributes.
type Archive struct {
	State       ArchiveState
	Class       string   // the storage class that the version has from its release on
	Store       string   // the bucket's archive when Locator was set
	Locator     string   // identifies the copy in Store
	SHA256      [32]byte // of the stored bytes; zero until the copy was read back and verified
	RestoreDays uint32   // how long a restore lasts
	ExpiryUnix  int64    // seconds; when a restored version is released again
	Error       string   // why the copy is unusable, or why the last transfer failed
}

// IsStub reports whether the version's content is not in the cluster. a may be nil.
func (a *Archive) IsStub() bool {
	return a != nil && (a.State == ArchiveReleased || a.State == ArchiveRestoring || a.State == ArchiveFailed)
}

// Verified reports whether the copy was read back and compared. a may be nil.
func (a *Archive) Verified() bool { return a != nil && a.SHA256 != [32]byte{} }

// CheckContent returns an error of kind Precondition, with NounArchived, if the version is a stub.
func (o *Object) CheckContent() error {
	a := o.Attributes.Archive
	if !a.IsStub() {
		return nil
	}
	switch a.State {
	case ArchiveRestoring:
		return NounErrorf(Precondition, NounArchived, "%q is archived, and its restore is still in progress", o.Name)
	case ArchiveFailed:
		return NounErrorf(Precondition, NounArchived, "%q is archived, and cannot be restored: %s", o.Name, a.Error)
	}
	return NounErrorf(Precondition, NounArchived, "%q is archived: restore it first", o.Name)
}

// Unarchived returns the attributes without the archive state, and without the storage class that the release set.
func (a Attributes) Unarchived() Attributes {
	if a.Archive != nil && a.StorageClass == a.Archive.Class {
		a.StorageClass = ""
	}
	a.Archive = nil
	return a
}

// archiveTag is the name under which the index lists archive states. It is not valid UTF-8, so no object tag has it.
const archiveTag = "\xffarchive"

// ArchiveFilter selects the versions in a state, or with 0 in any state. Use it with ListRequest.Versions.
func ArchiveFilter(s ArchiveState) *TagFilter {
	return &TagFilter{{archiveTag, string(rune('0' + s))}}
}

// OfArchive reports whether ArchiveFilter made the filter.
func (f TagFilter) OfArchive() bool { return len(f) == 1 && f[0].Name == archiveTag }

// SearchTags returns what a TagFilter is matched against: the tags and the archive state.
func (a *Attributes) SearchTags() []Pair {
	if a.Archive == nil {
		return a.Tags
	}
	return slices.Concat(a.Tags, *ArchiveFilter(0), *ArchiveFilter(a.Archive.State))
}
