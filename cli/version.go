package cli

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"fmt"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"
)

// build is what this binary knows of its own making.
type build struct {
	Version string `json:"version"`
	Commit  string `json:"commit"`
	Go      string `json:"go"`
	System  string `json:"system"`
}

// release is set by the linker when packages and images are built. It replaces the result of versionOf.
var release = ""

// revision is the commit. It is set by the linker when the image is built, whose sources have no version control.
var revision = ""

//go:generate sh -c "v=$(cat VERSION); sed -i \"s/^version: .*/version: ${DOLLAR}v/; s/^appVersion: .*/appVersion: v${DOLLAR}v/\" ../deploy/helm/ais/Chart.yaml"

// nextRelease is the number of the release that this tree is, or will become.
//
//go:embed VERSION
var nextRelease string

// versionOf returns the tag of a release, or else marks the build as one on the way to the next.
func versionOf(info *debug.BuildInfo) string {
	next, module := "v"+strings.TrimSpace(nextRelease), info.Main.Version
	pseudo := regexp.MustCompile(`\d{14}-([0-9a-f]{12})`).FindStringSubmatch(module)
	if pseudo != nil {
		return next + "-dev+g" + pseudo[1]
	}
	if (module == next || strings.HasPrefix(module, next+"-")) && !strings.Contains(module, "+") {
		return module
	}
	for _, s := range info.Settings {
		if s.Key == "vcs.revision" {
			return fmt.Sprintf("%s-dev+g%.12s", next, s.Value)
		}
	}
	return next + "-dev"
}

// thisBuild reads what the Go tool stamped into the binary.
func thisBuild() build {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		info = new(debug.BuildInfo)
	}
	b := build{Version: cmp.Or(release, versionOf(info)), Commit: cmp.Or(revision, "unknown"), Go: runtime.Version(), System: runtime.GOOS + "/" + runtime.GOARCH}
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			b.Commit = s.Value
		case s.Key == "vcs.modified" && s.Value == "true":
			b.Commit += " (modified)"
		}
	}
	return b
}

func newVersion(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Show the version, commit and Go version of this program",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			b := thisBuild()
			if g.json {
				return json.NewEncoder(s.Stdout).Encode(b)
			}
			_, err := fmt.Fprintf(s.Stdout, "ais %s\ncommit %s\n%s %s\n", b.Version, b.Commit, b.Go, b.System)
			return err
		},
	}
}
