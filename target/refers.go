package target

import "github.com/ais/ais"

// Refers says of each set whether anything here needs it. Where a mountpath does not serve, has paused, or is lost with entries that
// may exist nowhere else, the answer is yes. For the id 0 it is yes while any slot is missed: live records must not move to
// other sets then, because the disk may return with their old locations.
func (t *Target) Refers(sets []ais.SetID) []bool {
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
	for i, set := range sets {
		needed[i] = needed[i] || unknown || missed && set == 0 || t.packer.Has(set)
	}
	return needed
}
