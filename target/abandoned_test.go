package target

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/target/replica"
)

func TestBodyOfAnEndedWriterIsFreed(t *testing.T) {
	sweep := func(s *script) {
		for at := range s.nodes[1].target.Stores() {
			w, err := s.nodes[1].target.Sweep(at)
			if err == nil {
				_, err = w.Garbage(s.ctx, func() {})
			}
			if err != nil {
				s.t.Fatal(err)
			}
		}
	}
	for name, free := range map[string]func(*script){
		"down":      func(s *script) { s.setState(cmap.Down, 2); sweep(s) },
		"restarted": func(s *script) { s.revive(2); sweep(s) },
		"by itself": func(s *script) { s.revive(2); s.sleep(abandonedAfter + 2*purgeEvery) },
	} {
		t.Run(name, func(t *testing.T) {
			runScript(t, 2, 2, func(s *script) {
				const size = ais.BlockSize
				held := func() (live int64) {
					for _, st := range s.nodes[1].target.Stores() {
						live += st.Stats().Live
					}
					return live
				}
				payload, receiver := content("new", size), s.nodes[1].target
				r := format.Record{Type: format.TypeExtent, Slot: receiver.slotOf(s.b.ID, s.key), Bucket: s.b.ID, Key: []byte(s.key),
					Write: ais.MakeWriteID(2, s.nodes[2].target.clock.Epoch(), 1), Stored: size, Logical: size, PayloadHash: format.HashBlock(payload)}
				head := format.AppendHead(nil, &r)
				format.Place(head, 0, 0, 0)
				if err := receiver.Extent(s.ctx, 2, &replica.Extent{Slot: r.Slot, Copies: 2, Write: r.Write, Record: append(head, payload...), Last: true}); err != nil {
					t.Fatal(err)
				}
				if sweep(s); held() < size {
					t.Errorf("while the writer runs, the replica has %d live bytes, want the body of %d", held(), size)
				}
				s.nodes[2].crash(disk.LoseAll)
				if free(s); held() >= size {
					t.Errorf("the replica still has %d live bytes", held())
				}
			})
		})
	}
}

// A home sends a replica all parts of a multipart object before its record, whoever has written them.
func TestResentPartsWaitForTheLastOne(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		const size, parts = ais.BlockSize, 3
		payload, receiver := content("part", size), s.nodes[1].target
		for i := range uint64(parts) {
			r := format.Record{Type: format.TypeExtent, Slot: receiver.slotOf(s.b.ID, s.key), Bucket: s.b.ID, Key: []byte(s.key),
				Write: ais.MakeWriteID(9, 1, i+1), Stored: size, Logical: size, PayloadHash: format.HashBlock(payload)}
			head := format.AppendHead(nil, &r)
			format.Place(head, 0, 0, 0)
			x := &replica.Extent{Slot: r.Slot, Copies: 2, Epoch: replica.EpochOwed, Write: r.Write, Record: append(head, payload...), Last: true}
			if err := receiver.Extent(s.ctx, 2, x); err != nil {
				t.Fatal(err)
			}
			s.sleep(abandonedAfter)
		}
		var live int64
		for _, st := range receiver.Stores() {
			live += st.Stats().Live
		}
		if live < parts*size {
			t.Errorf("the replica has %d live bytes, want %d parts of %d", live, parts, size)
		}
	})
}
