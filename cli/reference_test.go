//go:build linux

package cli

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/ais/ais/cmap/control"
)

var updateReference = flag.Bool("update", false, "rewrite the generated parts of the reference pages")

// generatedMark separates the written introduction of a reference page from the generated rest.
const generatedMark = "<!-- The rest of this page is generated from the code by `make generate`. Do not edit it. -->\n"

var flagName = regexp.MustCompile(`--\S+`)

func TestReference(t *testing.T) {
	for name, generated := range map[string]string{"cli.md": commandReference(), "config.md": configReference()} {
		path := "../docs/reference/" + name
		page, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		introduction, rest, _ := strings.Cut(string(page), generatedMark)
		switch {
		case rest == generated:
		case *updateReference:
			if err := os.WriteFile(path, []byte(introduction+generatedMark+generated), 0o644); err != nil {
				t.Fatal(err)
			}
		default:
			t.Errorf("docs/reference/%s is out of date. Run `go test ./cli -run TestReference -update` (or `make generate`) and commit the page. "+
				"To resolve a merge conflict in it, take either side and run the same command.", name)
		}
	}
}

func commandReference() string {
	all := documentedCommands()
	node := slices.IndexFunc(all, func(c *cobra.Command) bool { return c.CommandPath() == "ais node" })
	flags := flagLists{nodeSettings: ownFlags(all[node]), firstUse: map[flagHelp]*cobra.Command{}}
	blocks := []string{"## Global flags", flags.of(all[0]), "## Commands"}
	for _, group := range all[0].Groups() {
		blocks = append(blocks, "### "+group.ID, commandTable(all[0], group.ID))
	}
	for _, c := range all[1:] {
		heading := "### "
		if c.Parent() == c.Root() {
			heading = "## "
		}
		blocks = append(blocks, heading+c.CommandPath(), synopsis(c))
		blocks = append(blocks, description(c)...)
		if forContributors(c) {
			blocks = append(blocks, flagNames(c))
			continue
		}
		blocks = append(blocks, subcommandLinks(c), flags.of(c), examples(c))
	}
	blocks = slices.DeleteFunc(blocks, func(block string) bool { return block == "" })
	return "\n" + strings.Join(blocks, "\n\n") + "\n"
}

// forContributors reports whether c tests ais itself. Users do not look up its flags.
func forContributors(c *cobra.Command) bool {
	return slices.Contains([]string{"ais bench cluster", "ais bench compare", "ais sim", "ais thrash"}, c.CommandPath())
}

// flagNames leaves the description of the flags of c to its help.
func flagNames(c *cobra.Command) string {
	var names []string
	for _, f := range ownFlags(c) {
		names = append(names, "`"+flagName.FindString(f.form)+"`")
	}
	return "`--help` describes " + strings.Join(names, ", ") + "."
}

// synopsis returns the forms of c, or nothing if they only repeat its heading.
func synopsis(c *cobra.Command) string {
	forms := usageLines(c)
	if slices.Equal(forms, []string{c.CommandPath()}) {
		return ""
	}
	return "`" + strings.Join(forms, "` or `") + "`"
}

// description returns the help text of c, or nothing for a group of commands whose text is in the index.
func description(c *cobra.Command) (blocks []string) {
	if c.Parent() == c.Root() && c.Long == "" && c.HasAvailableSubCommands() {
		return nil
	}
	if c.Parent().CommandPath() == "ais completion" { // Cobra's own text, nearly the same for each shell
		return []string{markdown(c.Short) + ". `--help` says how to load it."}
	}
	for _, p := range paragraphs(c) {
		if indented(p) {
			blocks = append(blocks, fenced(p))
		} else {
			blocks = append(blocks, markdown(p))
		}
	}
	return blocks
}

// examples returns those examples of c that add something to its heading.
func examples(c *cobra.Command) string {
	lines := slices.DeleteFunc(strings.Split(c.Example, "\n"), func(line string) bool { return strings.TrimSpace(line) == c.CommandPath() })
	text := strings.Join(lines, "\n")
	if text == "" {
		return ""
	}
	return fenced(text)
}

