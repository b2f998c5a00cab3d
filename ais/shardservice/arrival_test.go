package shardservice

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/stripe"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/mountpath/volume/format"
)

// firstHead is a set of which only the first record's head is read.
type firstHead struct {
	volume.Shards
	head []byte
}

func (f firstHead) ReadShard(_ ais.VolumeID, p []byte, _ int64) error {
	copy(p, f.head)
	return nil
}

func TestAbsentWriterKeepsItsStripe(t *testing.T) {
	set := ais.MakeSetID(1, 2, 1)
	striped, _ := stripe.Of(set)
	head := format.AppendHead(nil, &format.Record{Type: format.TypeExtent, Write: ais.MakeWriteID(7, 1, 1), Stored: 1, Logical: 1})
	for _, c := range []struct {
		in   ais.VolumeID
		away ais.NodeID
		want bool
	}{{striped, 7, true}, {striped, 8, false}, {set.Volume(0), 7, false}} {
		format.Place(head, c.in, format.HeaderSize, format.HeaderSize)
		if got, err := writerAway(firstHead{head: head}, set, []ais.NodeID{c.away}); err != nil || got != c.want {
			t.Errorf("%+v: got %v, %v", c, got, err)
		}
	}
}
