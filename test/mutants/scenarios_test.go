package mutants

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// scenarioPackage is the package of a mutant that a scenario must kill. Its test is the name of a stored schedule.
const scenarioPackage = "cli/thrash"

// scenariosTable shows that each feature of the scenarios can fail.
func scenariosTable() []mutation {
	return []mutation{
		{"scenario: a coded object is read from each of its extents", scenarioPackage, "large-objects",
			"mountpath/volume/locate.go", edits{"rd.extentOf(offset)": "rd.extentOf(offset % ais.ExtentMax)"}},
		{"scenario: a range can begin within a later extent", scenarioPackage, "large-ranges",
			"mountpath/volume/readrange.go", edits{"in := offset % int64(p.ExtentSize)": "in := offset % int64(p.ExtentSize) * (1 - min(1, int64(seq)))"}},
		{"scenario: parts are joined in their order", scenarioPackage, "large-objects",
			"mountpath/volume/upload.go", edits{"parts = append(parts, part)": "parts = append([]format.CommitPart{part}, parts...)"}},
		{"scenario: medium uploads that begin together get different write ids", scenarioPackage, "medium-objects",
			"mountpath/volume/stage.go", edits{"write: s.opt.Clock.Write(),": "write: ais.MakeWriteID(s.opt.Clock.target, s.opt.Clock.Epoch(), uint64(s.opt.Now())),"}},
		{"scenario: a retention refuses a delete", scenarioPackage, "lock-and-expiry",
			"objectlock.go", edits{"LegalHoldOn || a.Retention.holds(nowUnix)": "LegalHoldOn || false"}},
		{"scenario: a rule that is due expires only its prefix", scenarioPackage, "lock-and-expiry",
			"internal/lifecycle/judge.go", edits{"strings.HasPrefix(name, *c.Prefix)": "true"}},
		{"scenario: the policy auto waits for the finalization", scenarioPackage, "unfinalized",
			"cmap/control/auto.go", edits{"policy != ais.PolicyAuto || v.level >= feature.AutoPolicy": "true"}},
		{"scenario: a live copy is recognized", scenarioPackage, "live-copy",
			"mountpath/volume/copied.go", edits{"if c.unfinished, err = s.isCopy(); err != nil || !c.unfinished {": "if true {"}},
		{"scenario: emptied files are kept for a live copy", scenarioPackage, "live-copy",
			"mountpath/volume/waiting.go", edits{"return max(age, -age) >= s.config.Load().CopyWait.Milliseconds()": "return max(age, -age) >= 0"}},
		{"scenario: a shard whose sync has failed is not confirmed", scenarioPackage, "failures-at-marks",
			"mountpath/shard/write.go", edits{"submit(ctx, w); err != nil {": "submit(ctx, w); err != nil && false {"}},
		{"scenario: writes wait for copies that are not listed yet", scenarioPackage, "brim-at-once",
			"ais/shardservice/admission.go", edits{"if d.tight() {": "if false {"}},
		{"scenario: the status overstates no tolerance", scenarioPackage, "crashes-in-coding",
			"proxy/clusterstatus/tolerance.go", edits{"Disks: t.Now.Disks,": "Disks: t.Now.Disks + 1,"}},
	}
}

func (m mutation) isScenario() bool { return m.pkg == scenarioPackage }

// function returns the test function of a mutation, and the variables that it needs.
func (m mutation) function() (name string, env []string) {
	if !m.isScenario() {
		return m.test, nil
	}
	schedule := fmt.Sprintf("AIS_SCHEDULE=%s/testdata/%s.schedule", scenarioPackage, m.test)
	return "TestSimulatedFaults", []string{schedule, "AIS_ORDERS=2", "AIS_SHORTEN=0"}
}

// complaint returns the first message of a test that has failed. A scenario logs its duration before that.
func (m mutation) complaint(out string) string {
	file := `\w+`
	if m.isScenario() {
		file = "sim_report"
	}
	return regexp.MustCompile(file + `_test\.go:\d+: .*`).FindString(out)
}

// buildFlags returns the flags with which to build the test of a mutation. The scenarios need their runtime beside the mutants.
func buildFlags(ctx context.Context, root, mutants string, m mutation) ([]string, error) {
	if !m.isScenario() {
		return []string{"-overlay", mutants, "-ldflags=-s -w", "-tags=miniature"}, nil
	}
	dir := filepath.Join(filepath.Dir(mutants), "runtime")
	c := exec.CommandContext(ctx, "go", "run", "./test/overlay", dir, "miniature,simulation")
	c.Dir = root
	out, err := c.Output()
	if err != nil {
		return nil, fmt.Errorf("write the runtime of the scenarios: %w", err)
	}
	flags := append(strings.Fields(string(out)), "-ldflags=-checklinkname=0 -s -w")
	runtime, replays := strings.CutPrefix(flags[0], "-overlay=")
	if !replays {
		return append(flags, "-overlay", mutants), nil
	}
	return flags, extendOverlay(runtime, mutants)
}

// extendOverlay adds the files of another overlay to one.
func extendOverlay(file, other string) error {
	all := map[string]string{}
	for _, name := range []string{file, other} {
		text, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		var overlay struct{ Replace map[string]string }
		if err := json.Unmarshal(text, &overlay); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		maps.Copy(all, overlay.Replace)
	}
	text, err := json.Marshal(map[string]any{"Replace": all})
	if err != nil {
		return err
	}
	return os.WriteFile(file, text, 0o600)
}
