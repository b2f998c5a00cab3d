package clusterspace

import (
	"cmp"
	"math"
	"slices"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/cmap/room"
	"github.com/ais/ais/target/tolerance"
)

// NearlyFullPercent is the part of the capacity below which the room is worth a warning.
const NearlyFullPercent = 15

const (
	// littleRoom is worth a warning on disks that other programs have nearly filled, however little the cluster stores.
	littleRoom = 1 << 30
	// unevenPart is the part of the disk space that must stay unused before a node or disk is named as the limit.
	unevenPart = 10
	// The widest code that is suggested.
	dataMax, parityMax = 8, 2
)

func (s *Survey) defaultPolicy() string { return control.FullPolicy(s.view.DefaultPolicy()) }

// resolve returns what the policy of a bucket means.
func (s *Survey) resolve(policy string) ais.Policy {
	if policy == ais.PolicyAuto && s.chosen != nil {
		return s.chosen.Policy()
	}
	return s.view.Policy(&ais.Bucket{Policy: policy})
}

// policyOf returns the policy that a bucket names, or else the one that it has.
func (s *Survey) policyOf(b *ais.Bucket) string {
	if b.Policy == "" {
		return s.view.Policy(b).String()
	}
	return b.Policy
}

// policiesInUse returns the default policy, and then the others that buckets have.
func (s *Survey) policiesInUse() []string {
	policies := []string{s.defaultPolicy()}
	for _, b := range s.view.Buckets() {
		if policy := s.policyOf(b); !slices.Contains(policies, policy) {
			policies = append(policies, policy)
		}
	}
	return policies
}

// InUse returns the room under the default policy, and then under the others that buckets have. It is empty unless s is Known.
func (s *Survey) InUse() (rooms []api.Room) {
	if !s.Known() {
		return nil
	}
	for _, policy := range s.policiesInUse() {
		rooms = append(rooms, s.Room(policy))
	}
	return rooms
}

// Suitable is InUse, followed by auto, and by the other ways to store objects that the disks can carry: up to three copies,
// and for each tolerance the narrowest of the codes that give the most room.
func (s *Survey) Suitable() []api.Room {
	rooms := s.InUse()
	if rooms == nil {
		return nil
	}
	if s.view.Level() >= feature.AutoPolicy && !slices.Contains(s.policiesInUse(), ais.PolicyAuto) {
		rooms = append(rooms, s.Room(ais.PolicyAuto))
	}
	var others []api.Room
	for copies := control.CopiesDefault; copies >= 1; copies-- {
		others = append(others, s.Room(ais.Policy{Copies: copies}.String()))
	}
	for _, r := range append(others, s.bestCodes()...) {
		listed := slices.ContainsFunc(rooms, func(other api.Room) bool { return other.StoredAs == r.StoredAs })
		if !listed && r.StoredAs == r.Policy {
			rooms = append(rooms, r)
		}
	}
	return rooms
}

func (s *Survey) bestCodes() (best []api.Room) {
	dataMin := 2
	if s.Pooled() {
		dataMin = 1 // only shards reach that pool
	}
	for parity := parityMax; parity >= 1; parity-- {
		for data := dataMin; data <= dataMax; data++ {
			r := s.Room(ais.Policy{Copies: parity + 1, Data: data, Parity: parity}.String())
			if r.StoredAs != r.Policy {
				continue
			}
			i := slices.IndexFunc(best, func(other api.Room) bool { return survived(other) == survived(r) })
			if i < 0 {
				best = append(best, r)
			} else if r.CapacityBytes > best[i].CapacityBytes+best[i].CapacityBytes/100 {
				best[i] = r
			}
		}
	}
	return best
}

func survived(r api.Room) tolerance.Failures {
	return tolerance.Failures{Zones: *cmp.Or(r.Zones, new(0)), Nodes: r.Nodes, Disks: r.Disks}
}

// Room returns how much fits under a policy. s must be Known.
func (s *Survey) Room(policy string) api.Room {
	resolved := s.resolve(policy)
	left := s.left(resolved)
	capacity := room.Fit(s.empty, resolved)
	r := api.Room{Policy: policy, StoredAs: left.Policy.String(), Bytes: left.Bytes, CapacityBytes: max(capacity.Bytes, left.Bytes)}

	withoutOthers := room.Fit(room.Empty(s.now), resolved).Bytes
	r.NearlyFull = r.Bytes <= max(r.CapacityBytes/100*NearlyFullPercent, min(withoutOthers/100*NearlyFullPercent, littleRoom))
	if left.Unused > (capacity.Takes(capacity.Bytes)+capacity.Unused)/unevenPart {
		r.Limit = &api.RoomLimit{Node: left.Limit.Node.String(), Mountpath: left.Limit.Disk, UnusedBytes: left.Unused}
	}
	s.addTolerance(&r, left.Policy)
	return r
}

// left returns the room once the copies that wait for coding are coded.
func (s *Survey) left(policy ais.Policy) room.Estimate {
	if s.coding == 0 {
		return room.Fit(s.now, policy)
	}
	e, fill := room.FitBeside(s.coded, policy, []room.Load{s.uncoded()})
	if fill >= 1 && e.Policy.Data == 0 { // they stay as they are, which does not keep other copies out
		return room.Fit(s.now, policy)
	}
	return e
}

// uncoded returns the objects that wait for coding. The disks do not say whose they are, so they get the first code in use.
func (s *Survey) uncoded() room.Load {
	var policy ais.Policy
	for _, name := range s.policiesInUse() {
		if policy = s.resolve(name); policy.Data > 0 {
			break
		}
	}
	const sample = 1 << 30
	takes := room.Fit(s.now, ais.Policy{Copies: policy.Copies}).Takes(sample)
	return room.Load{Policy: policy, Bytes: int64(float64(s.coding) * sample / float64(max(takes, 1)))}
}

// addTolerance says what objects survive that are stored in some way.
func (s *Survey) addTolerance(r *api.Room, stored ais.Policy) {
	var all, main float64 // filesystems
	for _, n := range s.members {
		for _, m := range s.disks[n.ID] {
			if m.State != api.StateEnabled {
				continue
			}
			part := 1 / float64(max(m.Sharing, 1))
			all += part
			if m.Pool != api.PoolCapacity {
				main += part
			}
		}
	}
	entries := tolerance.Achievable(ais.Policy{Copies: stored.Copies}, int(math.Round(cmp.Or(main, all))))
	r.Disks = min(entries, tolerance.Achievable(stored, int(math.Round(all))))
	r.Nodes = tolerance.Achievable(stored, len(s.members))
	if zones := tolerance.Zones(s.view.Map()); len(zones) > 1 {
		r.Zones = new(tolerance.AchievableZones(stored, zones))
	}
}
