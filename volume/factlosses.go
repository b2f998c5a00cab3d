package volume

import (
	"maps"
	"slices"

	"github.com/ais/ais"
)

// loss is what was lost with a volume: marks of the slots that are older are void, and only what came under
// version or a later map is sure to be here.
type loss struct {
	volume  ais.VolumeID
	lsn     ais.LSN
	version ais.MapVersion
	slots   *ais.SlotSet
}

// learnLoss takes a loss that is on disk into memory.
func (t *systemState) learnLoss(l *loss) (gone [][]byte) {
	if old := t.losses[l.volume]; old == nil || old.lsn < l.lsn {
		t.losses[l.volume] = l
	}
	t.pending = slices.DeleteFunc(t.pending, func(p *loss) bool { return p.volume == l.volume && p.lsn <= l.lsn })
	return t.voidMarks(l.slots, l.lsn)
}

func (t *systemState) allLosses() []*loss {
	return append(slices.Collect(maps.Values(t.losses)), t.pending...)
}

// noteLossesAtOpen ends the findings of recovery.
func (s *Store) noteLossesAtOpen() {
	s.systemMu.Lock()
	defer s.systemMu.Unlock()
	for _, l := range s.system.allLosses() {
		s.system.lossAtOpen = max(s.system.lossAtOpen, l.lsn)
	}
}
