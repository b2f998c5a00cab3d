package cmap

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/balance"
)

// BenchmarkSizing reports the figures of docs/sizing.md: how much more than the mean the fullest target and the fullest
// disk hold when all slots are equally large. Each iteration is another cluster of equal targets with 12 equal disks.
// "pinned" is the percentage of replicas that leave their hashed disk. "moved" is how many then change disks when a
// target joins, relative to those that it gets.
func BenchmarkSizing(b *testing.B) {
	for _, targets := range []int{3, 10, 30, 100, 300, 1000} {
		b.Run(fmt.Sprint("targets=", targets), func(b *testing.B) {
			sums, seed := map[string]float64{}, uint64(0)
			for b.Loop() {
				seed++
				members := cluster(seed, targets+1, 0, true)
				m, grown := settledMap(b, members[1:]), settledMap(b, members)
				for _, copies := range []int{2, 3} {
					replicas := float64(copies * ais.Slots)
					d := newDiskModel(seed)
					hashed, fullest, pinned := d.even(m, copies, members[1:])
					_, _, moved := d.even(grown, copies, members[1:])
					for unit, value := range map[string]float64{"target": m.chain.now().ranking.fullest(copies), "hashed-disk": float64(hashed*targets*sizingDisks) / replicas,
						"disk": float64(fullest*targets*sizingDisks) / replicas, "pinned": 100 * float64(pinned) / replicas, "moved": float64(moved*(targets+1)) / replicas} {
						sums[fmt.Sprintf("%s/%dcopies", unit, copies)] += value
					}
				}
				data, err := json.Marshal(m)
				if err != nil {
					b.Fatal(err)
				}
				sums["map-bytes"] += float64(len(data))
			}
			for unit, sum := range sums {
				b.ReportMetric(sum/float64(seed), unit)
			}
		})
	}
}

func TestDisksOfALargeClusterFillEvenly(t *testing.T) {
	members := cluster(1, 100, 0, true)
	m, d := settledMap(t, members), newDiskModel(1)
	_, fullest, _ := d.even(m, 2, members)
	if usable := 2.0 * ais.Slots / float64(fullest*len(members)*sizingDisks); usable < 0.92 {
		t.Errorf("%.1f %% of the disks is usable, want 92 %%", 100*usable)
	}
	if _, _, moved := d.even(m, 2, members); moved != 0 {
		t.Errorf("%d slots move again under the same map", moved)
	}
}

const sizingDisks = 12

// diskModel has the order of disks of each slot on each target.
type diskModel struct {
	rng    *rand.Rand
	orders map[ais.NodeID]map[ais.Slot][]uint8
}

func newDiskModel(seed uint64) *diskModel {
	return &diskModel{rand.New(rand.NewPCG(seed, 2)), map[ais.NodeID]map[ais.Slot][]uint8{}}
}

// even balances the disks of some targets. It returns the slots on the fullest disk before and after, and how many moved.
func (d *diskModel) even(m *Map, copies int, targets []member) (before, after, moved int) {
	held := map[ais.NodeID][]ais.Slot{}
	for slot := range ais.Slots {
		for _, id := range m.Group(ais.Slot(slot), copies) {
			held[id] = append(held[id], ais.Slot(slot))
		}
	}
	for _, x := range targets {
		t := balance.Target{Members: len(m.Members()), Counts: []balance.Count{{Copies: copies, Allowed: m.Allowance(x.ID, copies, sizingDisks)}}}
		candidates := make([]Candidate, sizingDisks)
		for i := range candidates {
			candidates[i], t.Disks, t.Capacities = Candidate{ID: d.rng.Uint64(), Weight: 1}, append(t.Disks, i), append(t.Capacities, 8<<40)
		}
		// Rank draws from the slot and the disk alone, and disk ids are random, so ranking as many keys as a target has
		// slots gives the same distribution as ranking its own slots.
		hashed := Rank(len(held[x.ID]), candidates, 1)
		for i, slot := range held[x.ID] {
			s := balance.Slot{Order: d.orders[x.ID][slot], Now: -1}
			if s.Rank, _ = m.RankOf(slot, x.ID); s.Order == nil {
				s.Order = hashed[i : i+1]
			}
			t.Slots = append(t.Slots, s)
		}
		before = max(before, fullestDisk(&t))
		moved += len(t.Even())
		after = max(after, fullestDisk(&t))
		d.orders[x.ID] = map[ais.Slot][]uint8{}
		for i, slot := range held[x.ID] {
			d.orders[x.ID][slot] = t.Slots[i].Order
		}
	}
	return before, after, moved
}

func fullestDisk(t *balance.Target) int {
	loads := make([]int, len(t.Disks))
	for _, s := range t.Slots {
		loads[s.Order[0]]++
	}
	return slices.Max(loads)
}

// settledMap returns a map of members whose capacities are their weights.
func settledMap(b testing.TB, members []member) *Map {
	m := New(1)
	var err error
	for i, x := range members {
		host := fmt.Sprintf("10.0.%d.%d", i/256, i%256)
		if m, err = m.Join(Node{ID: x.ID, Roles: ais.RoleTarget, Zone: x.Zone, Weight: x.Weight, Capacity: x.Weight << 10, Epoch: 1, Seat: ais.SeatID(i + 1),
			Addresses: Addresses{host + ":8080", host + ":8081", host + ":8082"}}); err != nil {
			b.Fatal(err)
		}
	}
	if m, err = m.Settle(m.Version()); err != nil {
		b.Fatal(err)
	}
	return m
}
