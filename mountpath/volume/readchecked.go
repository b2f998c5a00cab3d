package volume

import (
	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// RawShards is an optional extension of Shards.
type RawShards interface {
	// ReadShardRaw is ReadShard without the verification of the shard's blocks. The caller verifies the bytes, and
	// calls ReadShard if they are wrong.
	ReadShardRaw(v ais.VolumeID, p []byte, off int64) error
}

// readChecked reads len(p) bytes of a volume or shard, and returns the result of check. complete says that check verifies
// every byte that the caller uses.
func (s *Store) readChecked(f *file, p []byte, off int64, complete bool, check func() error) error {
	if complete && f.id.Coded() {
		return f.orMoved(readShardChecked(s.opt.Shards, f.id, p, off, check))
	}
	return f.readThen(p, off, check)
}

// readThen reads len(p) bytes, and returns the result of check.
func (f *file) readThen(p []byte, off int64, check func() error) error {
	if len(p) > 0 {
		if err := f.readFull(p, off); err != nil {
			return err
		}
	}
	return check()
}

// readShardChecked reads bytes that check verifies. The shard's own verification reads and hashes whole blocks, so it is
// used only after check has failed, to locate the damage and read around it.
func readShardChecked(shards Shards, v ais.VolumeID, p []byte, off int64, check func() error) (err error) {
	if len(p) == 0 {
		return check()
	}
	if raw, ok := shards.(RawShards); ok {
		if err = raw.ReadShardRaw(v, p, off); err == nil && check() == nil {
			return nil
		}
	}
	if err == nil {
		err = shards.ReadShard(v, p, off)
	}
	if err != nil {
		return ais.Errorf(ais.Unavailable, "volume %s: read %d bytes at %d: %w", v, len(p), off, err)
	}
	return check()
}

// verifyBlocks verifies whole blocks of a payload that begin at offset at.
func verifyBlocks(table *format.Table, at int64, blocks []byte) error {
	for b := 0; b < len(blocks); b += ais.BlockSize {
		if err := table.VerifyBlock(int(at/ais.BlockSize)+b/ais.BlockSize, blocks[b:min(b+ais.BlockSize, len(blocks))]); err != nil {
			return err
		}
	}
	return nil
}
