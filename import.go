package ais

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
