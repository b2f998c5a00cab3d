package feed

import "github.com/ais/ais"

//go:generate ../../.ci/tool msgp -io=false -tests=false
//msgp:replace Position with:[18]byte
//msgp:replace ais.BucketID with:uint64
//msgp:replace ais.ControlIndex with:uint64
//msgp:replace ais.MapVersion with:uint64
//msgp:replace ais.Slot with:uint16

// Query asks a target about the feed of a bucket. The target must have exactly this map, and at least this revision of
// the bucket.
type Query struct {
	Map      ais.MapVersion   `msg:"map"`
	Bucket   ais.BucketID     `msg:"bucket"`
	Revision ais.ControlIndex `msg:"revision"`

	Until Position `msg:"until"` // the watermark: the home assigns only later positions from now on
	After Position `msg:"after"`
	Limit int      `msg:"limit"` // 0 asks only for Part.Safe, which a home that is backfilling refuses
	Slots []byte   `msg:"slots"` // in a query for rows: an encoded ais.SlotSet
}

// Clock answers the first round.
type Clock struct {
	Now Position `msg:"now"` // at or after every position that the home has assigned
}

// Part is what one home contributes to a page.
type Part struct {
	Run
	// Safe is at most Query.Until, and before every write that the home has in flight.
	Safe Position `msg:"safe"`
	// State is the bucket's ais.PropertyFeed on the home after it has read the entries.
	State string `msg:"state"`
}

// Rows is what a target stores in slots whose home is backfilling, committed or not.
type Rows struct {
	Run
	Cut   ais.MapVersion `msg:"cut"`   // of the target's map
	Whole []byte         `msg:"whole"` // encoded ais.SlotSet: the target is a witness of all their replica sets
	Words []Word         `msg:"words"` // other slots for which it is a witness, in order
}

// Word says of which replica sets of a slot a target is a witness, as in replica.Word.
type Word struct {
	Slot   ais.Slot `msg:"slot"`
	Groups []bool   `msg:"groups"`
}
