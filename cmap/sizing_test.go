package cmap

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ais/ais"
)

// BenchmarkSizing reports the figures of docs/sizing.md: how much more than the mean the fullest target and the fullest
// disk hold when all slots are equally large. Each iteration is another cluster of equal targets with 12 equal disks.
func BenchmarkSizing(b *testing.B) {
	const disks = 12
	for _, targets := range []int{10, 30, 100, 300, 1000} {
		b.Run(fmt.Sprint("targets=", targets), func(b *testing.B) {
			sums, seed := map[string]float64{}, uint64(0)
			for b.Loop() {
				seed++
				members := cluster(seed, targets, 0, true)
				r := newRanking(members)
				for _, copies := range []int{2, 3} {
					mean := float64(copies*ais.Slots) / float64(targets*disks)
					sums[fmt.Sprintf("target/%dcopies", copies)] += r.fullest(copies)
					sums[fmt.Sprintf("disk/%dcopies", copies)] += float64(slices.Max(diskLoads(r, copies, disks, seed))) / mean
				}
				sums["map-bytes"] += float64(mapBytes(b, members))
			}
			for unit, sum := range sums {
				b.ReportMetric(sum/float64(seed), unit)
			}
		})
	}
}

// diskLoads returns the number of slots on each disk. Rank draws from the slot and the disk alone, and disk ids are
// random, so ranking as many keys as a target has slots gives the same distribution as ranking its own slots.
func diskLoads(r *ranking, copies, disks int, seed uint64) (all []int) {
	rng := rand.New(rand.NewPCG(seed, 2))
	for _, slots := range r.loads(copies) {
		candidates, loads := make([]Candidate, disks), make([]int, disks)
		for i := range candidates {
			candidates[i] = Candidate{ID: rng.Uint64(), Weight: 1}
		}
		for _, disk := range Rank(slots, candidates, 1) {
			loads[disk]++
		}
		all = append(all, loads...)
	}
	return all
}

// mapBytes returns the size of a settled map in a snapshot.
func mapBytes(b *testing.B, members []member) int {
	m := New(1)
	var err error
	for i, x := range members {
		host := fmt.Sprintf("10.0.%d.%d", i/256, i%256)
		if m, err = m.Join(Node{ID: x.ID, Roles: ais.RoleTarget, Weight: x.Weight, Epoch: 1, Seat: ais.SeatID(i + 1),
			Addresses: Addresses{host + ":8080", host + ":8081", host + ":8082"}}); err != nil {
			b.Fatal(err)
		}
	}
	if m, err = m.Settle(m.Version()); err != nil {
		b.Fatal(err)
	}
	data, err := json.Marshal(m)
	if err != nil {
		b.Fatal(err)
	}
	return len(data)
}
