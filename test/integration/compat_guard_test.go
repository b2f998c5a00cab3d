package integration

import (
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/feature"
)

// lastUnsupportedRelease returns the commit of the newest release whose level this one does not serve at.
func lastUnsupportedRelease(t testing.TB) string {
	all := releasedCommits(t)
	return all[len(all)-2]
}

// openWithoutANode upgrades two nodes of a fixture. The third never returns: it is forgotten, and then replaced.
func openWithoutANode(t *testing.T, commit string) {
	d, saved := layOutDataFixture(t, commit)
	f := d.fleet
	lost := f.nodes[2] // storeInterimSet has used up the redundancy of one object against the loss of any other
	f.nodes = f.nodes[:2]
	first := f.nodes[0]
	before := mountpathFiles(t, f.nodes...)
	for _, n := range f.nodes {
		n.launch()
	}
	id := awaitDown(t, first, lost)

	if saved.Level < feature.Automatic {
		for _, n := range f.nodes {
			awaitRefusal(t, n, "/objects/plain/4096", "ais cluster forget", id)
		}
		wantCLI(t, first, "", "cluster", "export", filepath.Join(t.TempDir(), "waiting.control"))
		wantSameFiles(t, mountpathFiles(t, f.nodes...), before)
	}

	wantCLI(t, first, "forgotten", "cluster", "forget", id, "--force")
	for _, n := range f.nodes {
		n.awaitReady()
	}
	f.awaitUpgrade("reversible", feature.Automatic)
	if saved.Level < feature.Automatic && len(saved.Devices) > 0 {
		// With its mountpaths closed, the cluster could not rule out a loss, and has taken the devices offline.
		for _, device := range []string{"vm", "clone"} {
			wantCLI(t, first, "", "block", "accept-loss", device)
		}
	}
	d.trustCache()
	d.runChecks(first, slices.Concat(d.allChecks(), d.packed))
	d.verifyDevices(saved)

	// The audit passes only with a third node, which erasure coding needs.
	replacement := f.layOut()
	d.fixture.place(replacement)
	d.equip(replacement)
	replacement.start()
	d.packedBytes = 0 // the repair may have moved small sets back to replicas; their bytes are still verified
	d.verify("with a new node")
	d.verifyUsageAndTags()
	d.runSteps(saved)
}

// awaitDown returns the id of a node once another shows it as down.
func awaitDown(t *testing.T, asked, absent *node) (id string) {
	t.Helper()
	eventually(t, compatWait, "the node at "+absent.address()+" is down", func() error {
		state, err := cluster(t.Context(), asked)
		if err != nil {
			return err
		}
		i := slices.IndexFunc(state.Nodes, func(n api.Node) bool { return n.Addresses.Public == absent.address() })
		if i < 0 || state.Nodes[i].State != "down" || state.Term.State != "serving" {
			return fmt.Errorf("term %+v, nodes %+v", state.Term, state.Nodes)
		}
		id = state.Nodes[i].ID
		return nil
	})
	return id
}

// awaitRefusal waits until a note of a node's status has all the texts. The node must then be unready, and refuse to read and
// write an object with the same explanation.
func awaitRefusal(t *testing.T, n *node, object string, texts ...string) {
	t.Helper()
	explains := func(message string) bool {
		return !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(message, text) })
	}
	eventually(t, compatWait, "the node at "+n.address()+" says what it waits for", func() error {
		state, err := cluster(t.Context(), n)
		if err == nil && !slices.ContainsFunc(state.Notes, explains) {
			err = fmt.Errorf("got the notes %q, want one with %q", state.Notes, texts)
		}
		return err
	})
	if n.ready() == nil {
		t.Errorf("the node at %s is ready", n.address())
	}
	for _, method := range []string{http.MethodGet, http.MethodPut} {
		r, err := newRaw(n).do(t.Context(), call{method: method, path: object})
		if err != nil || r.status != http.StatusServiceUnavailable || !explains(string(r.body)) {
			t.Errorf("%s %s: got %v, error %v, want 503 with %q", method, object, r, err, texts)
		}
	}
}

