package cli

//go:generate go test . -run TestReference -count=1 -update

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

func newManual() *cobra.Command {
	c := &cobra.Command{Use: "manual", Short: "Generate documentation from the built-in help", Hidden: true}
	c.AddCommand(&cobra.Command{
		Use:   "man DIR",
		Short: "Write a man page for every command into DIR",
		Args:  cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			if err := os.MkdirAll(args[0], 0o755); err != nil {
				return err
			}
			for _, c := range documentedCommands() {
				if err := os.WriteFile(filepath.Join(args[0], pageName(c)+".1"), []byte(manPage(c)), 0o644); err != nil {
					return err
				}
			}
			return nil
		},
	})
	return c
}

// documentedCommands returns all listed commands, with flag defaults that do not depend on the environment.
func documentedCommands() []*cobra.Command {
	root, _ := newRoot(Surroundings{Getenv: func(string) string { return "" }})
	return allCommands(root)
}

func pageName(c *cobra.Command) string { return strings.ReplaceAll(c.CommandPath(), " ", "-") }

// flagHelp is the documentation of one flag.
type flagHelp struct{ form, text string }

// ownFlags describes the flags that c does not inherit.
func ownFlags(c *cobra.Command) (all []flagHelp) {
	c.NonInheritedFlags().VisitAll(func(f *pflag.Flag) {
		if f.Hidden || f.Name == "help" {
			return
		}
		value, text := pflag.UnquoteUsage(f)
		form := strings.TrimSpace("--" + f.Name + " " + value)
		if f.Shorthand != "" {
			form = "-" + f.Shorthand + ", " + form
		}
		switch f.DefValue {
		case "", "0", "false", "[]":
		default:
			text += " (default: " + f.DefValue + ")"
		}
		all = append(all, flagHelp{form, text})
	})
	return all
}

// paragraphs splits the description of a command into runs of prose and runs of indented lines.
func paragraphs(c *cobra.Command) (all []string) {
	text := c.Long
	if text == "" {
		text = c.Short + "."
	}
	previous := ""
	for line := range strings.SplitSeq(text, "\n") {
		switch line = strings.TrimRight(line, " \t"); {
		case line == "":
		case previous != "" && indented(line) == indented(previous):
			all[len(all)-1] += "\n" + line
		default:
			all = append(all, line)
		}
		previous = line
	}
	return all
}

func indented(s string) bool { return strings.HasPrefix(s, " ") || strings.HasPrefix(s, "\t") }

// manPage renders the help of a command in the man(7) language. It has no date, so builds are reproducible.
func manPage(c *cobra.Command) string {
	page := []string{fmt.Sprintf(`.TH %s 1 "" ais "ais manual"`, strings.ToUpper(pageName(c))), ".nh", ".ad l",
		".SH NAME", roff(pageName(c) + " - " + c.Short), ".SH SYNOPSIS"}
	for _, line := range usageLines(c) {
		if c.HasAvailableSubCommands() {
			line += " [COMMAND]"
		}
		page = append(page, roff(line+" [flags]"), ".br")
	}
	page = append(page[:len(page)-1], ".SH DESCRIPTION")
	for i, p := range paragraphs(c) {
		if i > 0 {
			page = append(page, ".PP")
		}
		if indented(p) {
			page = append(page, ".nf", roff(p), ".fi")
		} else {
			page = append(page, roff(p))
		}
	}
	for i, sub := range subcommands(c) {
		if i == 0 {
			page = append(page, ".SH COMMANDS")
		}
		page = append(page, ".TP", ".BR "+roff(pageName(sub))+" (1)", roff(sub.Short))
	}
	for i, f := range ownFlags(c) {
		if i == 0 {
			page = append(page, ".SH OPTIONS")
		}
		page = append(page, ".TP", `\fB`+roff(f.form)+`\fP`, roff(f.text))
	}
	if c.Example != "" {
		page = append(page, ".SH EXAMPLES", ".nf", roff(c.Example), ".fi")
	}
	if c.HasParent() {
		page = append(page, ".SH SEE ALSO")
		if c.Parent() != c.Root() {
			page = append(page, ".BR "+roff(pageName(c.Parent()))+" (1),")
		}
		page = append(page, ".BR ais (1)", "for the options of all commands.")
	}
	return strings.Join(page, "\n") + "\n"
}

// roff escapes text, so that it prints as written and commands can be copied from the page.
func roff(text string) string {
	var b strings.Builder
	for i, r := range text {
		switch {
		case r == '.' && (i == 0 || text[i-1] == '\n'):
			b.WriteString(`\&.`)
		case r == '\\':
			b.WriteString(`\e`)
		case r == '-':
			b.WriteString(`\-`)
		case r == '\'':
			b.WriteString(`\(aq`)
		case r == '`':
			b.WriteString(`\(ga`)
		case r > '~':
			fmt.Fprintf(&b, `\[u%04X]`, r)
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}
