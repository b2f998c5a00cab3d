package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// runOffline runs a command line that needs no cluster.
func runOffline(t *testing.T, args ...string) (code int, stderr string) {
	var out, errs strings.Builder
	code = Run(t.Context(), Surroundings{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &errs, Getenv: func(string) string { return "" }}, args)
	return code, errs.String()
}

func TestUsageErrorsNameCauseAndNextStep(t *testing.T) {
	for line, want := range map[string]string{
		"buckte":                                `unknown command "buckte" for "ais": did you mean 'ais bucket'?`,
		"buckte create b --policy ec=4+2":       "did you mean 'ais bucket'?",
		"bucket list":                           "did you mean 'ais bucket ls'?",
		"decommission n":                        "did you mean 'ais cluster decommission'?",
		"key frobnicate":                        "use one of create, disable, enable, ls, reset-root, rm",
		"completion bsh":                        "did you mean 'ais completion bash'?",
		"wait x --timout 1s":                    "unknown flag: --timout: did you mean --timeout?",
		"bucket ls -json":                       "did you mean --json?",
		"wait x --timeout 30":                   `--timeout: "30" lacks a unit`,
		"bucket rm b --force=maybe":             `--force: "maybe" is not a boolean`,
		"bucket create --min-copies=1,0":        `--min-copies: "1,0" is ambiguous`,
		"storage mountpath attach n":            "missing argument 2, PATH (usage: ais storage mountpath attach NODE PATH)",
		"config node n":                         "missing argument 2, KEY=VALUE (usage: ais config node NODE KEY=VALUE…  |  ais config node NODE --reset KEY…)",
		"start vaccum":                          `unknown job kind "vaccum": did you mean "vacuum"?`,
		"start copy-bucket s3://one s3://two/x": `"s3://two/x" names an object`,
		"config cluster volume.size = 1G":       "without spaces around =",
		"bucket ls photos":                      `unexpected argument 1, "photos" (usage: ais bucket ls)`,
		"cluster forget a b c d":                `unexpected argument 3, "c"`,
	} {
		if code, stderr := runOffline(t, strings.Fields(line)...); code != exitUsage || !strings.Contains(stderr, want) {
			t.Errorf("ais %s: exit code %d, %q, want %d, %q", line, code, stderr, exitUsage, want)
		}
	}
}

func TestEveryCommandNamesAWrongArgument(t *testing.T) {
	explained := regexp.MustCompile(`^(missing argument \d+, \S+|unexpected argument \d+, "x") \(usage: ais |^unknown command "x" for .*: `)
	for _, c := range documentedCommands() {
		if c.Args == nil {
			t.Errorf("%s does not check its arguments", c.CommandPath())
			continue
		}
		for n := range 6 {
			if err := c.Args(c, slices.Repeat([]string{"x"}, n)); err != nil && !explained.MatchString(err.Error()) {
				t.Errorf("%s with %d arguments: %v", c.CommandPath(), n, err)
			}
		}
	}
}

func TestEveryFlagTakesTypedValues(t *testing.T) {
	values := map[string][2]string{"duration": {"7d", "168h0m0s"}, "bool": {"Yes", "true"}, "int": {"1e3", "1000"}, "size": {"10 Gi", "10GiB"}}
	seen := map[string]bool{}
	for _, c := range documentedCommands() {
		c.NonInheritedFlags().VisitAll(func(f *pflag.Flag) {
			if v, ok := values[f.Value.Type()]; ok {
				seen[f.Value.Type()] = true
				if err := f.Value.Set(v[0]); err != nil || f.Value.String() != v[1] {
					t.Errorf("%s --%s=%s: %s, %v, want %s", c.CommandPath(), f.Name, v[0], f.Value, err, v[1])
				}
			}
		})
	}
	if len(seen) != len(values) {
		t.Errorf("found only flags of the types %v", seen)
	}
}

func TestManPages(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "man1")
	if code, stderr := runOffline(t, "manual", "man", dir); code != exitOK {
		t.Fatal(stderr)
	}
	if files, _ := os.ReadDir(dir); len(files) != len(documentedCommands()) {
		t.Errorf("%d pages for %d commands", len(files), len(documentedCommands()))
	}
	page, err := os.ReadFile(filepath.Join(dir, "ais-bucket-create.1"))
	for _, want := range []string{".SH NAME\nais\\-bucket\\-create \\- ", `\fB\-\-min\-copies int\fP`, `BUCKET\[u2026]`, ".SH EXAMPLES", `.BR ais\-bucket (1)`} {
		if !strings.Contains(string(page), want) {
			t.Errorf("no %q in the page (%v):\n%s", want, err, page)
		}
	}
	const want = ".SH DESCRIPTION\n\\&.ais \\e\n\\(aqx\\(aq\n.PP\n.nf\n  a\n  b\n.fi\n"
	if got := manPage(&cobra.Command{Use: "x", Long: ".ais \\\n'x'\n  a\n  b"}); !strings.HasSuffix(got, want) {
		t.Errorf("got\n%s\nwant it to end in\n%s", got, want)
	}
}
