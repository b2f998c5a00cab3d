package recode

import (
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

// journalMost bounds the entries of a journal, and so the reply of changesCall.
const journalMost = 8192

// journal is the latest losses of live bytes in this target's stores. Every owner reads it from its own position, because
// a store does not know who owns a set. It is only a hint: the owners' sweeps find what it misses.
type journal struct {
	mu      sync.Mutex
	end     position
	entries []shrinkage
}

// read returns what has happened since a position.
func (j *journal) read(stores map[ais.MountpathID]*volume.Store, since position) changes {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.end.Life == 0 {
		j.end.Life = rand.Uint64() | 1
	}
	j.collect(stores)
	unread := j.end.Count
	if since.Life == j.end.Life {
		unread -= min(since.Count, unread)
	}
	kept := uint64(len(j.entries))
	reply := changes{End: j.end, Sets: slices.Clone(j.entries[kept-min(unread, kept):])}
	if unread > kept && since.Life != 0 { // an owner that has just started expects no history
		reply.Sets = append(reply.Sets, shrinkage{})
	}
	return reply
}

func (j *journal) collect(stores map[ais.MountpathID]*volume.Store) {
	lost := map[ais.SetID]int64{}
	for _, st := range stores {
		sets, all := st.TakeShrunkSets()
		for set, bytes := range sets {
			lost[set] += bytes
		}
		if !all {
			lost[0] = 0
		}
	}
	for set, bytes := range lost {
		j.entries = append(j.entries, shrinkage{Set: uint64(set), Bytes: bytes})
	}
	j.end.Count += uint64(len(lost))
	j.entries = slices.Delete(j.entries, 0, max(0, len(j.entries)-journalMost))
}
