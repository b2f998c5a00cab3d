package diskset

import (
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/precopy"
)

// DiskStatus has the fields of target.MountStatus.
type DiskStatus struct {
	Path                             *mountpath.Path
	Stats                            volume.Stats
	Err                              error
	Leaving, Waiting, Failed, Missed int
	Withheld                         int
}

// BriefStatus is Status without Leaving, Waiting and Failed, for which each slot that is astray must be judged.
func (s *Set) BriefStatus() []DiskStatus { return s.views.current().briefStatus() }

func (st *state) briefStatus() []DiskStatus {
	all := make([]DiskStatus, len(st.disks))
	for i, d := range st.disks {
		store, err := d.Serving()
		all[i] = DiskStatus{Path: d.Path, Err: err}
		if err == nil {
			all[i].Stats = store.Stats()
			all[i].Withheld = d.withheld.Objects()
		}
		if loss := st.arrangement.MissedOf(d.Path.ID); loss != nil {
			all[i].Missed = loss.Slots.Count()
		}
	}
	return all
}

// Status returns the state of all mountpaths.
func (s *Set) Status() []DiskStatus {
	st := s.views.current()
	waiting, failing := s.resilver.progress.stuck()
	all := st.briefStatus()
	byDisk := map[*Disk]*DiskStatus{}
	for i, d := range st.disks {
		byDisk[d] = &all[i]
	}
	for slot := range st.arrangement.Astray().All() {
		v := s.View(slot, 1) // it may be of a later layout
		for i, d := range v.state.live {
			status := byDisk[d]
			if status == nil || !v.Leaves(i) {
				continue
			}
			status.Leaving++
			if waiting.Has(slot) {
				status.Waiting++
			}
			if failing.Has(slot) {
				status.Failed++
			}
		}
	}
	return all
}

// ResilverStatus has the fields of target.ResilverStatus.
type ResilverStatus struct {
	Epoch                     ais.Epoch
	Run                       uint64
	Start, End                time.Time
	SlotsTotal, SlotsDone     int
	Objects, Bytes            int64
	SlotsWaiting, SlotsFailed int
	Err                       string
	Unreadable                map[ais.BucketID][]string
}

func (s ResilverStatus) running() bool { return !s.Start.IsZero() && s.End.IsZero() }

// Resilver returns the status of the newest run.
func (s *Set) Resilver() ResilverStatus { return s.resilver.progress.snapshot() }

// Resilvering reports whether slots are moving.
func (s *Set) Resilvering() bool {
	status := s.Resilver()
	return status.running() && status.SlotsDone < status.SlotsTotal
}

// progress is what the resilver reports about its newest run. The resilver bases no move on it.
type progress struct {
	mu      sync.Mutex
	status  ResilverStatus // without the sizes of the two sets
	waiting ais.SlotSet    // for a backfill or a settled map, when the last pass began
	failing ais.SlotSet    // their last attempt has failed

	withAdvance int // SlotsDone, with what the pre-copy amounts to

	blockedPasses int // consecutive passes that only unreadable objects have held up
}

// blockedPassesMax is after how many of those the objects are named. A pass has the other replicas repair what it could
// not read, which only the next one shows.
const blockedPassesMax = 5

func (p *progress) snapshot() ResilverStatus {
	p.mu.Lock()
	defer p.mu.Unlock()
	status := p.status
	status.SlotsDone = precopy.ShownDone(status.SlotsDone, p.withAdvance, status.SlotsTotal)
	status.SlotsWaiting = p.waiting.Count()
	status.SlotsFailed = p.failing.Count()
	return status
}

func (p *progress) stuck() (waiting, failing ais.SlotSet) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.waiting, p.failing
}

// setBusy records how many slots remain. It begins a run if there is none of this incarnation.
func (p *progress) setBusy(now time.Time, epoch ais.Epoch, remaining int) (wasIdle bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	wasIdle = !p.status.running()
	if wasIdle || p.status.Epoch != epoch {
		p.status = ResilverStatus{Epoch: epoch, Run: p.status.Run + 1, Start: now}
		p.withAdvance = 0
		p.blockedPasses = 0
	}
	p.status.SlotsTotal = p.status.SlotsDone + remaining
	return wasIdle
}

// setIdle ends the run, if there is one.
func (p *progress) setIdle(now time.Time) (wasBusy bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.status.running() {
		return false
	}
	p.status.End = now
	p.status.Err = ""
	p.status.Unreadable = nil
	p.waiting = ais.SlotSet{}
	p.failing = ais.SlotSet{}
	return true
}

func (p *progress) setWaiting(slots *ais.SlotSet) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.waiting = *slots
}

func (p *progress) addCopied(g Gain) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.status.Objects += g.Objects
	p.status.Bytes += g.Bytes
}

func (p *progress) setAdvance(slots int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.withAdvance = p.status.SlotsDone + slots
}

func (p *progress) addFailure(slot ais.Slot, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.failing.Add(slot)
	p.status.Err = err.Error()
}

// setUnreadable takes the keys that alone have held up a pass, or nil. It reports whether they are newly named.
func (p *progress) setUnreadable(keys map[ais.BucketID][]string) (named bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.status.Unreadable = nil
	if keys == nil {
		p.blockedPasses = 0
		return false
	}
	p.blockedPasses++
	if p.blockedPasses >= blockedPassesMax {
		p.status.Unreadable = keys
	}
	return p.blockedPasses == blockedPassesMax
}

func (p *progress) addMoved(slots []ais.Slot) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.status.SlotsDone += len(slots)
	for _, slot := range slots {
		p.failing.Remove(slot)
	}
	if p.failing.Count() == 0 {
		p.status.Err = ""
	}
}
