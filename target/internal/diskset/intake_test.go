package diskset

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/mountpath/volume/format"
)

// allEnded is volume.Writers with one answer.
type allEnded bool

func (ended allEnded) Ended(ais.WriteID) bool { return bool(ended) }

func onlyExtent(slot ais.Slot, w ais.WriteID) []byte {
	payload := make([]byte, ais.BlockSize)
	head := format.AppendHead(nil, &format.Record{Type: format.TypeExtent, Slot: slot, Bucket: 1, Key: []byte("key"), Write: w,
		Stored: ais.BlockSize, Logical: ais.BlockSize, PayloadHash: format.HashBlock(payload)})
	format.Place(head, 0, 0, 0)
	return append(head, payload...)
}

// partCopier copies a part of one extent to a store.
type partCopier func(*testing.T, *volume.Store, ais.Slot, ais.WriteID)

var partCopiers = map[string]partCopier{
	"intake": func(t *testing.T, st *volume.Store, slot ais.Slot, w ais.WriteID) {
		read := func(ais.WriteID, uint32) ([]byte, error) { return onlyExtent(slot, w), nil }
		must(t, BringWrites(t.Context(), st, []volume.WriteRange{{Write: w, Extents: 1}}, true, read))
	},
	"pre-copy": func(t *testing.T, st *volume.Store, slot ais.Slot, w ais.WriteID) {
		f := volume.NewFiller(st)
		_, err := f.Add(t.Context(), [][]byte{onlyExtent(slot, w)}, nil)
		must(t, err)
		_, err = f.Commit(t.Context())
		must(t, err)
	},
}

// The record of a multipart object follows its last part, and does not come at all if the object is deleted meanwhile.
func TestCopiedExtentsWaitForTheirRecordAsLongAsTheCopyGoesOn(t *testing.T) {
	for name, copyPart := range partCopiers {
		for _, ended := range []allEnded{false, true} {
			t.Run(fmt.Sprintf("%s, writer ended %t", name, ended), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { checkCopyOfParts(t, ended, copyPart) })
			})
		}
	}
}

func checkCopyOfParts(t *testing.T, writers volume.Writers, copyPart partCopier) {
	const (
		idle           = 5 * time.Second // that of a requested vacuum
		between, parts = 4 * time.Minute, 5
		idleMost       = 2*between + time.Minute // stands for the day, which the whole copy exceeds
	)
	st := runStore(t, disk.NewMem(disk.Options{}))
	holds := func(w ais.WriteID) bool {
		here, err := st.HasExtent(w, 0)
		must(t, err)
		return here
	}
	part := func(i uint64) ais.WriteID { return ais.MakeWriteID(2, 1, i+1) }
	keptAfter := func(pause time.Duration) (kept uint64) {
		must(t, flow.Sleep(t.Context(), pause))
		st.DropIdleWrites(idleMost.Milliseconds())
		volume.NewSweep(st).With(writers).DropAbandoned(idle)
		for i := range uint64(parts) {
			if holds(part(i)) {
				kept++
			}
		}
		return kept
	}
	abandoned := part(parts)
	copyPart(t, st, 1, abandoned)
	for i := range uint64(parts) {
		copyPart(t, st, 2, part(i))
		if got := keptAfter(between); got != i+1 {
			t.Fatalf("%d of the first %d parts are kept", got, i+1)
		}
	}
	if holds(abandoned) {
		t.Error("the copy keeps an abandoned extent of another slot")
	}
	if got := keptAfter(between); got != 0 {
		t.Errorf("%d parts are kept after the copy, want none", got)
	}
}
