package backfill

import (
	"context"
	"time"

	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/target/internal/diskset"
)

// A pass that does not fit is followed by a rest, because the next would fetch the same data in vain. It lasts restFactor
// times as long as the pass, within bounds: other slots may only have waited for their home.
const (
	restFactor = 20
	restMin    = 5 * time.Second
	restMax    = time.Minute
)

// outset is the state of the disks at the beginning of a pass.
type outset struct {
	disks   *diskset.Set
	at      time.Time
	version uint64
	room    map[*space.Account]int64 // of the nearly full disks
}

func newOutset(disks *diskset.Set) outset {
	o := outset{disks: disks, at: time.Now(), version: disks.Version(), room: map[*space.Account]int64{}}
	for _, store := range disks.Stores() {
		if account := store.Space(); account.Tight() {
			o.room[account] = roomForReplicas(account)
		}
	}
	return o
}

// rest ends early once another pass might get further.
func (o outset) rest(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, min(max(restMin, restFactor*time.Since(o.at)), restMax))
	defer cancel()
	for ctx.Err() == nil && !o.changed() {
		_ = flow.Sleep(ctx, RetrySoon)
	}
}

// changed reports whether a disk has more room, or the map, the disks or their claims are no longer the same.
func (o outset) changed() bool {
	for account, before := range o.room {
		if roomForReplicas(account) > before {
			return true
		}
	}
	return o.disks.Version() != o.version
}

func roomForReplicas(a *space.Account) int64 { return a.Room(a.ForReplica(0)) }
