package integration

import (
	"slices"
	"testing"

	"github.com/ais/ais/cmap/feature"
)

// TestCompatUnfinalizedUpgrade begins with clusters that run the previous release, and can still go back to the one
// before it. Only the operator may end that: by finalizing, or by upgrading every node.
func TestCompatUnfinalizedUpgrade(t *testing.T) {
	t.Parallel()
	source := extractRelease(t, lastUnsupportedRelease(t))
	u := unfinalizedUpgrade{
		oldest:   buildSource(t, source),
		previous: buildSource(t, extractRelease(t, previousRelease(t))),
		level:    commandLevel(t, source),
	}
	t.Run("one of three nodes", u.upgradeOneOfThree)
	t.Run("the only voter", u.upgradeTheOnlyVoter)
	t.Run("a sole server", u.upgradeASoleServer)
}

// unfinalizedUpgrade is an upgrade from the program oldest to the program previous.
type unfinalizedUpgrade struct {
	oldest, previous string
	level            int // of oldest
}

// perform upgrades all nodes of a running cluster, and does not finalize.
func (u unfinalizedUpgrade) perform(f *fleet) {
	f.t.Helper()
	f.restartWith(u.previous)
	f.awaitUpgrade("reversible", u.level)
}

// restartWith stops all nodes, and starts them with another program.
func (f *fleet) restartWith(bin string) {
	f.t.Helper()
	f.stopAll()
	for _, n := range f.nodes {
		n.bin = bin
	}
	f.begin(f.nodes...)
	f.agree(compatWait)
	f.awaitSettled(compatWait)
}

func (u unfinalizedUpgrade) upgradeOneOfThree(t *testing.T) {
	d := storeForAMistake(t, u.oldest, u.level)
	f := d.fleet
	u.perform(f)
	mistaken := d.upgradeByMistakeAndGoBack()
	f.awaitUpgrade("reversible", u.level)

	// The command that the node names is all that it waits for.
	others := f.others(mistaken)
	mistaken.stop()
	mistaken.bin = realProgram
	mistaken.launch()
	awaitRefusal(t, mistaken, "/versions/report", "ais cluster finalize")
	f.primary(compatWait, others[0])
	wantCLI(t, others[0], "finalized", "cluster", "finalize")
	mistaken.awaitReady()
	d.wantUnfinishedUpgrade(mistaken, feature.Automatic)
	d.runChecks(mistaken, slices.Concat(d.allChecks(), d.packed))
}

// upgradeTheOnlyVoter upgrades a node that needs no other for a majority.
func (u unfinalizedUpgrade) upgradeTheOnlyVoter(t *testing.T) {
	f := startFleetOf(t, u.oldest, 1)
	voter := f.nodes[0]
	other := f.layOut()
	other.bin = u.oldest
	other.start()
	f.know()
	f.agree(compatWait)
	f.awaitSettled(compatWait)
	d := newReleaseData(t, u.level)
	d.fleet = f
	d.client = newRaw(voter)
	d.storeVersions()
	u.perform(f)
	otherID := f.id(other)

	voter.stop()
	before := mountpathFiles(t, voter)
	voter.bin = realProgram
	voter.launch()
	awaitRefusal(t, voter, "/versions/report", "ais cluster finalize", otherID)
	wantLevel(t, voter, u.level)

	// It now becomes primary, and its map shows a node that supports the next level.
	other.stop()
	awaitDown(t, voter, other)
	awaitRefusal(t, voter, "/versions/report", "waits for these nodes: "+otherID)
	wantLevel(t, voter, u.level)
	voter.stop()
	wantSameFiles(t, mountpathFiles(t, voter), before)

	voter.bin = u.previous
	f.begin(f.nodes...)
	f.awaitUpgrade("reversible", u.level)
	f.restartWith(u.oldest)
	d.runChecks(voter, d.allChecks())
	u.perform(f)

	f.restartWith(realProgram)
	f.awaitUpgrade("reversible", feature.Automatic)
	d.runChecks(other, d.allChecks())
	f.restartWith(u.previous)
	f.awaitUpgrade("finalized", feature.Automatic)
	d.runChecks(other, d.allChecks())
}

func (u unfinalizedUpgrade) upgradeASoleServer(t *testing.T) {
	_, n, _ := layOutServer(t)
	n.bin = u.oldest
	n.startServer()
	compatCall("PUT /photos", "").must(t, newRaw(n))
	compatCall("PUT /photos/cat", "a picture").must(t, newRaw(n))

	for _, step := range []struct {
		bin   string
		level int
	}{
		{u.previous, u.level},
		{realProgram, feature.Automatic},
		{u.previous, feature.Automatic},
	} {
		n.stop()
		n.bin = step.bin
		n.startServer()
		newReleaseData(t, step.level).runChecks(n, []compatCheck{
			compatCall("GET /photos/cat", "").wantBytes([]byte("a picture")),
			compatCall("PUT /photos/dog", "another").wantStatus("200"),
		})
		wantLevel(t, n, step.level)
	}
}

func wantLevel(t *testing.T, n *node, want int) {
	t.Helper()
	if got := levelOf(t, n); int(got) != want {
		t.Fatalf("the node at %s has the level %d, want %d", n.address(), got, want)
	}
}
