package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

var (
	guideConsoleBlock = regexp.MustCompile("(?s)```console\n(.*?)```")
	// guidePrompt matches an ais command after a prompt, and guideSpan one in a code span.
	guidePrompt = regexp.MustCompile(`(?m)^\s*[$#] (?:.*[|&;] )?(?:sudo (?:-u \S+ )?)?(?:\w+=\S* +)*(?:\S*bin/)?ais (.*)$`)
	guideSpan   = regexp.MustCompile("`ais ([^`\n]*)`")
	guideWord   = regexp.MustCompile(`^[a-z][a-z-]*$`)
)

// TestGuideCommandsExist checks the commands and flags that the manual shows but the integration tests cannot run.
func TestGuideCommandsExist(t *testing.T) {
	pages, err := filepath.Glob("../docs/guides/*.md")
	if err != nil || len(pages) == 0 {
		t.Fatalf("no guides found: %v", err)
	}
	for _, name := range []string{
		"access", "archive", "audit-log", "bucket-replication", "disks", "encryption", "import",
		"limits", "rest", "s3", "status", "tolerance", "transfers",
	} {
		pages = append(pages, "../docs/reference/"+name+".md")
	}
	for _, page := range append(pages, "../README.md", "../docs/guarantees.md") {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, problem := range unknownGuideCommands(string(text)) {
			t.Errorf("%s: %s", page, problem)
		}
	}
}

func TestUnknownGuideCommands(t *testing.T) {
	page := "`ais bucket ls`, `ais bucket lst`, `ais key enable\\|disable KEY`, `ais key on|rm`\n```console\n" +
		"$ ais --endpoint URL show cluster --json | jq --raw-output .id\nais: output --is not checked\n" +
		"$ AIS_ZONE=a ais node --dir DIR \\\n    --disk /disk1  # --comment\n$ sudo -u ais ais nod\n```\n"
	want := []string{`ais node has no flag --disk`, `ais has no command "nod"`, `ais bucket has no command "lst"`, `ais key has no command "on"`}
	if got := unknownGuideCommands(page); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func unknownGuideCommands(page string) (problems []string) {
	var lines [][]string
	for _, block := range guideConsoleBlock.FindAllStringSubmatch(page, -1) {
		lines = append(lines, guidePrompt.FindAllStringSubmatch(strings.ReplaceAll(block[1], "\\\n", " "), -1)...)
	}
	root, _ := newRoot(Surroundings{Getenv: func(string) string { return "" }})
	root.InitDefaultHelpCmd()
	for _, line := range append(lines, guideSpan.FindAllStringSubmatch(page, -1)...) {
		problems = append(problems, unknownGuideWords(root, strings.Fields(strings.ReplaceAll(line[1], `\|`, "|")))...)
	}
	return problems
}

// unknownGuideWords follows words down from c. Placeholders and arguments are not checked; a|b names two commands.
func unknownGuideWords(c *cobra.Command, words []string) (problems []string) {
	for i := 0; i < len(words); i++ {
		word := strings.Trim(words[i], "[]")
		if slices.Contains([]string{"|", "||", "&&", "&", "#"}, word) {
			break
		}
		if flag, ok := strings.CutPrefix(word, "--"); ok && flag != "" {
			c.InitDefaultHelpFlag()
			c.InitDefaultVersionFlag()
			name, _, hasValue := strings.Cut(flag, "=")
			if f := c.Flag(name); f == nil {
				problems = append(problems, fmt.Sprintf("%s has no flag --%s", c.CommandPath(), name))
			} else if f.NoOptDefVal == "" && !hasValue {
				i++
			}
			continue
		}
		names := strings.Split(word, "|")
		if !c.HasSubCommands() || !guideWord.MatchString(names[0]) {
			continue
		}
		for _, name := range names {
			if sub, _, _ := c.Find([]string{name}); sub != c {
				problems = append(problems, unknownGuideWords(sub, words[i+1:])...)
			} else {
				problems = append(problems, fmt.Sprintf("%s has no command %q", c.CommandPath(), name))
			}
		}
		break
	}
	return problems
}