// mountpathFiles describes the content of each file on the nodes' mountpath and capacity disk, by path.
func mountpathFiles(t *testing.T, nodes ...*node) map[string]string {
	t.Helper()
	files := map[string]string{}
	for _, n := range nodes {
		for _, name := range regularFiles(t, n.dir) {
			path := filepath.Join(n.dir, name)
			if strings.HasPrefix(path, n.mountpath()+"/") || strings.HasPrefix(path, n.disk(0)+"/") {
				files[path] = contentOf([]byte(sourceText(t, path)))
			}
		}
	}
	if len(files) == 0 {
		t.Fatal("the mountpaths are empty")
	}
	return files
}

func wantSameFiles(t *testing.T, got, want map[string]string) {
	t.Helper()
	for path, content := range want {
		if got[path] != content {
			t.Errorf("%s: got %q, want %s", path, got[path], content)
		}
	}
	for path := range got {
		if want[path] == "" {
			t.Errorf("%s is new", path)
		}
	}
}

// upgradeOlderNodeByMistake upgrades one node of a running cluster of 0.5.0, whose connections this release refuses,
// and one of the last unsupported release.
func upgradeOlderNodeByMistake(t *testing.T) {
	t.Parallel()
	for _, commit := range []string{releasedCommits(t)[4], lastUnsupportedRelease(t)} {
		t.Run(releaseVersion(t, commit), func(t *testing.T) {
			source := extractRelease(t, commit)
			d := storeForAMistake(t, buildSource(t, source), commandLevel(t, source))
			d.upgradeByMistakeAndGoBack()
			d.fleet.awaitUpgrade("finalized", d.release)
		})
	}
}

// storeForAMistake starts three nodes of a program, and stores replicated and erasure-coded objects.
func storeForAMistake(t *testing.T, bin string, level int) *releaseData {
	d := newReleaseData(t, level)
	d.fleet = startFleetOf(t, bin, 3)
	d.client = newRaw(d.fleet.nodes[0])
	d.storeVersions()
	d.storeConfig()
	d.storePacked()
	return d
}

// upgradeByMistakeAndGoBack upgrades only the primary of a cluster below the supported level, and takes it back.
func (d *releaseData) upgradeByMistakeAndGoBack() (mistaken *node) {
	t, f := d.t, d.fleet
	mistaken = f.primary(compatWait, f.nodes[0])
	old := mistaken.bin
	others := f.others(mistaken)

	mistaken.stop()
	before := mountpathFiles(t, mistaken)
	logged := len(mistaken.logText())
	mistaken.bin = realProgram
	mistaken.launch()
	awaitRefusal(t, mistaken, "/versions/report", feature.PreviousRelease, "ais cluster finalize", f.id(others[0]), f.id(others[1]))

	// The others keep serving. An election beside the upgraded node must not make it primary.
	d.client = newRaw(others[0])
	d.do("PUT /meanwhile", "")
	v, _ := d.put("/meanwhile/key", 1000)
	d.expect(compatCall("GET "+v.key, "").wantContent(v))
	d.runChecks(others[0], slices.Concat(d.allChecks(), d.packed))
	successor := f.primary(compatWait, others[0])
	successor.kill()
	successor.start()
	if f.primary(compatWait, successor) == mistaken || strings.Contains(mistaken.logText()[logged:], "elected primary") {
		t.Error("the upgraded node has become primary")
	}
	wantLevel(t, mistaken, d.release)
	mistaken.stop()
	wantSameFiles(t, mountpathFiles(t, mistaken), before)

	mistaken.bin = old
	mistaken.start()
	d.verify("gone back")
	d.verifyIndexesConverted()
	d.verifyParity()
	return mistaken
}
