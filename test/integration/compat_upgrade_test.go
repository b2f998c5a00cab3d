package integration

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestCompatUpgrade upgrades running clusters. The full size adds the scenarios that build other releases than the previous one.
func TestCompatUpgrade(t *testing.T) {
	aloneIfFull(t)
	t.Run("round trip", upgradeAndGoBack)
	if full() {
		t.Run("rolling", upgradeRolling)
		t.Run("offline", upgradeOffline)
		t.Run("by mistake", upgradeOlderNodeByMistake)
		t.Run("converted bucket", upgradeConvertedBucket)
		t.Run("changed secret", upgradeAfterSecretChanges)
		t.Run("next release", func(t *testing.T) { upgradeToNext(t) })
	}
}

// upgradeRolling upgrades a cluster of the previous release node by node under load, and verifies it after each node.
func upgradeRolling(t *testing.T) {
	d := storeReleaseData(t, extractRelease(t, previousRelease(t)))
	f := d.fleet
	d.verify("before the upgrade")
	for i, n := range f.nodes {
		l := d.startUpgradeLoad(fmt.Sprintf("load-%d", i), largeInterval)
		d.replace(n, realProgram)
		l.finish()
		d.useFeatures(n)
		if i == len(f.nodes)-1 {
			d.finishOpenUploads()
		}
		d.verify(fmt.Sprintf("%d of %d nodes upgraded", i+1, len(f.nodes)))
		awaitSealedControlState(t, n)
	}
	d.verifyIndexesConverted()
	d.verifyUsageAndTags()
	d.verifyFeeds()
}

// upgradeTogether kills all nodes, and starts the current build on their disks.
func (f *fleet) upgradeTogether() {
	f.t.Helper()
	for _, n := range f.nodes {
		n.kill()
		n.bin = realProgram
	}
	f.begin(f.nodes...)
}

// upgradeOffline kills a released cluster and starts the current build on its disks.
// In a rolling upgrade, repair from the other replicas could hide that a node cannot read its old files.
func upgradeOffline(t *testing.T) {
	t.Parallel()
	forEachRelease(t, func(t *testing.T, source string) {
		d := storeReleaseData(t, source)
		f := d.fleet
		if d.release >= levelOfRelease3 {
			d.putStriped("/striped/last") // the release does not flush its index for this, so recovery must read the shards
		}
		// A paired site must run 0.6.0 or later. That of 0.2.0 is not paired, and stays as an ordinary S3 remote.
		if d.release >= levelOfRelease3 && d.release < levelOfRelease6 {
			d.far.kill()
			d.far.bin = realProgram
			d.far.start()
		}
		f.upgradeTogether()
		d.verify("after crash recovery")
		for _, n := range f.nodes {
			awaitSealedControlState(t, n)
		}
		d.verifyIndexesConverted()
		d.verifyUsageAndTags()
		d.verifyFeeds()
		d.useFeatures(f.nodes[1])
		d.verifyParity()

		d.rebuildIndexes()
		d.finishOpenUploads()
		d.verify("after rebuilding the indexes")
		d.useFeatures(f.nodes[2])
		d.verifyFeatures()
		d.verifyUsageAndTags()
	})
}

// rebuildIndexes restarts the nodes without their indexes. An index can be lost, so the released volumes must be sufficient.
func (d *releaseData) rebuildIndexes() {
	f := d.fleet
	f.stopAll()
	for _, n := range f.nodes {
		importOK(d.t, os.Rename(filepath.Join(n.mountpath(), ".ais", "index"), filepath.Join(n.dir, "old-index")))
	}
	f.begin(f.nodes...)
	// After a rebuild, some erasure-coded objects may be served from replicas. Their bytes are still verified.
	d.packedBytes = 0
	f.everywhere(compatWait, "the metrics show the rebuild, which verifyIndexesConverted relies on", func(n *node) error {
		if !strings.Contains(n.metrics(), `kind="rebuilt"`) {
			return errors.New("they do not")
		}
		return nil
	})
}

// replace restarts a node with another program, under load.
func (d *releaseData) replace(n *node, bin string) {
	d.load.advance(1)
	n.stop()
	d.load.advance(2) // the second round starts with the node down
	n.bin = bin
	n.start()
	d.fleet.agree(compatWait)
	d.fleet.awaitSettled(compatWait)
	d.load.advance(2) // the second round starts with the node in service
}

// awaitUpgrade waits until all nodes, which are upgraded, show a state of the upgrade and a command level.
func (f *fleet) awaitUpgrade(state string, level int) {
	f.t.Helper()
	f.everywhere(compatWait, fmt.Sprintf("the upgrade is %s at level %d", state, level), func(n *node) error {
		var got struct{ Upgrade struct{ State string } }
		if err := quick(n, hangMax).rest(f.t.Context(), http.MethodGet, "/v1/cluster", nil, &got); err != nil {
			return err
		}
		if at := int(n.counter("ais_control_level")); got.Upgrade.State != state || at != level {
			return fmt.Errorf("it is %q at level %d", got.Upgrade.State, at)
		}
		return nil
	})
}

