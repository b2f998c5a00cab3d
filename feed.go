package ais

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
