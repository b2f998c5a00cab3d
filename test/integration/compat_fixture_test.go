package integration

import (
	"encoding/json"
	"flag"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/test/integration/internal/compat"
)

var updateFixtures = flag.Bool("update", false, "build the releases, and write their fixtures in testdata/releases")

// fixturePath returns the path of a file that a release has produced.
func fixturePath(t testing.TB, commit, name string) string {
	return filepath.Join("testdata", "releases", releaseVersion(t, commit), name)
}

// unpackFixture returns a new directory with the content of a fixture.
func unpackFixture(t *testing.T, commit, name string) string {
	t.Helper()
	dir := t.TempDir()
	if err := compat.Unpack(fixturePath(t, commit, name), dir); err != nil {
		t.Fatalf("%v; docs/internals/testing.md says how to write a fixture", err)
	}
	return dir
}

func writeJSON(t *testing.T, path string, v any) {
	text, err := json.MarshalIndent(v, "", " ")
	importOK(t, err)
	importOK(t, os.WriteFile(path, text, 0o600))
}

// TestCompatStoredData starts the current build on the directories that each release has left after a crash.
// It builds a release only with -update. The parts of one release run in turn, because they have the same addresses.
func TestCompatStoredData(t *testing.T) {
	t.Parallel()
	for _, commit := range releasedCommits(t) {
		t.Run(releaseVersion(t, commit), func(t *testing.T) {
			if *updateFixtures && !t.Run("write", func(t *testing.T) { writeDataFixture(t, commit) }) {
				return
			}
			t.Run("extract", func(t *testing.T) { extractDataFixture(t, commit) })
			t.Run("all nodes", func(t *testing.T) { openWithAllNodes(t, commit) })
			if full() || commit == releasedCommits(t)[0] || commit == lastUnsupportedRelease(t) {
				t.Run("one node is forgotten", func(t *testing.T) { openWithoutANode(t, commit) })
			}
		})
	}
}

func openWithAllNodes(t *testing.T, commit string) {
	d, saved := layOutDataFixture(t, commit)
	d.startFixture()
	d.allowForRecoveredRecords()
	d.verify("after crash recovery")
	d.verifyIndexesConverted()
	d.verifyUsageAndTags()
	for _, n := range d.fleet.nodes {
		awaitSealedControlState(t, n)
	}
	d.verifyDevices(saved)
	d.fleet.awaitUpgrade("reversible", feature.Automatic)
	d.configure("PATCH /v1/config", `{"upgrade.finalize_after": "2s"}`)
	d.fleet.awaitUpgrade("finalized", control.Level)
	d.verifyParity()
	d.rebuildIndexes()
	d.verify("after rebuilding the indexes")
	d.runSteps(saved)
	d.verifyFeeds()
}

// startFixture starts the node that was down last. It would otherwise backfill while the replica that is in sync is still
// starting, and so write records again. Data below the supported level opens only with all nodes.
func (d *releaseData) startFixture() {
	f := d.fleet
	if d.release < feature.Automatic {
		f.begin(f.nodes...)
		return
	}
	f.begin(f.nodes[:2]...)
	f.begin(f.nodes[2])
}

// allowForRecoveredRecords is for a node that has started so slowly that it was marked down. A fixture has another one down
// already, and the kill has lost its commit watermarks. Some slots then have no replica in sync, and their homes write the
// records again, as replicas. Only the extents of the largest object must stay in their shards.
func (d *releaseData) allowForRecoveredRecords() {
	d.fleet.awaitSettled(compatWait)
	if slices.ContainsFunc(d.fleet.nodes, func(n *node) bool { return strings.Contains(n.logText(), " state=down ") }) {
		d.packedBytes = largestPacked
	}
}

func (d *releaseData) verifyDevices(saved *savedData) {
	devices := &compatDevices{releaseData: d}
	for target, want := range saved.Devices {
		if got := contentOf(devices.read(d.fleet.nodes[0], target)); got != want {
			d.t.Errorf("%s: got %s, want %s", target, got, want)
		}
	}
}

func (d *releaseData) runSteps(saved *savedData) {
	for _, step := range loadChecks(saved.Steps) {
		d.await(d.fleet.nodes[0], step)
	}
}

// fixtureSite is the addresses of a fixture. Its data names them, so they are the same whenever it is used.
// They are on a loopback address of their own, where no other test listens.
type fixtureSite struct {
	host       string
	reserved   net.Listener // keeps other processes from using the site, and is the address of the identity provider
	placed     int
	largeTaken bool
}

const fixturePort = 22900

func takeFixtureSite(t *testing.T, commit string) *fixtureSite {
	s := &fixtureSite{host: fmt.Sprint("127.0.84.", 1+slices.Index(releasedCommits(t), commit))}
	eventually(t, hangMax, "no other process uses the fixture", func() (err error) {
		s.reserved, err = new(net.ListenConfig).Listen(t.Context(), "tcp", fmt.Sprint(s.host, ":", fixturePort))
		return err
	})
	t.Cleanup(func() { _ = s.reserved.Close() }) // the identity provider may have closed it
	return s
}

// place gives a node that has not started yet the next address of the site, if there is a site.
func (s *fixtureSite) place(n *node) {
	if s != nil {
		s.placed++
		n.host = s.host
		n.port = fixturePort + 10*s.placed
	}
}

func encrypts(headers []string) bool {
	return slices.ContainsFunc(headers, func(h string) bool { return strings.HasPrefix(h, "X-Amz-Server-Side-Encryption") })
}

// encryptedSize limits the size of content that cannot be compressed. One object stays larger than a block of the cipher.
func (s *fixtureSite) encryptedSize(size int64) int64 {
	const small, large = 1000, 64<<10 + 1
	if size < large || s.largeTaken {
		return min(size, small)
	}
	s.largeTaken = true
	return large
}

