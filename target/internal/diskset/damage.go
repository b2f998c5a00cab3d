package diskset

import (
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

// knownDamageMax bounds a knownDamage. With one more place, it forgets the others.
const knownDamageMax = 4096

// knownDamage is the damage that one store has reported. The zero value is empty.
type knownDamage struct {
	mu     sync.Mutex
	places map[damagedPlace]bool
}

type damagedPlace struct {
	kind   volume.EventKind
	volume ais.VolumeID
	offset int64
}

// add reports whether an event tells something new.
func (k *knownDamage) add(e volume.Event) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	place := damagedPlace{e.Kind, e.Volume, e.Offset}
	if k.places[place] {
		return false
	}
	if k.places == nil || len(k.places) == knownDamageMax {
		k.places = map[damagedPlace]bool{}
	}
	k.places[place] = true
	return true
}
