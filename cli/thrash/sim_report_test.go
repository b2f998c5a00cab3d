//go:build simulation

package thrash

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ais/ais/test/simulated"
)

// keepTrace writes NAME.log into a directory, if one is given, and NAME.stacks after a panic or a stall.
func keepTrace(t *testing.T, dir, name string, r result) {
	if dir == "" {
		return
	}
	dir = fromRoot(dir)
	err := os.MkdirAll(dir, 0o755)
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, name+".log"), []byte(r.log), 0o644)
	}
	if err == nil && r.stacks != "" {
		err = os.WriteFile(filepath.Join(dir, name+".stacks"), []byte(r.stacks), 0o644)
	}
	if err != nil {
		t.Errorf("cannot keep the log of %s: %v", name, err)
	}
}

// reportFailure says how to repeat a failure, and then shortens its schedule. It keeps both forms in a directory.
func reportFailure(t *testing.T, s scenario, o order, failed result) {
	dir, err := os.MkdirTemp("", "ais-scenario-")
	must(err)
	source := keepSchedule(t, dir, "first", s.schedule, failed)
	if s.source != "" {
		source = s.source
	}
	t.Errorf("%s: %s\n%sThe log is in %s.\n%s", s.name, failed.Failure, eventsOf(failed), dir, howToRepeat(t, source, o))

	short, o, failed := shortenFailure(t.Context(), t, s.schedule, o, failed)
	if len(short.steps) < len(s.steps) {
		source = keepSchedule(t, dir, "short", short, failed)
		t.Logf("%s, shortened: %s\n%v%s", s.name, failed.Failure, short, howToRepeat(t, source, o))
	}
}

// shortenFailure returns the shortest schedule that fails in the same way within the time limit, with its order and result.
func shortenFailure(ctx context.Context, t *testing.T, s schedule, o order, failed result) (schedule, order, result) {
	limit := time.Duration(number(t, "AIS_SHORTEN", 0, shortenSeconds)) * time.Second
	search, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	kind := regexp.MustCompile(`^[^:]*(: waited [^:]*)?`).FindString(failed.Failure)
	s.steps = s.steps[:len(s.steps)-failed.StepsLeft]
	s, o = shorten(search, s, o, func(s schedule, o order) bool {
		r := playApart(ctx, s, o)
		same := strings.HasPrefix(r.Failure, kind) && ctx.Err() == nil && !interrupted(r)
		if same {
			failed = r
		}
		return same
	})
	return s, o, failed
}

// keepSchedule writes a schedule beside its log, and returns the argument of `make scenarios` that selects it.
func keepSchedule(t *testing.T, dir, name string, s schedule, r result) string {
	keepTrace(t, dir, name, r)
	file := filepath.Join(dir, name+".schedule")
	must(os.WriteFile(file, []byte(s.String()), 0o644))
	return "AIS_SCHEDULE=" + shellWord(file)
}

// eventsOf returns the steps and commands in a log, without the messages of the nodes.
func eventsOf(r result) string {
	return strings.Join(regexp.MustCompile(`(?m)^.* == .*\n`).FindAllString(r.log, 1000), "")
}

func howToRepeat(t *testing.T, source string, o order) string {
	command := fmt.Sprintf("    make scenarios %s ORDER=%d AIS_SHORTEN=0", source, o)
	if !simulated.Replays {
		return "This build does not replay exactly, so it may take several tries to repeat the failure:\n" + command
	}
	return fmt.Sprintf("With %s and %s on %s, this repeats the failure:\n%s", builtFrom(), runtime.Version(), runtime.GOARCH, command)
}

// builtFrom names the sources. Call it early, because they may change during a long run.
var builtFrom = sync.OnceValue(func() string {
	commit, err := exec.Command("git", "describe", "--always", "--dirty", "--exclude=*").Output()
	if err != nil {
		return "the same sources"
	}
	return "commit " + strings.TrimSpace(string(commit))
})

// shellWord quotes a text if a shell would split or expand it.
func shellWord(text string) string {
	if regexp.MustCompile(`^[\w./-]+$`).MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
