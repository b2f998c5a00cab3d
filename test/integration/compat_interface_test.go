package integration

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/test/integration/internal/compat"
)

// publicInterface is what programs can use of one build.
type publicInterface struct {
	facts   map[string]compat.Inventory // by category, without REST
	openAPI string
}

// TestCompatInterface checks that every name of the previous release still exists. The names come from a fixture,
// which the full size compares with a build of the release.
func TestCompatInterface(t *testing.T) {
	t.Parallel()
	commit := previousRelease(t)
	t.Run(releaseVersion(t, commit), func(t *testing.T) {
		if *updateFixtures {
			readInterface(t, extractRelease(t, commit), "").save(t, commit)
		}
		released := loadInterface(t, commit)
		for category, err := range released.breaks(t, readInterface(t, workingTree, "")) {
			t.Errorf("%s: %v", category, err)
		}
		if full() && !reflect.DeepEqual(released, readInterface(t, extractRelease(t, commit), "")) {
			t.Error("the fixture differs from a build of the release")
		}
	})
}

// breaks returns, by category, what a later build has taken from the users of a release.
func (p *publicInterface) breaks(t *testing.T, later *publicInterface) map[string]error {
	found := map[string]error{}
	for category, facts := range p.facts {
		found[category] = compat.Check(facts, later.facts[category])
	}
	before, after := p.rest(t), later.rest(t)
	found["REST"] = errors.Join(compat.Check(before.Facts, after.Facts), compat.CheckInputs(before, after))
	maps.DeleteFunc(found, func(_ string, err error) bool { return err == nil })
	return found
}

func (p *publicInterface) rest(t *testing.T) *compat.API {
	parsed, err := compat.ParseAPI([]byte(p.openAPI))
	importOK(t, err)
	return parsed
}

func (p *publicInterface) save(t *testing.T, commit string) {
	dir := t.TempDir()
	writeJSON(t, filepath.Join(dir, "names.json"), p.facts)
	writeFile(t, filepath.Join(dir, "openapi.yaml"), strings.NewReader(p.openAPI))
	importOK(t, compat.Pack(dir, fixturePath(t, commit, "interface.tar.zst")))
}

func loadInterface(t *testing.T, commit string) *publicInterface {
	dir := unpackFixture(t, commit, "interface.tar.zst")
	p := &publicInterface{openAPI: sourceText(t, dir, "openapi.yaml")}
	importOK(t, json.Unmarshal([]byte(sourceText(t, dir, "names.json")), &p.facts))
	return p
}

