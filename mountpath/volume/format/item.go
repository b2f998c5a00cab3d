package format

import "github.com/ais/ais"

// ItemKind is what an Item is. The numbers are those that copies use among each other.
type ItemKind uint8

// The kinds of items.
const (
	ItemEntry     ItemKind = 1 // an object version that lives
	ItemMarker    ItemKind = 2 // a delete marker
	ItemTombstone ItemKind = 3
	ItemUpload    ItemKind = 4 // an open multipart upload
	ItemPart      ItemKind = 5 // a part of one
	ItemClosed    ItemKind = 6 // an upload completed or aborted, by the tombstone that closed it
)

// Item names one thing that a store holds: what a slot log lists, and what a name consists of.
type Item struct {
	Kind     ItemKind
	Copies   uint8 // of the bucket
	Bucket   ais.BucketID
	Name     string
	Version  ais.VersionID // of entries, markers, tombstones
	Upload   ais.WriteID   // of uploads, parts, closed uploads
	Part     uint32
	Modified ais.Stamp
	Created  ais.Stamp
	Size     int64  // bytes as clients sent them, those in extents included
	Hash     uint64 // of the payload, as in the record
}

// ChangeKind returns what the change feed calls an entry, delete marker or tombstone.
func (k ItemKind) ChangeKind() ais.ChangeKind {
	switch k {
	case ItemMarker:
		return ais.ChangeMarker
	case ItemTombstone:
		return ais.ChangeRemoved
	}
	return ais.ChangeWritten
}
