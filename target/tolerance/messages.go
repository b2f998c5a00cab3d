package tolerance

import (
	"github.com/ais/ais"
	"github.com/ais/ais/target/erasure/tally"
)

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported
//msgp:ignore Report
//msgp:replace ais.NodeID with:uint64
//msgp:replace ais.MapVersion with:uint64
//msgp:replace ais.BucketID with:uint64
//msgp:replace ais.SetID with:uint64
//msgp:replace ais.ControlIndex with:uint64

// Question asks a target for a Report that is made at or after a control index.
type Question struct {
	Index ais.ControlIndex `msg:"index"`

	// Ranges, in order, have the sets that are to be listed. If there are more than Limit, none is. Without a Limit, all
	// sets are listed.
	Ranges []Range        `msg:"ranges"`
	Limit  int            `msg:"limit"`
	Totals tally.Question `msg:"totals"`
}

//msgp:tuple Range

// Range is the set ids from First to Last, both included.
type Range struct{ First, Last ais.SetID }

// Use says that the entries of a bucket point into sets of a code.
type Use struct {
	Bucket ais.BucketID `msg:"bucket"`
	Code   tally.Code   `msg:"code"`
	Shards int64        `msg:"shards"` // the most that one store points into
}

// Report is what one target holds under one map.
type Report struct {
	Node     ais.NodeID
	Map      ais.MapVersion
	Cut      ais.MapVersion
	Replicas []Replicas
	Disks    []Disk
	Backlogs []Backlog
	Sets     map[ais.BucketID][]ais.SetID // that its entries point into
	Lost     map[ais.BucketID]int         // damaged objects that no replica could repair
	Damaged  int                          // disks with damage that awaits its repair, or with unchecked volumes or references

	Newcomers []ais.NodeID // targets that are out because they are joining, and that its writes do not need yet

	// Sets and Disk.Shards have only the ranges of the Question. These are about all sets.
	Uses     []Use
	Totals   *tally.Totals
	Unlisted bool // the ranges have too many sets
}

// Answer is a Report on the wire, where maps have only strings as keys.
type Answer struct {
	Node     ais.NodeID     `msg:"node"`
	Map      ais.MapVersion `msg:"map"`
	Cut      ais.MapVersion `msg:"cut"`
	Replicas []Replicas     `msg:"replicas"`
	Sets     []bucketSets   `msg:"sets"`
	Lost     []bucketLoss   `msg:"lost"`
	Damaged  int            `msg:"damaged"`
	Disks    []Disk         `msg:"disks"`
	Backlogs []Backlog      `msg:"backlogs"`
	Uses     []Use          `msg:"uses"`
	Totals   *tally.Totals  `msg:"totals"`
	Unlisted bool           `msg:"unlisted"`

	Newcomers []ais.NodeID `msg:"newcomers,omitempty"`
}

type bucketSets struct {
	Bucket ais.BucketID `msg:"bucket"`
	Sets   []ais.SetID  `msg:"sets"`
}

type bucketLoss struct {
	Bucket  ais.BucketID `msg:"bucket"`
	Objects int          `msg:"objects"`
}

// Answer returns the report as it is sent.
func (r *Report) Answer() Answer {
	a := Answer{Node: r.Node, Map: r.Map, Cut: r.Cut, Replicas: r.Replicas, Disks: r.Disks, Backlogs: r.Backlogs,
		Damaged: r.Damaged, Uses: r.Uses, Totals: r.Totals, Unlisted: r.Unlisted, Newcomers: r.Newcomers}
	for bucket, sets := range r.Sets {
		a.Sets = append(a.Sets, bucketSets{bucket, sets})
	}
	for bucket, objects := range r.Lost {
		a.Lost = append(a.Lost, bucketLoss{bucket, objects})
	}
	return a
}

// Report returns the report that was sent.
func (a *Answer) Report() *Report {
	r := &Report{Node: a.Node, Map: a.Map, Cut: a.Cut, Replicas: a.Replicas, Disks: a.Disks, Backlogs: a.Backlogs,
		Uses: a.Uses, Totals: a.Totals, Unlisted: a.Unlisted, Newcomers: a.Newcomers,
		Damaged: a.Damaged, Sets: map[ais.BucketID][]ais.SetID{}, Lost: map[ais.BucketID]int{}}
	for _, x := range a.Sets {
		r.Sets[x.Bucket] = x.Sets
	}
	for _, x := range a.Lost {
		r.Lost[x.Bucket] = x.Objects
	}
	return r
}