// commandTable lists the subcommands of c in one group. Only those of the root have groups.
func commandTable(c *cobra.Command, group string) string {
	rows := []string{"| Command | Description |", "|---|---|"}
	for _, sub := range subcommands(c) {
		if sub.GroupID != group {
			continue
		}
		rows = append(rows, fmt.Sprintf("| [`%s`](#%s) | %s |", sub.CommandPath(), pageName(sub), markdown(sub.Short)))
	}
	return strings.Join(rows, "\n")
}

// subcommandLinks only names the subcommands of c, because their sections follow.
func subcommandLinks(c *cobra.Command) string {
	var links []string
	for _, sub := range subcommands(c) {
		links = append(links, fmt.Sprintf("[`%s`](#%s)", sub.Name(), pageName(sub)))
	}
	if len(links) == 0 {
		return ""
	}
	return "Commands: " + strings.Join(links, ", ") + "."
}

// flagLists renders the flags of each command. Where several are those of an earlier command, it links to that.
type flagLists struct {
	nodeSettings []flagHelp // node.md describes them
	firstUse     map[flagHelp]*cobra.Command
}

func (l flagLists) of(c *cobra.Command) string {
	var items []string
	flags := ownFlags(c)
	others := slices.DeleteFunc(slices.Clone(flags), func(f flagHelp) bool { return slices.Contains(l.nodeSettings, f) })
	if len(flags)-len(others) == len(l.nodeSettings) {
		items = append(items, "- `--config` and all [node settings](node.md#settings)")
		flags = others
	}
	forms := map[*cobra.Command][]string{}
	for _, f := range flags {
		first := cmp.Or(l.firstUse[f], c)
		l.firstUse[f] = first
		forms[first] = append(forms[first], "`"+f.form+"`")
	}
	var links []string
	for _, f := range flags {
		first := l.firstUse[f]
		if first == c || len(forms[first]) == 1 {
			items = append(items, fmt.Sprintf("- `%s`: %s", f.form, markdown(strings.ReplaceAll(f.text, "\n", " "))))
			continue
		}
		link := fmt.Sprintf("- %s: see [`%s`](#%s)", strings.Join(forms[first], ", "), first.CommandPath(), pageName(first))
		if !slices.Contains(links, link) {
			links = append(links, link)
		}
	}
	return strings.Join(append(items, links...), "\n")
}

func configReference() string {
	var page []string
	previous := ""
	for _, s := range control.Settings() {
		if section, _, _ := strings.Cut(string(s.Name), "."); section != previous {
			page = append(page, "", "## "+section, "", "| Key | Type | Default | Range | Scope | Description |", "|---|---|---|---|---|---|")
			previous = section
		}
		value, limits, scope := "empty", "", s.Scope.String()
		if s.Default != "" {
			value = "`" + s.Default + "`"
		}
		switch least, most := s.Range(); {
		case least != "" && most != "":
			limits = least + " to " + most
		case least != "":
			limits = "at least " + least
		case most != "":
			limits = "at most " + most
		}
		if s.Restart {
			scope += ", restart"
		}
		page = append(page, fmt.Sprintf("| `%s` | %s | %s | %s | %s | %s |", s.Name, s.Type, value, limits, scope, markdown(s.Help)))
	}
	return strings.Join(page, "\n") + "\n"
}

// fenced returns lines as a code block, without the indentation of the first.
func fenced(lines string) string {
	text := strings.TrimLeft(lines, " \t")
	return "```text\n" + strings.ReplaceAll(text, "\n"+lines[:len(lines)-len(text)], "\n") + "\n```"
}

// markdown escapes help text, which has no markup.
func markdown(text string) string {
	return strings.NewReplacer("*", `\*`, "|", `\|`, "<", `\<`, "][", `\]\[`, "$", `\$`).Replace(text)
}
