package target

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/target/internal/neighbor"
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
			return source.ScanSlots(s.ctx, 2, &replica.ScanSlots{Map: s.Newest().Version(), Slots: slots})
		}
		reply, err := scan(one, one)
		if err != nil || len(reply.Pages) != 2 || len(reply.Pages[0].Items) != 1 || len(reply.Pages[0].Records) != 0 {
			t.Errorf("got %+v, %v, want two pages with an item and no record", reply, err)
		}
		s.keepVersions()
		s.putVersions(2, 4)
		reply, err = scan(slices.Repeat([]replica.SlotCopies{one}, neighbor.BulkScansMax)...)
		if err != nil {
			t.Fatal(err)
		}
		pageBytes := len(reply.Pages[0].Items) * itemBytes
		if got, want := len(reply.Pages), (neighbor.ScanBytes+pageBytes-1)/pageBytes; got != want {
			t.Errorf("got %d pages of %d bytes, want %d", got, pageBytes, want)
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
