package diskset

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/volume"
	"github.com/ais/ais/volume/format"
)

// allEnded is volume.Writers with one answer.
type allEnded bool

func (ended allEnded) Ended(ais.WriteID) bool { return bool(ended) }

func onlyExtent(w ais.WriteID) []byte {
	payload := make([]byte, ais.BlockSize)
	head := format.AppendHead(nil, &format.Record{Type: format.TypeExtent, Bucket: 1, Key: []byte("key"), Write: w,
		Stored: ais.BlockSize, Logical: ais.BlockSize, PayloadHash: format.HashBlock(payload)})
	format.Place(head, 0, 0, 0)
	return append(head, payload...)
}

// The record of a multipart object follows its last part, and does not come at all if the object is deleted meanwhile.
func TestCopiedExtentsWaitForTheirRecordAsLongAsTheCopyGoesOn(t *testing.T) {
	ways := map[string]func(*testing.T, *volume.Store, ais.WriteID) error{
		"intake": func(t *testing.T, st *volume.Store, w ais.WriteID) error {
			read := func(ais.WriteID, uint32) ([]byte, error) { return onlyExtent(w), nil }
			return BringWrites(t.Context(), st, []volume.WriteRange{{Write: w, Extents: 1}}, true, read)
		},
		"pre-copy": func(t *testing.T, st *volume.Store, w ais.WriteID) error {
			f := volume.NewFiller(st)
			_, err := f.Add(t.Context(), [][]byte{onlyExtent(w)}, nil)
			must(t, err)
			_, err = f.Commit(t.Context())
			return err
		},
	}
	for name, copyPart := range ways {
		for _, ended := range []allEnded{false, true} {
			t.Run(fmt.Sprintf("%s, writer ended %t", name, ended), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { checkCopyOfParts(t, ended, copyPart) })
			})
		}
	}
}

func checkCopyOfParts(t *testing.T, writers volume.Writers, copyPart func(*testing.T, *volume.Store, ais.WriteID) error) {
	const idle, between, parts = 5 * time.Second, 4 * time.Minute, 5 // idle is that of a requested vacuum
	st := runStore(t, disk.NewMem(disk.Options{}))
	part := func(i uint64) ais.WriteID { return ais.MakeWriteID(2, 1, i+1) }
	keptAfter := func(pause time.Duration) (kept uint64) {
		must(t, flow.Sleep(t.Context(), pause))
		volume.NewSweep(st).With(writers).DropAbandoned(idle)
		for i := range uint64(parts) {
			here, err := st.HasExtent(part(i), 0)
			must(t, err)
			if here {
				kept++
			}
		}
		return kept
	}
	for i := range uint64(parts) {
		must(t, copyPart(t, st, part(i)))
		if got := keptAfter(between); got != i+1 {
			t.Fatalf("%d of the first %d parts are kept", got, i+1)
		}
	}
	if got := keptAfter(between); got != 0 {
		t.Errorf("%d parts are kept after the copy, want none", got)
	}
}
