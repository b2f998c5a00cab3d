package clusterspace

import (
	"cmp"
	"maps"
	"slices"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/autocode"
	"github.com/ais/ais/cmap/room"
)

// Usage is what each bucket holds.
type Usage map[*ais.Bucket]ais.Usage

// UsageOf pairs buckets with their measurements. It returns nil if some data could not be counted.
func UsageOf(buckets []*ais.Bucket, measured []ais.BucketUsage) Usage {
	if len(measured) != len(buckets) || slices.ContainsFunc(measured, func(u ais.BucketUsage) bool { return u.Incomplete }) {
		return nil
	}
	usage := make(Usage, len(buckets))
	for i, b := range buckets {
		usage[b] = measured[i].Usage
	}
	return usage
}

// Stored returns the bytes of all buckets, or nil if they are not known.
func (u Usage) Stored() *int64 {
	if u == nil {
		return nil
	}
	var sum int64
	for _, held := range u {
		sum += stored(held)
	}
	return &sum
}

func stored(u ais.Usage) int64 { return u.Bytes + u.UploadBytes - u.ReleasedBytes }

// oneCopy returns the bytes of a bucket's data as it is written to disks.
func oneCopy(u ais.Usage) int64 { return max(stored(u)-u.SavedBytes, 0) }

// Buckets returns what each bucket takes, the largest first.
func (s *Survey) Buckets(usage Usage) (rows []api.BucketSpace) {
	estimates := map[string]room.Estimate{}
	for _, policy := range s.policiesInUse() {
		estimates[policy] = room.Fit(s.now, s.resolve(policy))
	}
	for b, u := range usage {
		row := api.BucketSpace{Bucket: b.Name, Policy: s.policyOf(b), StoredBytes: stored(u)}
		if s.Known() {
			row.UsedBytes = new(estimates[row.Policy].Takes(oneCopy(u)))
		}
		rows = append(rows, row)
	}
	slices.SortFunc(rows, func(a, b api.BucketSpace) int {
		return cmp.Or(cmp.Compare(b.StoredBytes, a.StoredBytes), cmp.Compare(a.Bucket, b.Bucket))
	})
	return rows
}

// Outlook says what the room would be after a change, once all data has moved. It imagines the disks empty, and places
// the objects of each policy on them again.
//
// Objects take more than their size suggests if they are tiny, or leave garbage in coded sets. So their bytes are scaled
// until they explain the space that is in use now, and a change that moves nothing leaves the room as it is.
type Outlook struct {
	survey *Survey
	usage  Usage
	scale  float64
}

// Outlook returns nil unless the disks and the usage are known. The methods of nil return nil.
func (s *Survey) Outlook(usage Usage) *Outlook {
	if !s.Known() || usage == nil {
		return nil
	}
	o := &Outlook{survey: s, usage: usage, scale: 1}
	var expected int64
	for _, l := range o.loads(s, s.policyOf) {
		expected += room.Fit(s.now, l.Policy).Takes(l.Bytes)
	}
	actual := s.live
	if s.coding > 0 {
		l := s.uncoded()
		actual += room.Fit(s.now, l.Policy).Takes(l.Bytes) - s.coding
	}
	if expected > 0 {
		o.scale = float64(max(actual, 0)) / float64(expected)
	}
	return o
}

// loads adds up the buckets by the policies that they would have on some disks.
func (o *Outlook) loads(on *Survey, policyOf func(*ais.Bucket) string) (loads []room.Load) {
	sums := map[string]int64{}
	for b, u := range o.usage {
		sums[policyOf(b)] += oneCopy(u)
	}
	for _, policy := range slices.Sorted(maps.Keys(sums)) {
		loads = append(loads, room.Load{Policy: on.resolve(policy), Bytes: int64(o.scale * float64(sums[policy]))})
	}
	return loads
}

// Change is the room before and after.
type Change struct {
	api.RoomChange
	// Overfills is set if the stored objects would not fit afterwards, and the change is to blame.
	Overfills bool
}

// change compares the room under one policy now with that under another, on other disks or with other policies of buckets.
func (o *Outlook) change(from, to string, next *Survey, policyOf func(*ais.Bucket) string) *Change {
	if !next.Known() {
		return nil
	}
	s := o.survey
	before := s.left(s.resolve(from))
	_, fillBefore := room.FitBeside(s.empty, s.resolve(from), o.loads(s, s.policyOf))
	after, fillAfter := room.FitBeside(next.empty, next.resolve(to), o.loads(next, policyOf))
	const rounding = 1.01
	return &Change{BeforeBytes: before.Bytes, BeforeAs: before.Policy.String(), AfterBytes: after.Bytes, AfterAs: after.Policy.String(),
		Overfills: fillAfter >= 1 && fillAfter > fillBefore*rounding}
}

func (o *Outlook) reshaped(members []*cmap.Node, disks Disks) *Change {
	s := o.survey
	next := of(s.view, members, disks)
	next.chosen = new(autocode.Choose(next.filesystems()))
	return o.change(s.defaultPolicy(), s.defaultPolicy(), next, s.policyOf)
}

// filesystems returns the disks in service as autocode counts them: one for each filesystem of a node's pool.
func (s *Survey) filesystems() (disks []room.Disk) {
	for _, n := range s.members {
		first := len(disks)
		for _, m := range s.disks[n.ID] {
			d := room.Disk{Node: n.ID, Zone: n.Zone, Name: cmp.Or(m.Filesystem, m.Path), Capacity: m.Pool == api.PoolCapacity, Size: m.Total - m.Reserved}
			same := func(other room.Disk) bool { return other.Name == d.Name && other.Capacity == d.Capacity }
			if m.State == api.StateEnabled && !slices.ContainsFunc(disks[first:], same) {
				disks = append(disks, d)
			}
		}
	}
	return disks
}

// WithDisks is the change of the default policy's room if a node had other disks.
func (o *Outlook) WithDisks(node ais.NodeID, mountpaths []api.Mountpath) *Change {
	if o == nil {
		return nil
	}
	disks := maps.Clone(o.survey.disks)
	disks[node] = mountpaths
	return o.reshaped(o.survey.members, disks)
}

// Without is the change of the default policy's room if a node left. It is nil for one that is no member.
func (o *Outlook) Without(node ais.NodeID) *Change {
	if o == nil {
		return nil
	}
	members := slices.DeleteFunc(slices.Clone(o.survey.members), func(n *cmap.Node) bool { return n.ID == node })
	if len(members) == len(o.survey.members) {
		return nil
	}
	return o.reshaped(members, o.survey.disks)
}

// WithPolicy is the change of a bucket's room if it had another policy.
func (o *Outlook) WithPolicy(old *ais.Bucket, policy string) *Change {
	if o == nil {
		return nil
	}
	s := o.survey
	return o.change(s.policyOf(old), policy, s, func(b *ais.Bucket) string {
		if b.ID == old.ID {
			return policy
		}
		return s.policyOf(b)
	})
}

// Converted returns the room under a policy if all buckets had it.
func (o *Outlook) Converted(policy string) *int64 {
	if o == nil {
		return nil
	}
	s := o.survey
	e, _ := room.FitBeside(s.empty, s.resolve(policy), o.loads(s, func(*ais.Bucket) string { return policy }))
	return &e.Bytes
}
