package cli

import (
	"os"
	"regexp"
	"runtime/debug"
	"strings"
	"testing"
)

func TestVersionOfABuild(t *testing.T) {
	t.Parallel()
	next := "v" + strings.TrimSpace(nextRelease)
	commit := []debug.BuildSetting{{Key: "vcs.revision", Value: "0123456789abcdef"}}
	for _, c := range []struct {
		module   string
		settings []debug.BuildSetting
		want     string
	}{
		{"(devel)", nil, next + "-dev"},
		{"v0.0.0-20260101000000-0123456789ab", commit, next + "-dev+g0123456789ab"},
		{"v0.0.0-20260101000000-0123456789ab", nil, next + "-dev+g0123456789ab"},
		{next + "+dirty", commit, next + "-dev+g0123456789ab"},
		{next, commit, next},
		{next + "-rc.1", nil, next + "-rc.1"},
	} {
		if got := versionOf(&debug.BuildInfo{Main: debug.Module{Version: c.module}, Settings: c.settings}); got != c.want {
			t.Errorf("%s: got %s, want %s", c.module, got, c.want)
		}
	}
}

func TestChartHasTheVersion(t *testing.T) {
	t.Parallel()
	chart, err := os.ReadFile("../deploy/helm/ais/Chart.yaml")
	next := strings.TrimSpace(nextRelease)
	if !regexp.MustCompile(`^\d+\.\d+\.\d+$`).MatchString(next) {
		t.Fatalf("VERSION is %q: want three numbers", next)
	}
	if want := "\nversion: " + next + "\nappVersion: v" + next + "\n"; err != nil || !strings.Contains(string(chart), want) {
		t.Errorf("Chart.yaml lacks %q (%v): run 'make generate'", want, err)
	}
}