// TestCompatDetectsRemovals edits the source of the previous release and checks that each lost name is reported.
// At the default size it edits the fixture instead, which checks the comparison but not how the names are found.
func TestCompatDetectsRemovals(t *testing.T) {
	t.Parallel()
	edits := []struct {
		category, fact string
		file, from, to string
		compatible     bool
	}{
		{"commands", "ais sim", "cli/cli.go", "newSim(s), ", "", false},
		{"commands", "ais audit", "cli/audit.go", `"audit",`, `"verify", Aliases: []string{"audit"}, Hidden: true,`, true},
		{"flags", "ais ls --no-headers", "cli/globals.go", `"no-headers"`, `"bare"`, false},
		{"flags", "ais ls -d", "cli/ls.go", `"d",`, `"",`, false},
		{"flags", "ais audit --deep", "cli/audit.go", "return c\n", `c.Flags().MarkDeprecated("deep", "old"); return c` + "\n", true},
		{"environment", "AIS_CONFIG", "cli/node.go", `"AIS_CONFIG"`, `"AIS_FILE"`, false},
		{"environment", "AIS_ZONE", "ais/node/settings.go", `"zone"`, `"rack"`, false},
		{"node config", "log-format", "ais/node/settings.go", `"log-format"`, `"log-style"`, false},
		{"cluster config", "ec.idle", "cmap/control/settings.go", `"ec.idle"`, `"ec.idle_time"`, false},
		{"REST", "POST /v1/tokens", "api/openapi.yaml", "/v1/tokens:", "/v1/sessions:", false},
		{"REST", "GET /v1/cluster/audit query deep", "api/openapi.yaml", "name: deep", "name: full", false},
		{"REST", "POST /v1/buckets request application/json $.min_copies", "api/openapi.yaml", "min_copies", "quorum", false},
		{"JSON names", "cli latest", "cli/remote.go", `json:"latest`, `json:"newest`, false},
		{"metrics", "ais_events_failed_total", "proxy/events/sender.go", "ais_events_failed_total", "ais_events_errors_total", false},
		{"metrics", "ais_nodes label state", "ais/report/metrics.go", `[]string{"state"}`, `[]string{"status"}`, false},
	}
	commit := previousRelease(t)
	released, edited := loadInterface(t, commit), loadInterface(t, commit)
	if full() {
		source := extractRelease(t, commit)
		for _, e := range edits {
			writeFile(t, filepath.Join(source, e.file), editedSource(t, filepath.Join(source, e.file), e.from, e.to))
		}
		edited = readInterface(t, source, fmt.Sprint(edits))
	} else {
		for _, e := range edits {
			if e.category == "REST" {
				edited.openAPI = strings.ReplaceAll(edited.openAPI, e.from, e.to)
			} else if !e.compatible {
				delete(edited.facts[e.category], e.fact)
			}
		}
	}
	breaks := released.breaks(t, edited)
	for _, e := range edits {
		if e.compatible && !released.facts[e.category][e.fact] {
			t.Errorf("%s: the inventory of the release lacks %q", e.category, e.fact)
		}
		reported := slices.Contains(strings.Split(fmt.Sprint(breaks[e.category]), "\n"), e.fact)
		if reported == e.compatible {
			t.Errorf("%s: %q reported as removed: got %t, want %t", e.category, e.fact, reported, !e.compatible)
		}
	}
}

// editedSource returns the content of a file with a text replaced. The text must occur in it.
func editedSource(t *testing.T, path, from, to string) *strings.Reader {
	t.Helper()
	text := sourceText(t, path)
	if !strings.Contains(text, from) {
		t.Fatalf("%s does not contain %q", path, from)
	}
	return strings.NewReader(strings.ReplaceAll(text, from, to))
}

// buildInstrumented builds ais with the files of testdata/compat, without changing the source directory.
func buildInstrumented(t *testing.T, source, edits string) string {
	t.Helper()
	probes, err := filepath.Abs("testdata/compat")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	const node = "ais/node"
	patched, cliProbe, overlay := filepath.Join(dir, "run.go"), filepath.Join(probes, "cli.go"), filepath.Join(dir, "overlay.json")
	writeFile(t, patched, editedSource(t, filepath.Join(source, node, "run.go"), "prometheus.NewRegistry()", "compatRegistry()"))
	text, err := json.Marshal(map[string]map[string]string{"Replace": {
		"cli/compat_probe.go":     cliProbe,
		node + "/compat_probe.go": filepath.Join(probes, "node.go"),
		node + "/run.go":          patched,
	}})
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, overlay, strings.NewReader(string(text)))
	if source == workingTree {
		bin, err := buildWorkingTree("ais-instrumented", "-overlay", overlay)
		importOK(t, err)
		return bin
	}
	changes := edits + sourceText(t, cliProbe) + sourceText(t, probes, "node.go") + sourceText(t, patched)
	return buildOnce(t, source, changes, "-overlay", overlay)
}

// readInterface builds a source directory and queries the binary and a node that runs it.
// edits describes how the directory of a release was changed.
func readInterface(t *testing.T, source, edits string) *publicInterface {
	t.Helper()
	bin, p := buildInstrumented(t, source, edits), &publicInterface{}
	err := json.Unmarshal(outputIn(t, source, bin, "compat-inventory"), &p.facts)
	if err != nil {
		t.Fatal(err)
	}
	n := startFleetOf(t, bin, 1).nodes[0]
	defer n.kill()
	c := newRaw(n)
	p.openAPI = string(compatCall("GET /v1/openapi.yaml", "").must(t, c).body)
	p.facts["cluster config"] = clusterConfigKeys(t, c)
	p.facts["metrics"] = registeredMetrics(n)
	p.facts["JSON names"] = jsonNames(t, source)
	return p
}

