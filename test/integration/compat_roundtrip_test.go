package integration

import (
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/ais/ais/cmap/control"
)

// upgradeAndGoBack upgrades a cluster of the previous release, stores all of compatKinds, goes back after a crash,
// upgrades again and finalizes. Clients write throughout.
func upgradeAndGoBack(t *testing.T) {
	source := extractRelease(t, previousRelease(t))
	previous, level := buildSource(t, source), commandLevel(t, source)
	d := newReleaseData(t, level)
	d.start(previous)
	f := d.fleet
	d.storeFiles(source, previous)
	load := d.startUpgradeLoad("load", sized(time.Hour, time.Minute))

	d.replace(f.nodes[0], realProgram)
	d.wantUnfinishedUpgrade(f.nodes[0], level)
	d.replace(f.nodes[1], realProgram)
	d.replace(f.nodes[2], realProgram)
	f.awaitUpgrade("reversible", level)
	d.writer, d.release = realProgram, control.Level
	d.storeUpTo(level)
	d.useFeatures(f.nodes[0])
	d.verify("upgraded")

	// The previous release also has to recover what the new one was writing.
	load.advance(1)
	for _, n := range f.nodes {
		n.signal(syscall.SIGKILL)
	}
	for _, n := range f.nodes {
		n.kill()
	}
	f.nodes[2].bin = previous
	f.begin(f.nodes...)
	d.verify("after a crash of all nodes, with one gone back")
	d.wantUnfinishedUpgrade(f.nodes[0], level)
	d.verifyIndexesConverted()

	d.replace(f.nodes[1], previous)
	d.replace(f.nodes[0], previous)
	d.verify("all nodes have gone back")
	d.finishUpload(d.uploads[1])
	d.uploads = slices.Delete(d.uploads, 1, 2)
	d.useFeatures(f.nodes[1])
	d.verifyIndexesConverted()

	for _, n := range f.nodes {
		d.replace(n, realProgram)
	}
	f.awaitUpgrade("reversible", level)
	d.verify("upgraded again")
	wantCLI(t, f.nodes[1], "", "cluster", "finalize")
	f.awaitUpgrade("finalized", control.Level)
	d.storeUpTo(control.Level)
	d.finishOpenUploads()
	d.useFeatures(f.nodes[2])

	f.nodes[2].stop()
	f.wantTooOld(previous, refusesSealedLog, f.nodes[2])
	f.stopAll()
	f.wantTooOld(previous, refusesSealedLog, f.nodes...)
	load.advance(2)
	load.finish()
	d.verify("finalized")
	d.verifyIndexesConverted()
	d.verifyFeeds()
	for _, n := range f.nodes {
		if got := restoresNoticed(n); got > 0 {
			t.Errorf("the node at %s has taken %d starts for restores", n.address(), got)
		}
	}
}

// wantUnfinishedUpgrade expects that an upgraded node refuses to finalize.
func (d *releaseData) wantUnfinishedUpgrade(n *node, level int) {
	d.t.Helper()
	d.await(n, compatCall("GET /v1/cluster", "").wantFacts(`$.upgrade.state = "in progress"`))
	d.runChecks(n, []compatCheck{compatCall("POST /v1/cluster/finalize", "").wantStatus("412")})
	if got := levelOf(d.t, n); int(got) != level {
		d.t.Fatalf("got the level %d in a mixed cluster, want %d", got, level)
	}
}

// What an older program says about a finalized node. Release 0.7.0 does not get as far as the level.
const (
	refusesLevel     = "it needs a newer ais"
	refusesSealedLog = "the log has format 3, this ais supports up to 2: a newer ais wrote it"
)

// wantTooOld starts an older program on stopped nodes, and expects it to refuse. It then starts their own programs.
func (f *fleet) wantTooOld(older, refusal string, nodes ...*node) {
	f.t.Helper()
	logged := map[*node]int{}
	for _, n := range nodes {
		logged[n] = len(n.logText())
		own := n.bin
		n.bin = older
		n.launch()
		n.bin = own
	}
	for _, n := range nodes {
		select {
		case <-n.ended:
		case <-time.After(compatWait):
			f.t.Fatalf("the older release runs on the finalized node at %s", n.address())
		}
		said := n.logText()[logged[n]:]
		if n.cmd.ProcessState.Success() || !strings.Contains(said, refusal) {
			f.t.Fatalf("the older release ended with %v on the finalized node at %s:\n%s", n.cmd.ProcessState, n.address(), said)
		}
	}
	f.begin(nodes...)
	f.agree(compatWait)
	f.awaitSettled(compatWait)
}
