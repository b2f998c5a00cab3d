package volume

import (
	"encoding/binary"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/stripe"
	"github.com/ais/ais/mountpath/volume/format"
)

// StripeWriter returns the target that wrote a striped set, and 0 for any other set. The checksum of the first record
// tells them apart, since it covers the volume id.
func StripeWriter(shards Shards, set ais.SetID) (ais.NodeID, error) {
	head := make([]byte, format.HeadFixed)
	if err := shards.ReadShard(set.Volume(0), head, headerEnd); err != nil {
		return 0, err
	}
	v, ok := stripe.Of(set)
	if rec, _, err := format.DecodeHead(head, v, headerEnd); ok && err == nil {
		return ais.NodeID(binary.BigEndian.Uint64(rec.Write[:])), nil
	}
	return 0, nil
}

// recordsOf returns the volume with the records of a data shard whose body has that size, and its size. All records of
// a striped set count as those of its first shard.
func recordsOf(shards Shards, v ais.VolumeID, size int64) (ais.VolumeID, int64, error) {
	set, i := v.Shard()
	if writer, err := StripeWriter(shards, set); writer == 0 {
		return v, size, err
	}
	if i > 0 {
		return v, 0, nil
	}
	data, _, _ := set.Shape()
	v, _ = stripe.Of(set)
	return v, size/stripe.Block*stripe.Block*int64(data) + size%stripe.Block, nil
}
