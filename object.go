package ais

import (
	"context"
	"encoding/hex"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
)

// ETag is the entity tag of an object as S3 has it: the MD5 of the bytes, or for a multipart object
// the MD5 of the parts' MD5s and the number of parts. It is an identifier, not a checksum that ais
// relies on.
type ETag struct {
	Sum   [16]byte
	Parts uint32 // 0: not multipart
}

// AppendTo appends the tag without quotes, "hex" or "hex-parts".
func (t ETag) AppendTo(b []byte) []byte {
	b = hex.AppendEncode(b, t.Sum[:])
	if t.Parts > 0 {
		b = append(b, '-')
		b = strconv.AppendUint(b, uint64(t.Parts), 10)
	}
	return b
}

func (t ETag) String() string { return string(t.AppendTo(nil)) }

// ParseETag reads a tag with or without quotes.
func ParseETag(s string) (t ETag, ok bool) {
	if len(s) >= 2 && s[0] == '"' && s[len(s)-1] == '"' {
		s = s[1 : len(s)-1]
	}
	sum, parts, multi := strings.Cut(s, "-")
	if len(sum) != 32 {
		return t, false
	}
	if _, err := hex.Decode(t.Sum[:], []byte(sum)); err != nil {
		return ETag{}, false
	}
	if multi {
		n, err := strconv.ParseUint(parts, 10, 32)
		if err != nil || n == 0 {
			return ETag{}, false
		}
		t.Parts = uint32(n)
	}
	return t, true
}

// ChecksumAlgorithm is one of the additional checksums that S3 clients send and ask for.
type ChecksumAlgorithm uint8

const (
	ChecksumNone      ChecksumAlgorithm = 0
	ChecksumCRC32     ChecksumAlgorithm = 1
	ChecksumCRC32C    ChecksumAlgorithm = 2
	ChecksumCRC64NVME ChecksumAlgorithm = 3
	ChecksumSHA1      ChecksumAlgorithm = 4
	ChecksumSHA256    ChecksumAlgorithm = 5
	ChecksumSHA512    ChecksumAlgorithm = 6
	ChecksumMD5       ChecksumAlgorithm = 7
	ChecksumXXHash64  ChecksumAlgorithm = 8
	ChecksumXXHash3   ChecksumAlgorithm = 9
	ChecksumXXHash128 ChecksumAlgorithm = 10

	// ChecksumLast is the last one that there is.
	ChecksumLast = ChecksumXXHash128
)

// Checksum is an additional checksum of an object or part, big-endian where it is a number.
type Checksum struct {
	Algorithm ChecksumAlgorithm
	Composite bool // of a multipart object: the checksum of the parts' checksums
	Parts     uint32
	Value     []byte // nil where Algorithm is set and the upload has only declared which one it will use
}

// Pair is a name with a value: user metadata and tags.
type Pair struct{ Name, Value string }

// Attributes is all that is kept about an object beside its name, size, version and bytes. The zero
// value of every field means "not set". Slices belong to whoever made the value; nobody changes them.
type Attributes struct {
	ETag     ETag
	Checksum Checksum

	ContentType        string
	CacheControl       string
	ContentDisposition string
	ContentEncoding    string
	ContentLanguage    string
	Expires            string
	WebsiteRedirect    string
	StorageClass       string // "" is STANDARD
	User               []Pair // x-amz-meta-*, names lower-case without that prefix, in the order sent

	Tags       []Pair
	Retention  Retention
	LegalHold  LegalHold
	Owner      string   // access key id of the writer, or ""
	Encryption []byte   // how the bytes are encrypted: package sse. Of an opened object it is whole, and good for a copy of the bytes
	ACL        []byte   // opaque
	Imported   []byte   // opaque; says which version of which remote an import or a cache copied
	Lineage    string   // opaque; says which site a version came from, and when its attributes changed
	Archive    *Archive // nil unless the version is archived or waits for that
	Unknown    []byte   // encoded attributes that this version does not know; carried verbatim
}

// RetentionMode is the mode of an object lock.
type RetentionMode uint8

const (
	RetentionNone       RetentionMode = 0
	RetentionGovernance RetentionMode = 1
	RetentionCompliance RetentionMode = 2
)

// LegalHold forbids deleting a version until it is taken off.
type LegalHold uint8

const (
	LegalHoldNone LegalHold = 0 // there never was one
	LegalHoldOn   LegalHold = 1
	LegalHoldOff  LegalHold = 2 // taken off
)

// Retention forbids deleting a version until a time.
type Retention struct {
	Mode      RetentionMode
	UntilUnix int64 // seconds
}

