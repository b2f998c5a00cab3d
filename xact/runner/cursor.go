package runner

import (
	"encoding/json"

	"github.com/ais/ais"
	"github.com/ais/ais/xact"
)

// cursorFormat is the version of a cursor file. A file of another version is ignored, and its part starts over.
const cursorFormat = 1

const cursorSuffix = ".json"

// cursor is how far this target is with its part of a job.
type cursor struct {
	Format  int         `json:"format"`
	Report  xact.Report `json:"report"`
	Failure string      `json:"failure,omitempty"` // of an earlier pass
	// Of a kind that goes by slots, as ais.SlotSet.AppendTo writes them.
	Slots   []byte `json:"slots,omitempty"`   // of the pass under way
	Covered []byte `json:"covered,omitempty"` // by finished passes
}

// Cursors stores the position of each part, by job id. Losing one only repeats work.
type Cursors interface {
	// Load returns nil if there is none.
	Load(id string) ([]byte, error)
	Save(id string, cursor []byte) error
	// Prune removes the cursors of all jobs that keep does not want.
	Prune(keep func(id string) bool) error
}

// load restores the part from its cursor.
func (p *part) load() {
	store := p.runner.config.Cursors
	if store == nil {
		return
	}
	b, err := store.Load(p.job.ID)
	if b == nil && err == nil {
		return
	}
	var c cursor
	if err == nil {
		err = json.Unmarshal(b, &c)
	}
	slots, covered := &ais.SlotSet{}, &ais.SlotSet{}
	if err == nil && p.kind.BySlot {
		if slots, err = ais.ReadSlotSet(c.Slots); err == nil {
			covered, err = ais.ReadSlotSet(c.Covered)
		}
	}
	if err != nil || c.Format != cursorFormat || c.Report.ID != p.job.ID {
		p.runner.config.Log.Warn("unreadable job cursor, starting the part over", "job", p.job.ID, "format", c.Format, "err", err)
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if c.Report.Token, c.Report.Map = p.last.Token, 0; c.Report.Ended == 0 {
		c.Report.Stage = xact.Waiting
	}
	p.last, p.failure, p.covered = c.Report, c.Failure, *covered
	if p.kind.BySlot && c.Report.Ended == 0 {
		p.slots = slots
	}
}

// save writes the cursor. A failure costs only repeated work after a restart, so the part continues.
func (p *part) save() {
	store := p.runner.config.Cursors
	if store == nil {
		return
	}
	c := cursor{Format: cursorFormat, Report: p.report(), Failure: p.failure}
	if p.kind.BySlot {
		slots := p.slots
		if p.run.Task != nil {
			slots = p.run.Slots() // read after the report, so it holds no slot that the checkpoint does not cover
		}
		if slots == nil {
			slots = &ais.SlotSet{}
		}
		c.Slots, c.Covered = slots.AppendTo(nil), p.covered.AppendTo(nil)
	}
	b, err := json.Marshal(c)
	if err == nil {
		err = store.Save(p.job.ID, b)
	}
	if err != nil {
		p.runner.config.Log.Warn("cannot save job cursor", "job", p.job.ID, "err", err)
	}
}
