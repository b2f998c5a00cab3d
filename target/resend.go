package target

import (
	"context"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/volume"
)

// resendCount counts the work of givePayload.
type resendCount struct{ payloads, bytes atomic.Int64 }

// Resends reports how often, since the target was opened, a replica received a record without its payload and this
// target sent the payload from disk, and how many bytes it sent. Both stay zero while no node, disk or connection
// changes.
func (t *Target) Resends() (payloads, bytes int64) {
	return t.resends.payloads.Load(), t.resends.bytes.Load()
}

// givePayload sends a copy the extents that records refer to and it lacks.
func (t *Target) givePayload(ctx context.Context, slot ais.Slot, tn *tenure, to member, from *volume.Store, records []replica.Record) error {
	t.resends.payloads.Add(1)
	for _, r := range records {
		writes, err := volume.CommitWrites(r)
		if err != nil {
			return err
		}
		for _, x := range writes {
			for seq := range x.Extents {
				rec, err := from.ReadExtent(ctx, x.Write, seq, false)
				if err != nil {
					return err
				}
				if err := t.giveExtent(ctx, slot, tn, to, &replica.Extent{Write: x.Write, Record: rec, Last: seq == x.Extents-1}); err != nil {
					return err
				}
				t.resends.bytes.Add(int64(len(rec)))
			}
		}
	}
	return nil
}