func clusterConfigKeys(t *testing.T, c *raw) compat.Inventory {
	t.Helper()
	var all api.Settings
	if err := json.Unmarshal(compatCall("GET /v1/config", "").must(t, c).body, &all); err != nil {
		t.Fatal(err)
	}
	keys := compat.Inventory{}
	for _, s := range all.Settings {
		keys[s.Name] = true
		keys.Addf("%s type %s", s.Name, s.Type)
		if s.Scope == "node" {
			keys.Addf("%s can be set per node", s.Name)
		}
	}
	return keys
}

// registeredMetrics reads the descriptors that testdata/compat/node.go exports.
func registeredMetrics(n *node) compat.Inventory {
	descriptor := regexp.MustCompile(`fqName: \\"(ais_\w+).*variableLabels: \{(.*?)\}`)
	metrics := compat.Inventory{}
	for _, m := range descriptor.FindAllStringSubmatch(n.metrics(), -1) {
		metrics[m[1]] = true
		for label := range strings.FieldsFuncSeq(m[2], func(r rune) bool { return r == ',' }) {
			metrics.Addf("%s label %s", m[1], label)
		}
	}
	return metrics
}

// jsonNames lists the struct tags behind output that has no OpenAPI schema, such as --json and webhook events.
func jsonNames(t *testing.T, source string) compat.Inventory {
	t.Helper()
	packages := []struct {
		subsystem  string
		folder     string
		subfolders bool
	}{
		{"admin", "ais/admin", false},
		{"auditlog", "internal/auditlog", false},
		{"bench", "cli/bench", false},
		{"cli", "cli", false},
		{"cli", "cli/internal", true},
		{"cli", "cli/bench/compare", true},
		{"cli", "internal/policy/miniopolicy", false},
		{"cmap", "cmap", false},
		{"notify", "internal/notify", false},
	}
	tag := regexp.MustCompile("`json:\"(\\w[^\",]*)")
	found := compat.Inventory{}
	for _, p := range packages {
		folder := filepath.Join(source, p.folder)
		for _, file := range regularFiles(t, folder) {
			isCode := filepath.Ext(file) == ".go" && !strings.HasSuffix(file, "_test.go")
			if !isCode || !p.subfolders && filepath.Dir(file) != "." {
				continue
			}
			for _, m := range tag.FindAllStringSubmatch(sourceText(t, folder, file), -1) {
				found.Addf("%s %s", p.subsystem, m[1])
			}
		}
	}
	return found
}

// TestCompatFormatTable checks that the documented version of each format is the one in the code, and has its commit.
func TestCompatFormatTable(t *testing.T) {
	const page = "docs/internals/disk-format.md"
	text := between(sourceText(t, workingTree, page), "\n## Format versions", "\n## ")

	commits := map[string]int{} // by "format: version"
	commitRow := regexp.MustCompile("(?m)^\\| `[0-9a-f]{7,40}` \\| (.+) \\|$")
	for _, m := range commitRow.FindAllStringSubmatch(text, -1) {
		for written := range strings.SplitSeq(m[1], "; ") {
			commits[written]++
		}
	}

	formatRow := regexp.MustCompile("(?m)^\\| ([^|]+) \\| (\\d+) \\| `(\\w+)` in `(\\S+)` \\|$")
	formats := formatRow.FindAllStringSubmatch(text, -1)
	if len(formats) == 0 {
		t.Fatalf("%s lists no format versions", page)
	}
	for _, m := range formats {
		format, version, constant, file := m[1], m[2], m[3], m[4]
		if !regexp.MustCompile(`\b` + constant + ` += ` + version + `\b`).MatchString(sourceText(t, workingTree, file)) {
			t.Errorf("%s: %s in %s is not %s: update %s", format, constant, file, version, page)
		}
		if got := commits[format+": "+version]; got != 1 {
			t.Errorf("%s: %s names %d commits for version %s, want 1", format, page, got, version)
		}
	}
}
