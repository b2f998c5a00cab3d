package shard

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/space"
)

func TestTableMustCoverWhatIsTaken(t *testing.T) {
	f, body := openOn(t, disk.NewMem(disk.Options{})), alignedCopy(random(1, BlockSize+Align))
	v := ais.MakeSetID(1, 2, 1).Volume(0)
	w, err := f.CreateFor(space.Client, "a shard", v, int64(len(body)))
	if err != nil {
		t.Fatal(err)
	}
	defer w.Abort()
	var table Table
	table.Add(body[:BlockSize])
	if err := w.TakeHashed(body, table); !ais.IsKind(err, ais.Invalid) {
		t.Fatalf("with one hash for two blocks: got %v, want Invalid", err)
	}
	table.Add(body[BlockSize:])
	if err := w.TakeHashed(body, table); err != nil {
		t.Fatal(err)
	}
	if err := w.Finish(t.Context()); err != nil { // it reads the shard back
		t.Fatal(err)
	}
}
