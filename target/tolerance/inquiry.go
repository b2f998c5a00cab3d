package tolerance

import (
	"math/bits"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/erasure/tally"
)

// Limits are numbers of sets.
type Limits struct {
	Small      int // up to so many on each target, the first question lists all
	Sample     int
	BusySample int // while shards are missing or moving
	Exact      int // up to so many in the cluster, all are listed if the totals leave a removal in doubt
	Examples   int // that are listed although they are not known to be incomplete
	Page       int // of a census, on each target
	Exceptions int // that a census names, for each code and number of missing shards
}

// DefaultLimits keep a survey below a tenth of a second of CPU time, and one that lists Exact sets near a second.
func DefaultLimits() Limits {
	return Limits{Small: 512, Sample: 256, BusySample: 2048, Exact: 16384, Examples: 1024, Page: 4096, Exceptions: 256}
}

// Inquiry decides what the targets are asked. It goes on only as far as a removal needs:
//
//  1. The first question lists all sets of a small cluster, and brings the totals of a large one.
//  2. The totals name the incomplete sets. Those are listed, with a sample of the others.
//  3. If the totals leave the removal in doubt, all sets are listed, or a Census counts them.
type Inquiry struct {
	Limits
	Assessor *Assessor
	Buckets  []Spec
	Removal  Removal
	// Ask puts a question to the targets that have answered the first.
	Ask func(Question) Survey
	// Census returns a finished one with a roster, or nil. If one is needed, it may begin it, and wait a little.
	Census func(roster uint64, needed bool) *Census
	// BeginCensus has one taken for later surveys.
	BeginCensus func(roster uint64)
}

// First returns the first question under a map.
func (l Limits) First(m *cmap.Map) Question {
	q := Question{Ranges: Everything(), Limit: l.Small}
	q.Totals.Without = soleMember(m, (*cmap.Node).Still)
	return q
}

// soleMember returns the member of which something is true, or 0 unless there is exactly one.
func soleMember(m *cmap.Map, is func(*cmap.Node) bool) ais.NodeID {
	found := slices.DeleteFunc(m.Members(), func(n *cmap.Node) bool { return !is(n) })
	if len(found) != 1 {
		return 0
	}
	return found[0].ID
}

// Complete returns a survey that can be assessed, given the answers to First.
func (y *Inquiry) Complete(first Survey) Survey {
	if !first.Unlisted() {
		return first
	}
	silent := soleMember(first.Map, func(n *cmap.Node) bool { return first.report(n.ID) == nil })
	rest := Rest{balance: y.balance(first, silent), census: y.Census(first.Roster(), false)}
	s := y.list(first, rest)
	if s.unexplained() {
		y.BeginCensus(s.Roster())
	}
	if !y.inDoubt(s) {
		return s
	}
	if first.estimate() <= y.Exact {
		all := y.Ask(Question{Ranges: Everything(), Limit: 2 * y.Exact})
		if !all.Unlisted() {
			return all
		}
	}
	if y.harms(s) {
		return s
	}
	suspect := s.suspect()
	if !rest.balance.holds && silent == 0 && suspect != 0 {
		rest.balance = y.balance(first, suspect)
		s = y.list(first, rest)
	}
	if !y.inDoubt(s) || !y.censusMayHelp(s) {
		return s
	}
	rest.census = y.Census(s.Roster(), true)
	s = y.list(first, rest)
	if s.Rest != nil {
		s.Rest.awaited = s.Rest.census == nil
	}
	return s
}

// balance compares the totals without the shards of a node, or of none. It asks again if those of first do not suffice.
func (y *Inquiry) balance(first Survey, without ais.NodeID) balance {
	if len(first.counting()) > 0 {
		return balance{}
	}
	b := first.balance()
	if b.holds && b.without == without {
		return b
	}
	return y.Ask(Question{Limit: 1, Totals: tally.Question{Wide: true, Without: without}}).balance()
}

func (s Survey) balance() balance {
	if len(s.counting()) > 0 {
		return balance{}
	}
	var all []*tally.Totals
	for _, r := range s.Reports {
		all = append(all, r.Totals)
	}
	b := balance{without: s.Question.Totals.Without, epochs: s.epochs()}
	b.incomplete, b.holds = tally.Incomplete(all)
	return b
}

// listTries is how often a sample is made smaller because it has too many sets.
const listTries = 6