// PartInfo is one part of a multipart object or open upload.
type PartInfo struct {
	Number       int
	Size         int64
	ETag         ETag
	Checksum     Checksum
	ModifiedUnix int64 // milliseconds, wall clock of the writer; for display
}

// Object is what is known of one version of a name without its bytes.
type Object struct {
	Bucket       BucketID
	Name         string
	Version      VersionID
	Latest       bool // no newer version of this name exists
	DeleteMarker bool
	Modified     Stamp // version of the entry: put-if-newer compares it
	Created      Stamp // orders the versions of a name
	Size         int64 // bytes as the client sent them
	ModifiedUnix int64 // milliseconds, wall clock of the writer; for display and lifecycle only
	PartCount    int   // 0: not multipart
	Attributes   Attributes
}

// ObjectReader gives the bytes of one object version, verified before a byte leaves. It pins the
// volumes that it reads until Close. It is for one goroutine.
type ObjectReader interface {
	// Object is the entry; it stays valid after Close.
	Object() *Object
	// Part gives offset and size of part number n (1-based) of a multipart object; ok is false where
	// there is no such part. For an object that is not multipart part 1 is the whole.
	Part(n int) (offset, size int64, ok bool)
	// Inline returns the whole payload, verified, if it was read along with the entry (objects of
	// at most InlineMax), else nil. The slice is valid until Close.
	Inline() []byte
	// WriteRange sends size bytes from offset to w, block by verified block; it fails with kind
	// Corrupt before the first bad block leaves. Where verification is switched off and w is a
	// *net.TCPConn, or a SocketWriter that has one, bytes go by sendfile.
	WriteRange(ctx context.Context, w io.Writer, offset, size int64) error
	Close() error
}

// SocketWriter is a writer in front of a TCP connection.
type SocketWriter interface {
	io.Writer
	// Socket first sends whatever the writer still holds back, then gives the bare connection for
	// sendfile; nil where there is none, as under TLS: then Write is the way.
	Socket() (*net.TCPConn, error)
}

// Condition is what must hold of the current version for a write to go on; checked and applied
// atomically with the write. The zero value always holds.
type Condition struct {
	IfMatch           []ETag // current version exists and has one of these tags
	IfMatchAny        bool   // If-Match: *  — current version exists
	IfNoneMatch       []ETag // no current version, or it has none of these tags
	IfNoneMatchAny    bool   // If-None-Match: * — no current version
	IfModifiedSince   int64  // Unix seconds; 0 unset
	IfUnmodifiedSince int64  // Unix seconds; 0 unset
	IfSize            *int64 // current version has this size (conditional delete)
	IfModifiedTime    int64  // current version was modified in exactly this Unix second; 0 unset
	// IfNewest names the newest version, delete markers included. Only the home evaluates it; Check does not.
	IfNewest *Newest
	// IfNotAfter, unless zero, is a stamp of one of the key's homes, whose epoch does not count. There must be no current
	// version that was written or changed later. Between nodes it travels as DeleteRequest.RepeatAfter.
	IfNotAfter Stamp
	// Arrival is set for a write or delete that another site has made. Only the home evaluates it, and IsZero ignores it.
	Arrival *Arrival
}

// Versioning is the state of a bucket.
type Versioning uint8

const (
	VersioningOff       Versioning = 0
	VersioningEnabled   Versioning = 1
	VersioningSuspended Versioning = 2
)

// PutRequest writes an object. The store stamps it only after Body has given Size bytes and Seal has
// agreed.
type PutRequest struct {
	Bucket *Bucket
	Name   string
	Size   int64 // bytes of Body; -1 if unknown (the body ends with io.EOF)
	Body   io.Reader
	// Seal is called once after the whole body is read and before anything is visible; it returns
	// the final attributes, or an error (digest mismatch, say) which is passed on unchanged and
	// leaves nothing behind.
	Seal      func() (Attributes, error)
	Condition Condition
	Origin    Origin
	// ModifiedUnix is the time to record, in milliseconds; 0 is now.
	ModifiedUnix int64
	// Forwarded is set by the store if another target committed the write, under its own lease.
	Forwarded bool
	// Reuse is optional. A store that makes use of it calls neither Body nor Seal.
	Reuse *Reuse
	// Declared is what is known of the attributes before the body is read. A cached bucket needs it.
	Declared *Attributes
	// OverQuota stores the object whatever the quotas say. It is not sent between nodes.
	OverQuota bool
	// Unencrypted vouches that Body is a client's data under no server-side encryption. It may then travel between nodes
	// outside TLS. Whoever encrypts Body afterwards must clear it.
	Unencrypted bool
}

// Reuse says that a version of the same key already holds the content of a PutRequest. The new version may then refer to
// those stored bytes, and keeps their parts and encryption.
type Reuse struct {
	Source *Object
	// Seal returns the attributes for that case. The store may still read the body afterwards.
	Seal func() (Attributes, error)
}

