package integration

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	api "github.com/ais/ais/api/client"
)

// TestUnequalDisksFillEvenly fills real filesystems until the first 507. AIS_BALANCE_ALL=1 adds further clusters.
func TestUnequalDisksFillEvenly(t *testing.T) {
	aloneIfFull(t)
	if os.Getuid() != 0 {
		inNamespace(t)
		return
	}
	for _, c := range []struct {
		name   string
		copies int
		nodes  [][]int64 // MiB of each disk; on smaller ones, chance would decide which is full first
		long   bool
	}{
		{"three nodes", 2, [][]int64{{300, 400}, {320, 380}, {400, 1000}}, false},
		{"one node", 2, [][]int64{{130, 200, 400}}, false},
		{"one node with three copies", 3, [][]int64{{100, 200, 300, 300}}, true},
		{"one copy", 1, [][]int64{{100, 200}, {150, 450}}, true},
		{"four nodes with three copies", 3, [][]int64{{100, 150}, {300}, {150, 250}, {200, 300}}, true},
		{"a node is too large", 2, [][]int64{{100, 150}, {200}, {300, 900}}, true},
	} {
		if c.long && os.Getenv("AIS_BALANCE_ALL") == "" {
			continue
		}
		t.Run(c.name, func(t *testing.T) { fillUnequalDisks(t, c.copies, c.nodes) })
	}
}

func fillUnequalDisks(t *testing.T, copies int, nodes [][]int64) {
	var flags [][]string
	for _, disks := range nodes {
		var args []string
		for _, size := range disks {
			dir := t.TempDir()
			mountTmpfs(t, dir, size<<20)
			args = append(args, "--mountpath", filepath.Join(dir, "m"))
		}
		flags = append(flags, args)
	}
	f := startFleetWithAllSlots(t, 1, flags[0]...)
	for _, args := range flags[1:] {
		f.add(args...)
	}
	f.agree(agreeMax)
	f.awaitSettled(agreeMax)
	c := newRaw(f.nodes[0])
	if err := c.rest(t.Context(), "POST", "/v1/buckets", map[string]string{"name": "even", "policy": fmt.Sprint("copies=", copies)}, nil); err != nil {
		t.Fatal(err)
	}

	const objectBytes = 32 << 10 // small, so that chance does not decide which disk is full first
	var next, stored atomic.Int64
	var full atomic.Bool
	var writers sync.WaitGroup
	for range 8 {
		writers.Go(func() {
			for !full.Load() {
				i := next.Add(1)
				v := value{fmt.Sprint("o", i), uint64(i), objectBytes}
				r, err := offer(t, c, "even", v)
				if err == nil && r.status == http.StatusOK {
					stored.Add(v.size)
				} else if full.Store(true); err != nil || r.status != http.StatusInsufficientStorage {
					t.Errorf("PUT %s: got %v, %v, want 200 or 507", v.key, r, err)
				}
			}
		})
	}
	writers.Wait()

	var cluster api.Cluster
	if err := c.rest(t.Context(), "GET", "/v1/cluster", nil, &cluster); err != nil {
		t.Fatal(err)
	}
	var domains []int64 // the usable bytes of each node, or of each disk of the only one
	for _, n := range cluster.Nodes {
		for i, m := range n.Mountpaths {
			if i == 0 || len(nodes) == 1 {
				domains = append(domains, 0)
			}
			domains[len(domains)-1] += m.Total - m.Reserved
			t.Logf("node %s: %d of %d MiB are free, %d reserved", n.ID, m.Free>>20, m.Total>>20, m.Reserved>>20)
		}
	}
	most := mostData(domains, copies)
	t.Logf("first 507 after %d of %d MiB: %.1f %%", stored.Load()>>20, most>>20, 100*float64(stored.Load())/float64(most))
	if stored.Load() < most*9/10 {
		t.Error("want at least 90 %")
	}
	for i := int64(1); i < next.Load()-100; i += 97 {
		checkAll(t, c, "even", []value{{fmt.Sprint("o", i), uint64(i), objectBytes}})
	}
}

// mostData returns the bytes that fit if each of their copies is in another failure domain.
func mostData(domains []int64, copies int) int64 {
	slices.Sort(domains)
	sum := int64(0)
	for _, bytes := range domains {
		sum += bytes
	}
	for ; domains[len(domains)-1] > sum/int64(copies); copies-- { // the largest holds one copy of everything
		sum, domains = sum-domains[len(domains)-1], domains[:len(domains)-1]
	}
	return sum / int64(copies)
}
