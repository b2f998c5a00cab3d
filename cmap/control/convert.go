package control

import (
	"maps"
	"slices"

	"github.com/ais/ais"
)

// KindBucketConvert is the kind of BucketConvert.
const KindBucketConvert Kind = "bucket.convert"

const erasMax = 64 // bounds the changes of a bucket's copy count between two settled maps

// ConvertStep is a step of a policy change. docs/internals/redundancy.md explains the order.
type ConvertStep string

// The steps, in order. A change that keeps the copy count has only the last one.
const (
	ConvertSwitch    ConvertStep = "switch"    // new records get the new copy count
	ConvertRewritten ConvertStep = "rewritten" // all older records have been rewritten
	ConvertFinished  ConvertStep = "finished"  // no data is left in coded sets of another shape
)

// BucketConvert records a step of a policy change. Repeating a step has no effect.
type BucketConvert struct {
	ID     ais.BucketID     `json:"id"`
	Change ais.ControlIndex `json:"change"` // ais.CopyHistory.Pending
	Step   ConvertStep      `json:"step"`
}

// Kind implements Command.
func (BucketConvert) Kind() Kind { return KindBucketConvert }

func (c BucketConvert) check() error {
	if c.Change == 0 || c.Step != ConvertSwitch && c.Step != ConvertRewritten && c.Step != ConvertFinished {
		return ais.Errorf(ais.Invalid, "invalid step %.100q of policy change %d", c.Step, c.Change)
	}
	return nil
}

func (c BucketConvert) apply(next *View, _ ais.ControlIndex) (Result, error) {
	old := next.histories[c.ID]
	if old == nil || old.Pending != c.Change {
		return Result{}, ais.Errorf(ais.Precondition, "policy change %d of bucket %d is no longer pending", c.Change, c.ID)
	}
	h := *old
	switched := h.Last().Copies == h.Wanted
	switch {
	case c.Step == ConvertRewritten && !switched, c.Step == ConvertFinished && h.Rewriting():
		return Result{}, ais.Errorf(ais.Precondition, "policy change of bucket %d: step %q is out of order", c.ID, c.Step)
	case c.Step == ConvertFinished:
		h.Pending, h.Recode = 0, false
	case c.Step == ConvertSwitch && switched, !h.Rewriting():
		return Result{}, nil
	default:
		if _, err := next.moved(next.nodes.Touch()); err != nil {
			return Result{}, err
		}
		h.Eras = slices.Clone(h.Live(next.nodes.Settled()))
		if switched {
			h.Eras[len(h.Eras)-1].Done = next.nodes.Version()
		} else {
			h.Eras = append(h.Eras, ais.CopyEra{Copies: h.Wanted, Since: next.nodes.Version()})
		}
	}
	next.setHistory(c.ID, &h)
	return Result{}, nil
}

// CopyHistories returns the histories of the buckets whose policy has changed. The caller must not modify them.
func (v *View) CopyHistories() map[ais.BucketID]*ais.CopyHistory { return v.histories }

// CopiesAt returns the copy count of a bucket's records that are stamped under a map version.
func (v *View) CopiesAt(id ais.BucketID, at ais.MapVersion) int {
	if h := v.histories[id]; h != nil {
		return h.At(at)
	}
	if b, ok := v.BucketByID(id); ok {
		return copiesOf(b.Policy)
	}
	return copiesUnsaid
}

// Converting reports whether a bucket has work for the convert job.
func (v *View) Converting(b *ais.Bucket) bool {
	h := v.histories[b.ID]
	return h != nil && h.Pending != 0 || FullPolicy(b.Policy) != b.Policy
}

// FullPolicy raises the copy count of an erasure coding policy to parity + 1. With fewer copies, the entries that
// point into a coded set would be lost before the set.
func FullPolicy(policy string) string {
	p, err := ais.ParsePolicy(policy)
	if err != nil || p.Copies > p.Parity {
		return policy
	}
	p.Copies = p.Parity + 1
	return p.String()
}

// notePolicy records that the command at an index changes a bucket's policy.
func (v *View) notePolicy(old *ais.Bucket, policy string, at ais.ControlIndex) error {
	if v.level < levelCopyCountChanges || policy == old.Policy {
		return nil
	}
	h := ais.CopyHistory{Eras: []ais.CopyEra{{Copies: copiesOf(old.Policy)}}}
	if known := v.histories[old.ID]; known != nil {
		h = *known
	}
	if len(h.Live(v.nodes.Settled())) >= erasMax {
		return ais.Errorf(ais.Unavailable, "bucket %q: too many policy changes since the cluster map last settled", old.Name)
	}
	h.Wanted, h.Pending, h.Recode = copiesOf(policy), at, h.Recode || v.Policy(old).Data > 0
	v.setHistory(old.ID, &h)
	return nil
}

// setHistory replaces the history of a bucket. Nil removes it.
func (v *View) setHistory(id ais.BucketID, h *ais.CopyHistory) {
	if h == v.histories[id] {
		return
	}
	all := map[ais.BucketID]*ais.CopyHistory{}
	maps.Copy(all, v.histories)
	if all[id] = h; h == nil {
		delete(all, id)
	}
	v.histories = all
}

func (s *snapshot) copyHistories(v *View) error {
	invalid := func(era ais.CopyEra) bool { return era.Copies < 1 || era.Copies > ais.CopiesMax }
	for id, h := range s.Histories {
		b, ok := v.BucketByID(id)
		if !ok || h == nil || len(h.Eras) == 0 || h.Wanted != copiesOf(b.Policy) || slices.ContainsFunc(h.Eras, invalid) {
			return s.corrupt("has an invalid copy history for bucket %d", id)
		}
	}
	v.histories = s.Histories
	return nil
}
