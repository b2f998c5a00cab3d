package target

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/target/precopy"
	"github.com/ais/ais/target/replica"
)

// joinWithManySlots lets a second node copy one object in each of many slots, and returns how many scans that took.
func joinWithManySlots(t *testing.T, slots, copies int, prepare func(*teller)) (scans int64) {
	var keys []string
	for i := range slots {
		keys = append(keys, fmt.Sprint("k", i))
	}
	tell(t, 1, copies, keys, func(s *teller) {
		for _, key := range keys {
			s.put(key, "v"+key)
		}
		s.sleep(2 * stableEvery)
		prepare(s)
		s.fill(false)
		joined := s.join()
		s.follows()
		s.sleep(townLife) // for the takeover
		s.fill(true)
		s.settled()
		scans = s.links.scans.Load()
		var held int64
		for _, key := range keys {
			if slices.Contains(s.group(key), joined) {
				held++
			}
		}
		var received int64
		for v := range s.Newest().Version() + 1 {
			status, _ := joined.target.Rebalance(v)
			received += status.ObjRcv
		}
		if held == 0 || received != held {
			t.Errorf("the new node counts %d objects, want %d", received, held)
		}
	})
	return scans
}

func TestBackfillFetchesManySlotsInOneCall(t *testing.T) {
	const slots = 200
	for copies := 1; copies <= 2; copies++ {
		if scans := joinWithManySlots(t, slots, copies, func(*teller) {}); scans > slots/5 {
			t.Errorf("%d copies: %d slots took %d scans, want at most %d", copies, slots, scans, slots/5)
		}
	}
}

func TestBackfillFetchesWhatAPrecopyDidNotDeliver(t *testing.T) {
	for name, edit := range map[string]func(context.Context, *precopy.Page){
		"omitted": func(_ context.Context, p *precopy.Page) { p.Items = p.Items[:len(p.Items)/2] },
		"damaged": func(_ context.Context, p *precopy.Page) {
			for _, it := range p.Items {
				it.Records[0][len(it.Records[0])-1] ^= 1
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			joinWithManySlots(t, 20, 2, func(s *teller) { s.links.editPage.Store(&edit) })
		})
	}
}

func TestBulkScanIsBoundedAndChecked(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		s.fill(false)
		s.addNode()
		source, one := s.nodes[1].target, replica.SlotCopies{Slot: s.slot(s.key), Copies: 2}
		scan := func(slots ...replica.SlotCopies) (*replica.ScannedSlots, error) {
			return source.ScanSlots(s.ctx, 2, &replica.ScanSlots{Map: s.Newest().Version(), Bytes: 1, Slots: slots})
		}
		if reply, err := scan(one, one); err != nil || len(reply.Pages) != 1 || len(reply.Pages[0].Records[0]) != 1 || reply.Busy {
			t.Errorf("with room for one byte: got %+v, %v, want one page with its record from an idle source", reply, err)
		}
		s.wantValue("old", 1)
		if reply, err := scan(one); err != nil || reply.Busy {
			t.Errorf("after a client's read: got %+v, %v, want no reason for an older release to slow down", reply, err)
		}
		s.wantAcknowledged(s.startPut(2, "new"))
		if reply, err := scan(one); err != nil || len(reply.Pages[0].Items) != 1 || len(reply.Pages[0].Records) != 0 {
			t.Errorf("after a write under the current map: got %+v, %v, want its item without a record", reply, err)
		}
		for _, slots := range [][]replica.SlotCopies{nil, {{Copies: 0}}, {one, {Copies: ais.CopiesMax + 1}}, slices.Repeat([]replica.SlotCopies{one}, 1<<16)} {
			if _, err := scan(slots...); !ais.IsKind(err, ais.Invalid) {
				t.Errorf("%d slots: got %v, want Invalid", len(slots), err)
			}
		}
	})
}

func TestOnlyASecondReadDuringABackfillStoresTheObject(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		scans := s.links.hold(scanMessages, 2, 1)
		s.addNode()
		s.await("node 2 backfills", time.Minute, func() bool { return scans.latest() != nil })
		for want := range 2 {
			if s.wantValue("old", 2); len(s.stored(2)) != want {
				t.Errorf("after read %d: node 2 stores %v, want %d records", want+1, s.stored(2), want)
			}
		}
	})
}
