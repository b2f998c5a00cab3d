package target

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

// Refers says of each set whether anything here needs it. Where a mountpath does not serve, has paused, or is lost with entries that
// may exist nowhere else, the answer is yes. For the id 0 it is yes while any slot is missed: live records must not move to
// other sets then, because the disk may return with their old locations.
func (t *Target) Refers(sets []ais.SetID) []bool {
	absent := t.disks.AbsentSinceStart()
	unknown := len(t.disks.Paused()) > 0
	arrangement, live := t.disks.Live()
	missed := len(arrangement.Missed) > 0
	if missed && !t.lost.existElsewhere(t.vouchedNow()) {
		unknown = true
	}
	needed := make([]bool, len(sets))
	for _, d := range live {
		store := d.Store()
		if store == nil {
			unknown = true
			continue
		}
		for i, refers := range store.Refers(sets) {
			needed[i] = needed[i] || refers
		}
	}
	unknown = unknown || len(t.disks.Paused()) > 0 // one may have paused meanwhile
	absent = max(absent, t.disks.AbsentSinceStart())
	for i, set := range sets {
		needed[i] = needed[i] || unknown || missed && set == 0 || t.packer.Has(set) || absentMayRefer(t, absent, set)
	}
	return needed
}

// absentMayRefer reports whether the disks without which the only target has started may have the last entry of a set.
// For the id 0 it reports whether that holds for any set.
//
// An entry has one replica more than its set has parity shards. So with ec=4+2 and two disks absent, one replica may be
// left, which may have lost the entry as a torn write before the start. The shards must then stay until a disk returns
// and withholds the object, or is detached. In a larger cluster that takes faults on several nodes, and the rule would
// let one node keep the space of all.
func absentMayRefer(t *Target, absent int, set ais.SetID) bool {
	if absent == 0 || len(t.Map().Members()) > 1 {
		return false
	}
	if set != 0 {
		_, parity, _ := set.Shape()
		return absent >= parity
	}
	return slices.ContainsFunc(t.disks.Stores(), func(store *volume.Store) bool {
		return slices.ContainsFunc(store.CodedTotals(), func(code volume.CodedTotal) bool { return absent >= code.Parity })
	})
}
