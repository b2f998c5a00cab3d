package serverimport

import "sync"

// Step is what an import is doing.
type Step string

// The steps, in their order. Several buckets go through the last three at once.
const (
	StepRead    Step = "reading"
	StepUsers   Step = "importing users"
	StepCopy    Step = "copying"
	StepCompare Step = "comparing"
	StepDone    Step = "finished"
)

// Progress says how far an import is. Step and Bucket are those of the latest change, and the figures those of all buckets.
type Progress struct {
	Step   Step
	Bucket string

	Buckets, BucketsTotal int
	Bytes, BytesTotal     int64 // Bytes includes what earlier runs have copied
}

// meter reports progress, one call at a time. It is safe for concurrent use.
type meter struct {
	report func(Progress) // may be nil

	mu  sync.Mutex
	now Progress
}

func newMeter(report func(Progress), buckets int) *meter {
	return &meter{report: report, now: Progress{BucketsTotal: buckets}}
}

// change reports a step. edit may be nil.
func (m *meter) change(step Step, bucket string, edit func(*Progress)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.now.Step = step
	m.now.Bucket = bucket
	if edit != nil {
		edit(&m.now)
	}
	if m.report != nil {
		m.report(m.now)
	}
}