// list asks for a sample, and for the sets that the totals name. A target that does not list them counts as silent.
func (y *Inquiry) list(first Survey, rest Rest) Survey {
	size := y.Sample
	if !rest.balance.covers(first) || slices.ContainsFunc(first.Reports, func(r *Report) bool { return r.Totals.Moving > 0 }) {
		size = y.BusySample
	}
	troubled, typical := first.examples(y.Examples)
	rest.faulty = slices.Concat(rest.balance.incomplete, rest.census.exceptions(), troubled)
	slices.Sort(rest.faulty)
	named := slices.Concat(rest.faulty, typical)
	rest.scale = 1 << bits.Len(uint(first.estimate()/size)) // a power of two keeps the sample the same for long
	var s Survey
	for try := 1; try <= listTries; try++ {
		rest.sample = sampleOf(rest.scale)
		if try == listTries {
			rest.sample = nil
		}
		s = y.Ask(Question{Ranges: rangesOf(rest.sample, named), Limit: 4*size + len(named)})
		if !s.Unlisted() {
			break
		}
		rest.scale *= 8
	}
	s.Reports = slices.DeleteFunc(slices.Clone(s.Reports), func(r *Report) bool { return r.Unlisted })
	if rest.scale == 1 {
		return s
	}
	s.Rest = rest.validFor(s)
	return s
}

// validFor drops what was found before a target may have lost a shard, or stopped answering.
func (r Rest) validFor(s Survey) *Rest {
	if r.balance.epochs != s.epochs() {
		r.balance = balance{}
	}
	if r.census != nil && r.census.roster != s.Roster() {
		r.census = nil
	}
	r.unnamed = !r.balance.covers(s) && len(s.counting()) == 0
	return &r
}

// unexplained reports whether only a census can tell if the incomplete sets are in use. They may be half freed.
func (s Survey) unexplained() bool {
	return s.Rest != nil && s.Rest.unnamed && s.Rest.census == nil && !s.LacksShards()
}

// estimate returns about how many sets there are, or fewer.
func (s Survey) estimate() int {
	var shards, referred int64
	widest := 1
	for _, r := range s.Reports {
		shards += r.Totals.Shards
		for _, use := range r.Uses {
			widest = max(widest, use.Code.Data+use.Code.Parity)
			referred = max(referred, use.Shards/int64(max(use.Code.Data, 1)))
		}
	}
	return int(max(shards/int64(widest), referred))
}

// examples returns up to limit sets that the targets have trouble with, and as many that stand for their groups, the
// unusual ones first.
func (s Survey) examples(limit int) (troubled, typical []ais.SetID) {
	var usual []ais.SetID
	for _, r := range s.Reports {
		troubled = append(troubled, r.Totals.Due...)
		for _, g := range r.Totals.Groups {
			switch {
			case g.Class.Damaged:
				troubled = append(troubled, g.Examples...)
			case g.Class.Usual():
				usual = append(usual, g.Examples...)
			default:
				typical = append(typical, g.Examples...)
			}
		}
	}
	typical = append(typical, usual...)
	return troubled[:min(limit, len(troubled))], typical[:min(limit, len(typical))]
}

// inDoubt reports whether the removal may harm sets that are not listed.
func (y *Inquiry) inDoubt(s Survey) bool {
	x := y.Removal.widened(s)
	return slices.ContainsFunc(y.Buckets, func(b Spec) bool {
		unavailable, lost := s.presume(b.ID, x)
		return unavailable || lost
	})
}

// harms reports whether the removal is unsafe whatever the other sets are like.
func (y *Inquiry) harms(s Survey) bool {
	s.Rest = nil
	impact := y.Assessor.Impact(s, y.Buckets, y.Removal)
	if y.Removal.Temporary {
		return len(impact.Unavailable) > 0
	}
	return len(impact.Lost) > 0
}

// censusMayHelp reports whether the removal would be safe if no set lacked a shard.
func (y *Inquiry) censusMayHelp(s Survey) bool {
	best := *s.Rest
	best.census = &Census{}
	s.Rest = &best
	return len(s.counting()) > 0 || !y.inDoubt(s)
}

// suspect returns the node that lacks most of the missing shards of the listed sets, or 0.
func (s Survey) suspect() (most ais.NodeID) {
	shards := Locate(s.Reports)
	lacking := map[ais.NodeID]int{}
	for _, set := range s.sets() {
		for i, id := range s.Map.Holders(set) {
			if _, present := shards[set.Volume(i)]; present {
				continue
			}
			lacking[id]++
			if lacking[id] > lacking[most] {
				most = id
			}
		}
	}
	return most
}
