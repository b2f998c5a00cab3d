package integration

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
)

// ssd is the number of the disk that a node gains. Its hard disks are 0 and 1.
const ssd = 2

// compatPools is the capacity disk that equip gives each node.
type compatPools struct{ *releaseData }

func (d *releaseData) storePools() { d.add(compatPools{d}) }

// use is empty, because all erasure-coded data goes to these disks.
func (compatPools) use(*node) {}

func (p compatPools) verify(n *node) {
	state, err := cluster(p.t.Context(), n)
	importOK(p.t, err)
	disks := shownNode(state, p.fleet.id(n)).Mountpaths
	if len(disks) != 2 {
		p.t.Fatalf("the node at %s has the disks %+v, want two", n.address(), disks)
	}
	for _, m := range disks {
		shards, err := filepath.Glob(filepath.Join(m.Path, ".ais", "shards", "*.shard"))
		importOK(p.t, err)
		isCapacity := m.Path == n.disk(0)
		if isCapacity != (m.Pool == api.PoolCapacity) || isCapacity != (len(shards) > 0) {
			p.t.Errorf("%s is in the %s pool with %d shards", m.Path, m.Pool, len(shards))
		}
	}
}

// TestCompatConversionToPools follows docs/guides/pools.md under load. The cluster then loses an SSD and a hard disk.
// At the full size it begins with release 0.3.0, which has no pools.
func TestCompatConversionToPools(t *testing.T) {
	t.Parallel()
	release := program
	if full() {
		release = buildSource(t, extractRelease(t, releasedCommits(t)[2]))
	}
	f := startFleetOf(t, release, 3, func(n *node) {
		n.args = append(n.args, "--allow-shared-filesystem", "--mountpath", n.disk(0), "--mountpath", n.disk(1))
	})
	first := f.nodes[0]
	f.set(map[string]string{"mountpath.probe": "1s"})
	d := &releaseData{t: t, fleet: f, client: newRaw(first)}
	d.configure("POST /v1/buckets", `{"name": "coded", "policy": "ec=4+2"}`)
	d.configure("POST /v1/buckets", `{"name": "copies", "policy": "copies=2"}`)
	d.storeSome("old")

	if full() {
		f.upgradeTogether()
		f.agree(compatWait)
		f.awaitSettled(compatWait)
	}

	load := d.startUpgradeLoad("load", largeInterval)
	f.set(map[string]string{"resilver.enabled": "false"})
	for _, n := range f.nodes {
		importOK(t, os.Mkdir(n.disk(ssd), 0o700))
		wantCLI(t, first, "", "storage", "mountpath", "attach", f.id(n), n.disk(ssd))
		for hdd := range ssd {
			wantCLI(t, first, "capacity pool", "storage", "mountpath", "pool", f.id(n), n.disk(hdd), "capacity")
		}
		load.advance(1)
	}
	wantRefusal(t, first, "last mountpath of the main pool", "storage", "mountpath", "pool", f.id(first), first.disk(ssd), "capacity")
	f.set(map[string]string{"resilver.enabled": "true"})
	wantCLI(t, first, "", "start", "resilver")
	f.nodes[2].kill()
	f.nodes[2].start() // with its old flags
	f.awaitPools()
	d.storeSome("new")
	f.awaitPools()
	wantCLI(t, first, "POOL", "show", "storage")
	wantCLI(t, first, "capacity: ", "show", "cluster")

	f.unplug(f.nodes[1], ssd)
	load.advance(1)
	f.awaitRepair()
	if rebuilt := f.shardsRebuilt(); rebuilt > 0 {
		t.Errorf("%v shards were rebuilt, but no hard disk was lost", rebuilt)
	}
	f.unplug(f.nodes[2], 0)
	load.advance(1)
	f.replaceDisk(f.nodes[1], ssd)
	f.replaceDisk(f.nodes[2], 0)
	f.awaitPools()
	load.finish()
	if f.shardsRebuilt() == 0 {
		t.Error("no shard was rebuilt, so the hard disk had none")
	}

	for _, n := range f.nodes {
		d.runChecks(n, d.checks)
	}
	f.audited(compatWait, first, true)
}

// storeSome stores objects of all sizes in both buckets, and erasure-codes those of one.
func (d *releaseData) storeSome(prefix string) {
	for _, bucket := range []string{"coded", "copies"} {
		for i, size := range append(slices.Repeat([]int64{1, 4096, 100_000}, 15), 5<<20+3) {
			v, _ := d.put(fmt.Sprintf("/%s/%s-%d", bucket, prefix, i), size)
			d.expect(compatCall("GET "+v.key, "").wantContent(v))
		}
	}
	wantCLI(d.t, d.fleet.nodes[0], "", "start", "ec", "coded", "--progress")
}

func (f *fleet) shardsRebuilt() (count float64) {
	for _, n := range f.nodes {
		count += n.counter("ais_coded_shards_mended_total")
	}
	return count
}

func (f *fleet) replaceDisk(n *node, disk int) {
	importOK(f.t, os.MkdirAll(n.disk(disk), 0o700))
	eventually(f.t, compatWait, "the disk is replaced", func() error {
		out, err := tryCLI(f.t, n, "storage", "mountpath", "replace", f.id(n), n.disk(disk))
		if err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
}

func (f *fleet) awaitRepair() (state *api.Cluster) {
	f.t.Helper()
	eventually(f.t, compatWait, "nothing is left to repair or move", func() (err error) {
		state, err = cluster(f.t.Context(), f.nodes[0])
		if err == nil && (state.Repair == nil || !state.Repair.Done) {
			err = fmt.Errorf("%+v: %s", state.Repair, strings.Join(state.Notes, "; "))
		}
		return err
	})
	return state
}

// awaitPools waits until the SSDs have all slots and no shards.
func (f *fleet) awaitPools() {
	f.t.Helper()
	f.agree(compatWait)
	wantCLI(f.t, f.nodes[0], "", "wait", "resilver")
	state := f.awaitRepair()
	for _, n := range f.nodes {
		for _, m := range shownNode(state, f.id(n)).Mountpaths {
			shards, err := filepath.Glob(filepath.Join(m.Path, ".ais", "shards", "*.shard"))
			importOK(f.t, err)
			isSSD := m.Path == n.disk(ssd)
			if isSSD != (m.Pool == api.PoolMain) || isSSD && len(shards) > 0 || m.Leaving > 0 {
				f.t.Errorf("%s is in the %s pool with %d shards, and %d slots have to leave it", m.Path, m.Pool, len(shards), m.Leaving)
			}
		}
	}
}
