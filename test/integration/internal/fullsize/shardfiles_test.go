package fullsize

import (
	"encoding/binary"
	"errors"
	"os"
	"time"

	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/mountpath/volume/format"
)

// linksMax is below the 65,000 names that ext4 allows a file.
const linksMax = 60_000

// writeShards gives the disk of a stopped node its first shards, and their catalog. Shards of one size are links to a
// file that is all hole, so a node that reads one finds it damaged.
func writeShards(n *node, shards []shard.Header) error {
	err := os.MkdirAll(n.data("shards"), 0o700)
	if err != nil {
		return err
	}
	originals := map[int64]string{} // by size
	var catalog []byte
	for i, h := range shards {
		if i%linksMax == 0 {
			clear(originals)
		}
		path := n.data("shards", h.Volume.String()+".shard")
		original, ok := originals[h.Size]
		if ok {
			err = os.Link(original, path)
		} else {
			originals[h.Size] = path
			err = errors.Join(os.WriteFile(path, nil, 0o600), os.Truncate(path, h.FileSize()))
		}
		if err != nil {
			return err
		}
		catalog = appendCatalogEntry(catalog, h)
	}
	return os.WriteFile(n.data("shards.catalog"), catalog, 0o600)
}

func appendCatalogEntry(catalog []byte, h shard.Header) []byte {
	start := len(catalog)
	for _, field := range []uint64{uint64(h.Volume), uint64(h.FileSize()), uint64(h.Size), uint64(time.Now().UnixNano())} {
		catalog = binary.LittleEndian.AppendUint64(catalog, field)
	}
	return binary.LittleEndian.AppendUint64(catalog, format.HashBlock(catalog[start:]))
}
