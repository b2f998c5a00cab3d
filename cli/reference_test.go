//go:build linux

package cli

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/ais/ais/control"
)

var updateReference = flag.Bool("update", false, "rewrite the generated parts of the reference pages")

// generatedMark separates the written introduction of a reference page from the generated rest.
const generatedMark = "<!-- The rest of this page is generated from the code by `make generate`. Do not edit it. -->\n"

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
	nodeFlags := ownFlags(all[node]) // node.md describes them
	page := []string{"", "## Global flags", "", flagTable(ownFlags(all[0])), "", "## Commands"}
	for _, group := range all[0].Groups() {
		page = append(page, "", "### "+group.ID, "", commandTable(all[0], group.ID))
	}
	for _, c := range all[1:] {
		heading := "### "
		if c.Parent() == c.Root() {
			heading = "## "
		}
		page = append(page, "", heading+c.CommandPath())
		if !c.HasAvailableSubCommands() || len(ownFlags(c)) > 0 {
			page = append(page, "", fenced(strings.Join(usageLines(c), "\n")))
		}
		for _, p := range paragraphs(c) {
			if indented(p) {
				page = append(page, "", fenced(p))
			} else {
				page = append(page, "", markdown(p))
			}
		}
		if c.HasAvailableSubCommands() {
			page = append(page, "", subcommandLinks(c))
		}
		flags := ownFlags(c)
		others := slices.DeleteFunc(slices.Clone(flags), func(f flagHelp) bool { return slices.Contains(nodeFlags, f) })
		if len(flags)-len(others) == len(nodeFlags) {
			page = append(page, "", "It takes `--config` and the flags of all [node settings](node.md#settings).")
			flags = others
		}
		if len(flags) > 0 {
			page = append(page, "", flagTable(flags))
		}
		if c.Example != "" {
			page = append(page, "", "Examples:", "", fenced(c.Example))
		}
	}
	return strings.Join(page, "\n") + "\n"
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
	return "Commands: " + strings.Join(links, ", ") + "."
}

func flagTable(flags []flagHelp) string {
	rows := []string{"| Flag | Description |", "|---|---|"}
	for _, f := range flags {
		rows = append(rows, fmt.Sprintf("| `%s` | %s |", strings.ReplaceAll(f.form, "|", `\|`), markdown(strings.ReplaceAll(f.text, "\n", " "))))
	}
	return strings.Join(rows, "\n")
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