// Origin is how the bytes of an object came, for those who are told of it.
type Origin uint8

const (
	OriginPut  Origin = 0
	OriginPost Origin = 1 // in a form
	OriginCopy Origin = 2 // from another object
)

// AmendRequest changes what is kept about one version of an object beside its bytes: tags, say. Version id, order
// among the versions, size and time stay.
type AmendRequest struct {
	Bucket  *Bucket
	Name    string
	Version *VersionID // nil: the current one
	// Change gives the new attributes from those that the version has, or an error, which is passed on unchanged and
	// leaves all as it was. Nobody else writes the name meanwhile. It must not wait for anything, and may be called again
	// if the object moves on its disk.
	Change func(*Object) (Attributes, error)
	// Content is the stored bytes of a stub that Change ends; they must match Archive.SHA256. A Change that makes a stub
	// releases the bytes.
	Content io.Reader
	// Arrived says that another site has made the change, so that Change gives the Lineage too.
	Arrived bool
}

// DeleteRequest deletes the current version (Version nil), which under versioning adds a delete
// marker, or one version for good. A version that is locked is Denied, with noun lock.
type DeleteRequest struct {
	Bucket    *Bucket
	Name      string
	Version   *VersionID
	Bypass    bool // whoever asks may delete what is under a retention of governance
	Condition Condition
	Ordered   bool // the delete gets a stamp, and so its place among the writes of the name, even if nothing is there
	// ModifiedUnix is the time to record for a delete marker, in milliseconds; 0 is now. It is not sent between nodes.
	ModifiedUnix int64
	// RepeatAfter is not zero if an earlier attempt may have been applied. It is a stamp of the home from before that attempt.
	// The delete then adds no marker on top of another, and fails with kind Precondition if the object was written later.
	RepeatAfter Stamp
	// CopyOnly, in a cached bucket, leaves the backend as it is and records no event.
	CopyOnly bool
	// Noncurrent makes the delete fail with kind Precondition if Version is the newest. No message carries it, so a
	// node other than the home refuses such a delete, and also one with Condition.IfNewest.
	Noncurrent bool
	// Freeing marks the delete of a version that undo no longer needs, which has its own event type. No message carries it either.
	Freeing bool
}

// DeleteResult says what a delete did. Deleting what is not there is no error.
type DeleteResult struct {
	Version      VersionID // of the marker made, or of the version removed
	DeleteMarker bool      // a marker was made, or the version removed was one
	Existed      bool
	Modified     Stamp // of what the delete has left; zero if it did nothing, or was done by another node
}

// DeleteOutcome is what became of one of several deletes.
type DeleteOutcome struct {
	Result DeleteResult
	Err    error
}

// ListRequest asks for one page of names in byte order.
type ListRequest struct {
	Bucket    *Bucket
	Prefix    string
	Delimiter string // any string; "" lists all
	// After: only names > After. If After is itself a common prefix under Delimiter (it begins with
	// Prefix and the rest ends at the first Delimiter), all names under it are skipped too.
	After string
	// Versions asks for all versions and delete markers, newest first within a name; then AfterVersion
	// (if set) continues inside After.
	Versions     bool
	AfterVersion *VersionID
	Limit        int // entries and common prefixes together; 0 gives an empty page
	// Tags, if set, selects current versions by their tags. It excludes Delimiter and, unless it is an ArchiveFilter, Versions.
	Tags *TagFilter
	// CopiesOnly lists what the cluster stores of a cached bucket, in place of its backend.
	CopiesOnly bool
	// Partial accepts a page without the copies that no reachable node has. It must be set only for cached buckets:
	// nodes that predate them refuse it. A check that a bucket is empty must not set it.
	Partial bool
	// At, unless zero, lists the objects of the snapshot with this cut. It excludes Versions and Tags.
	At Cut
	// Noncurrent lets a listing of versions skip the keys that have only a current version, at no cost for each. Nodes of
	// release 0.4.0 refuse it.
	Noncurrent bool
}

// ListEntry is a name or a common prefix.
type ListEntry struct {
	Name         string
	IsPrefix     bool
	DeleteMarker bool
	Latest       bool
	Version      VersionID
	Size         int64
	Saved        int64 // the part of Size that compression saves; it is not sent between nodes
	ModifiedUnix int64 // milliseconds
	ETag         ETag
	Checksum     ChecksumAlgorithm
	Composite    bool
	StorageClass string
	Owner        string
}

// ListPage is one page. If Truncated, the next page begins after Next (a name or a common prefix) and,
// for versions, after NextVersion inside it.
type ListPage struct {
	Entries     []ListEntry
	Truncated   bool
	Next        string
	NextVersion VersionID
	// Partial is set if a target has used ListRequest.Partial. It is not sent between nodes.
	Partial bool
}

