package volume

import (
	"context"
	"errors"
	"log/slog"
	"testing"

	"github.com/cockroachdb/pebble/v2"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// A slot that seems empty is taken to have no outdated records, so a restored disk would bring deleted objects back.
func TestRefilledSlotIsHeldAfterAnInterruptedDrop(t *testing.T) {
	const slot = 7
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	o := Options{FS: disk.OS(), Dir: t.TempDir(), Cluster: 1, Target: 2, Mountpath: 3, Clock: NewClock(2, 1, 1, 1),
		Slot: func(ais.BucketID, string) ais.Slot { return slot }, Copies: func(ais.BucketID) uint8 { return 1 },
		Config: DefaultConfig(), Logger: slog.New(slog.DiscardHandler), Now: func() int64 { return 1 }}
	s, err := Open(t.Context(), o)
	must(err)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()
	must(s.GiveUp(ctx, slotsOf(slot), nil, 1))
	_, err = putObject(s, testBucket, "new", []byte("value"), false)
	must(err)
	stop()
	must(<-ended)

	// The dropper has not come to the slot, as far as the index knows.
	o.Clock = NewClock(2, 2, 1, 1)
	s, err = Open(t.Context(), o)
	must(err)
	must(errors.Join(s.db.Set(dropKey(nil, s.facts.Floor(slot)), []byte{0, 0}, pebble.NoSync), s.flushIndex(), s.Close()))

	o.Clock = NewClock(2, 3, 1, 1)
	s, err = Open(t.Context(), o)
	must(err)
	defer func() { must(s.Close()) }()
	if s.Dropping() != 1 {
		t.Fatalf("got %d slots to drop, want 1", s.Dropping())
	}
	if s.Ledger().Entry(slot).Counts == 0 || !s.kept().Has(slot) {
		t.Error("the slot counts as empty")
	}
}
