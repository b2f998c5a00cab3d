package watch

import (
	"time"

	"github.com/ais/ais"
)

//go:generate ../../../.ci/tool msgp -io=false -tests=false -unexported
//msgp:replace ais.BucketID with:uint64
//msgp:timezone utc

// Event is a change of an object.
type Event struct {
	Bucket     ais.BucketID `msg:"bucket"`
	BucketName string       `msg:"bucket_name"`
	Name       string       `msg:"name"`
	Key        string       `msg:"key"`
	Version    string       `msg:"version,omitempty"`
	ETag       string       `msg:"etag,omitempty"`
	Size       int64        `msg:"size,omitempty"`
	Sequencer  string       `msg:"sequencer"`
	Time       time.Time    `msg:"time"`

	ContentType string            `msg:"content_type,omitempty"`
	User        map[string]string `msg:"user,omitempty"`
}

// Cursor is a position in one target's journal. The zero value means "from now on".
type Cursor struct {
	Journal uint64 `msg:"journal"` // changes when the target restarts
	Next    uint64 `msg:"next"`
}

// Poll asks for the events of a bucket, or of all buckets if that is 0.
type Poll struct {
	Bucket ais.BucketID `msg:"bucket"`
	Cursor Cursor       `msg:"cursor"`
}

// Reply answers a Poll.
type Reply struct {
	Events  []Event `msg:"events"`
	Cursor  Cursor  `msg:"cursor"`
	Overrun bool    `msg:"overrun"` // events were dropped before they were read
}