// Upload is an open multipart upload.
type Upload struct {
	ID            WriteID
	Bucket        BucketID
	Name          string
	InitiatedUnix int64 // milliseconds
	Attributes    Attributes
}

// PartRequest stores one part of an open upload.
type PartRequest struct {
	Bucket *Bucket
	Name   string
	Upload WriteID
	Number int // 1 to PartsMax
	Size   int64
	// Begin, if set, is called before Body is read, with the write that will hold the bytes. No two parts have the same.
	Begin func(WriteID)
	Body  io.Reader
	Seal  func() (ETag, Checksum, error)
	// Forwarded is set by the store if another target committed the write, under its own lease.
	Forwarded bool
	// Unencrypted is as in PutRequest.
	Unencrypted bool
}

// CompletedPart is one line of a completion: what the client believes the part to be.
type CompletedPart struct {
	Number   int
	ETag     ETag
	Checksum Checksum // Algorithm ChecksumNone: not given
}

// CompleteRequest joins parts into an object. Seal gets the parts as stored, in order, and gives the
// final attributes (with the multipart ETag and checksum) from those of the upload.
type CompleteRequest struct {
	Bucket    *Bucket
	Name      string
	Upload    WriteID
	Parts     []CompletedPart
	Condition Condition
	Seal      func(Attributes, []PartInfo) (Attributes, error)
	// ModifiedUnix is the time to record, in milliseconds; 0 is now.
	ModifiedUnix int64
}

// UploadListRequest asks for one page of open uploads in order of name, then id.
type UploadListRequest struct {
	Bucket      *Bucket
	Prefix      string
	Delimiter   string
	AfterName   string
	AfterUpload WriteID // only with AfterName: continue inside that name
	Limit       int
}

// UploadPage is one page of open uploads.
type UploadPage struct {
	Uploads    []Upload
	Prefixes   []string
	Truncated  bool
	NextName   string
	NextUpload WriteID
}

// PartPage is one page of the parts of an upload, by number.
type PartPage struct {
	Upload    Upload
	Parts     []PartInfo
	Truncated bool
	Next      int // last part number of this page
}

// Bucket is a bucket as the control state has it. It is a value: a change makes a new one.
type Bucket struct {
	ID          BucketID          `json:"id"`
	Name        string            `json:"name"`
	CreatedUnix int64             `json:"created"` // milliseconds
	Owner       string            `json:"owner"`   // access key id
	Policy      string            `json:"policy"`  // "copies=2", "ec=4+2"; "" is two copies
	Versioning  Versioning        `json:"versioning"`
	MinCopies   int               `json:"min_copies,omitempty"`
	Region      string            `json:"region,omitempty"`
	Properties  map[string]string `json:"properties,omitempty"` // documents kept for the S3 dialect

	// Compression is that of new writes: CompressionZstd, CompressionOff if a user has declined it, or "" for none.
	Compression string `json:"compression,omitempty"`
	// ExpectWriteSeconds is how long the bucket may go without a write before the cluster warns, or 0. While it is set,
	// WrittenUnix is when that began, or about when the last object was written. Writes do not change Revision.
	ExpectWriteSeconds int64 `json:"expect_write,omitempty"`
	WrittenUnix        int64 `json:"written,omitempty"` // milliseconds

	// Revision is the index of the last command that changed the bucket; a change names the one that
	// it saw.
	Revision ControlIndex `json:"revision,omitempty"`
	// Deleting is set while a delete finds out whether the bucket is empty: reads go on, a write is
	// refused with kind Unavailable, checked when it is applied, not only when it arrives.
	Deleting bool `json:"deleting,omitempty"`

	// Taking and removing snapshots changes these, but not Revision.
	Snapshots     []Snapshot   `json:"snapshots,omitempty"`     // oldest first
	Cut           Cut          `json:"cut,omitzero"`            // of the newest snapshot, even a removed one
	Freeze        *Freeze      `json:"freeze,omitempty"`        // nil unless a snapshot is being taken
	Unsnapshotted ControlIndex `json:"unsnapshotted,omitempty"` // of the last removal of a snapshot

	// At is set in the copy that a request gets if it names a snapshot. The store ignores it.
	At *Snapshot `json:"-"`
}

// TagFilter selects the objects that have all of its tags. Names and values must match exactly.
type TagFilter []Pair

// Matches reports whether an object with these tags is selected.
func (f TagFilter) Matches(tags []Pair) bool {
	return !slices.ContainsFunc(f, func(want Pair) bool { return !slices.Contains(tags, want) })
}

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