// savedData is the file data.json of a fixture. It describes the node directories beside it.
type savedData struct {
	Level, IndexVersion int
	Checks, Packed      []savedCheck
	Steps               []savedCheck // they change the data, so they run once, in order
	PackedBytes         int64
	Usage               map[string]api.Usage
	Devices             map[string]string // the content by iSCSI target
}

type savedCheck struct {
	Line              string
	Body              []byte   `json:",omitempty"`
	Headers           []string `json:",omitempty"`
	AccessKey, Secret string   `json:",omitempty"`
	Want              compatWant
}

func saveChecks(checks []compatCheck) (saved []savedCheck) {
	for _, c := range checks {
		if q := c.request; c.test == nil {
			saved = append(saved, savedCheck{q.line, []byte(q.body), q.headers, q.accessKey, q.secret, c.want})
		}
	}
	return saved
}

func loadChecks(saved []savedCheck) (checks []compatCheck) {
	for _, s := range saved {
		q := compatRequest{line: s.Line, body: string(s.Body), headers: s.Headers, accessKey: s.AccessKey, secret: s.Secret}
		checks = append(checks, compatCheck{request: q, want: s.Want})
	}
	return checks
}

// writeDataFixture has a release store its data with content that compresses well, and kills it.
func writeDataFixture(t *testing.T, commit string) {
	source := extractRelease(t, commit)
	d := newReleaseData(t, commandLevel(t, source))
	d.fixture = takeFixtureSite(t, commit)
	d.writes = sparse
	d.start(buildSource(t, source))
	d.storeUpTo(d.release)
	saved := d.describe()
	saved.IndexVersion = indexVersion(t, source)
	if d.release >= levelOfRelease5 {
		saved.Checks = append(saved.Checks, saveChecks(d.storeInterimSet())...)
	}

	dir := t.TempDir()
	writeJSON(t, filepath.Join(dir, "data.json"), saved)
	nodes := d.fleet.nodes
	if d.far != nil {
		nodes = append(slices.Clone(nodes), d.far)
	}
	for _, n := range d.fleet.up() {
		n.signal(syscall.SIGKILL)
	}
	for i, n := range nodes {
		n.kill()
		importOK(t, os.Remove(n.log))
		importOK(t, os.Rename(n.dir, filepath.Join(dir, fmt.Sprint("node", i))))
	}
	importOK(t, compat.Pack(dir, fixturePath(t, commit, "data.tar.zst")))
}

// storeInterimSet kills a node and stores an object without it. It comes last, because the set is replaced when the node returns.
func (d *releaseData) storeInterimSet() []compatCheck {
	f := d.fleet
	f.nodes[2].kill()
	f.awaitState(compatWait, f.nodes[0], f.id(f.nodes[2]), "down")
	earlier := len(d.striped)
	d.putStriped("/striped/interim")
	return d.striped[earlier:]
}

// describe returns the checks of the stored data, which the release itself must pass.
func (d *releaseData) describe() *savedData {
	first := d.fleet.nodes[0]
	var checks []compatCheck
	steps := slices.Clone(d.steps)
	d.observe = func(n *node, c compatCheck) {
		if n == first {
			checks = append(checks, c)
		}
	}
	d.runChecks(first, d.allChecks())
	saved := &savedData{Level: d.release, Packed: saveChecks(d.packed), PackedBytes: d.packedBytes, Usage: d.usage, Devices: map[string]string{}}
	for _, f := range d.features {
		f.verify(first)
		switch f := f.(type) {
		case *compatDevices:
			for target, content := range f.content {
				saved.Devices[target] = contentOf(content)
			}
		case *compatArchive:
			for _, s := range slices.Concat(f.stubs...) {
				steps = append(steps, s.restoration().wantStatus("202"), compatCall("GET "+s.path, "").wantContent(s.parts...))
			}
		}
	}
	for _, u := range d.uploads {
		steps = append(steps, u.completion().wantStatus("200"), compatCall("GET "+u.path, "", u.headers...).wantContent(u.parts...))
	}
	saved.Checks = saveChecks(checks)
	saved.Steps = saveChecks(steps)
	return saved
}

// layOutDataFixture prepares the current build to run on a copy of a fixture. It starts only the other cluster.
func layOutDataFixture(t *testing.T, commit string) (*releaseData, *savedData) {
	dir, saved := unpackFixture(t, commit, "data.tar.zst"), &savedData{}
	importOK(t, json.Unmarshal([]byte(sourceText(t, dir, "data.json")), saved))
	d := newReleaseData(t, saved.Level)
	d.fixture = takeFixtureSite(t, commit)
	d.level = saved.Level
	d.checks = loadChecks(saved.Checks)
	d.packed = loadChecks(saved.Packed)
	d.packedBytes = saved.PackedBytes
	d.usage = saved.Usage
	d.ageless = d.release >= levelOfRelease3 && d.release < levelOfRelease7
	d.oldIndex = saved.IndexVersion < indexVersion(t, workingTree)

	layOut := func(f *fleet) *node {
		n := f.layOut()
		n.dir = filepath.Join(dir, fmt.Sprint("node", d.fixture.placed))
		d.fixture.place(n)
		return n
	}
	d.fleet = &fleet{t: t, whole: t, ids: map[*node]string{}, bin: realProgram}
	for range 3 {
		d.equip(layOut(d.fleet))
	}
	d.fleet.know()
	if d.release >= levelOfRelease2 {
		d.far = layOut(&fleet{t: t, whole: t, bin: realProgram})
		d.far.start()
	}
	d.client = newRaw(d.fleet.nodes[0])
	return d, saved
}