func awaitSealedControlState(t *testing.T, n *node) {
	t.Helper()
	eventually(t, compatWait, "the control state on the mountpath is sealed", func() error {
		b, err := os.ReadFile(filepath.Join(n.mountpath(), ".ais", "control"))
		if bytes.Contains(b, []byte(`"ca_key"`)) || bytes.Contains(b, []byte(`"root":true`)) {
			return errors.New("it holds plain secrets")
		}
		return err
	})
}

func (d *releaseData) finishOpenUploads() {
	for _, u := range d.uploads {
		d.finishUpload(u)
	}
	d.uploads = nil
}

// verify runs all checks, then a deep audit. By default the nodes share the checks, differently at each stage.
// At the full size, every node gets all.
func (d *releaseData) verify(stage string) {
	d.t.Helper()
	f, checks := d.fleet, d.allChecks()
	d.t.Logf("%s: %d checks", stage, len(checks)+len(d.packed))
	f.agree(compatWait)
	f.awaitSettled(compatWait)
	d.trustCache()
	d.stages++
	for i, n := range f.nodes {
		first := sized((i+d.stages)%len(f.nodes), 0)
		d.runChecks(n, thinned(checks[first:], len(f.nodes)))
		eventually(d.t, compatWait, "erasure-coded objects are read from shards", func() error { return d.readFromShards(n) })
	}
	d.verifyFeatures()
	d.verifyWithClients(f.nodes[0])
	f.audited(compatWait, f.nodes[0], true)
}

// allChecks returns the checks that any node can be given, apart from those of the packed objects and of the features.
func (d *releaseData) allChecks() []compatCheck {
	checks := slices.Concat(d.checks, d.striped)
	wentBack := d.writer == realProgram && slices.ContainsFunc(d.fleet.nodes, func(n *node) bool { return n.bin != realProgram })
	for _, line := range slices.Sorted(maps.Keys(d.snapshots)) {
		c := d.snapshots[line]
		c.want.olderReader = wentBack
		checks = append(checks, c)
	}
	for _, u := range d.uploads {
		checks = append(checks,
			compatCall("GET "+u.path+u.query, "", u.headers...).wantStatus("200"),
			compatCall("GET "+u.path, "", u.headers...).wantStatus("404 NoSuchKey"))
	}
	if d.load != nil {
		checks = append(checks, d.load.acknowledged()...)
	}
	return checks
}

// verifyFeatures checks, through every node, what the releases after 0.1.0 have added.
func (d *releaseData) verifyFeatures() {
	d.t.Helper()
	if len(d.features) == 0 {
		return
	}
	for _, n := range d.fleet.nodes {
		for _, feature := range d.features {
			feature.verify(n)
		}
		awaitTolerance(d.t, n, "packed", 1)
	}
	d.verifyUsageAndTags()
}

// runChecks reports every check that fails through a node, and then ends the test.
func (d *releaseData) runChecks(n *node, checks []compatCheck) {
	d.t.Helper()
	client := newRaw(n)
	for _, c := range checks {
		if d.observe != nil {
			d.observe(n, c)
		}
		if retries, err := c.run(d.t.Context(), client); err != nil {
			d.t.Errorf("node at %s: %v", n.address(), err)
			noteFailure(d.t, err.Error())
			if retries > 0 {
				break // each further check could take as long as compatWait
			}
		}
	}
	if d.t.Failed() {
		d.t.FailNow()
	}
}

// readPacked verifies the erasure-coded objects through a node and returns how much a counter rose in the cluster.
func (d *releaseData) readPacked(through *node, counter string) (increase float64) {
	d.t.Helper()
	for _, n := range d.fleet.up() {
		increase -= n.counter(counter)
	}
	d.runChecks(through, d.packed)
	for _, n := range d.fleet.up() {
		increase += n.counter(counter)
	}
	return increase
}

// readFromShards returns an error if the erasure-coded objects are served from replicas instead of shards.
func (d *releaseData) readFromShards(through *node) error {
	d.t.Helper()
	if got := int64(d.readPacked(through, "ais_coded_read_bytes_total")); got < d.packedBytes {
		return fmt.Errorf("%d of %d bytes were read from shards", got, d.packedBytes)
	}
	return nil
}

// verifyParity reads with a node stopped, which needs the parity that the release computed.
// Shard placement is random: if the node holds only parity, the next node is tried.
func (d *releaseData) verifyParity() {
	d.t.Helper()
	f := d.fleet
	for _, n := range f.nodes {
		n.stop()
		reconstructed := d.readPacked(f.others(n)[0], "ais_coded_reads_rebuilt_total")
		d.runChecks(f.others(n)[0], d.striped)
		n.start()
		f.agree(compatWait)
		f.awaitSettled(compatWait)
		if reconstructed > 0 {
			return
		}
	}
	d.t.Error("no read was reconstructed from parity")
}

// trustCache takes the upgrade step of cached buckets. Only the stored copy has the content that the checks want.
func (d *releaseData) trustCache() {
	if d.ageless {
		d.configure("PATCH /v1/buckets/cached", `{"backend_max_age": "87600h"}`)
		d.ageless = false
	}
}
