package cli

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ais/ais/internal/userinput"
)

// markUsage makes the argument errors of c and of all commands below it usage errors that name the argument.
// The names come from the command's Use line.
func markUsage(c *cobra.Command) {
	if !c.Runnable() { // cobra would print the help and succeed, whatever the arguments
		c.Args, c.RunE = cobra.NoArgs, func(c *cobra.Command, _ []string) error { return c.Help() }
	}
	if check := c.Args; check != nil {
		c.Args = func(c *cobra.Command, args []string) error {
			if err := check(c, args); err != nil {
				return argumentError(c, args, check, err)
			}
			return nil
		}
	}
	for _, sub := range c.Commands() {
		markUsage(sub)
	}
}

// argumentError explains err, with which check has refused args.
func argumentError(c *cobra.Command, args []string, check cobra.PositionalArgs, err error) error {
	if c.HasSubCommands() && len(args) > 0 {
		return unknownCommand(c, args[0])
	}
	usage := strings.Join(usageLines(c), "  |  ")
	if text := err.Error(); !strings.Contains(text, "arg(s)") && !strings.HasPrefix(text, "unknown command") {
		return usagef("%w (usage: %s)", err, usage) // not one of cobra's counting checks
	}
	for n := len(args) - 1; n >= 0; n-- {
		if check(c, args[:n]) == nil {
			return usagef("unexpected argument %d, %q (usage: %s)", n+1, args[n], usage)
		}
	}
	name := ""
	if names := argumentNames(c); len(args) < len(names) {
		name = ", " + names[len(args)]
	}
	return usagef("missing argument %d%s (usage: %s)", len(args)+1, name, usage)
}

// usageLines returns the forms of a command. Use separates them by "  |  ".
func usageLines(c *cobra.Command) []string {
	lines := strings.Split(c.Use, "  |  ")
	if c.HasParent() {
		for i := range lines {
			lines[i] = c.Parent().CommandPath() + " " + lines[i]
		}
	}
	return lines
}

// argumentNames returns the required arguments in the first form of a command.
func argumentNames(c *cobra.Command) (names []string) {
	form, _, _ := strings.Cut(c.Use, "  |  ")
	depth := 0
	for _, word := range strings.Fields(form)[1:] {
		if depth == 0 && word[0] != '[' && word[0] != '-' {
			names = append(names, strings.TrimRight(word, ".…"))
		}
		depth += strings.Count(word, "[") - strings.Count(word, "]")
	}
	return names
}

// unknownCommand suggests a subcommand of c with a similar name, or a command of that name in another group.
func unknownCommand(c *cobra.Command, name string) error {
	meant := name
	switch strings.ToLower(name) {
	case "list":
		meant = "ls"
	case "delete", "del", "remove":
		meant = "rm"
	}
	var names, paths []string
	for _, sub := range subcommands(c) {
		names = append(names, sub.Name())
	}
	for _, other := range allCommands(c.Root()) {
		if other.Name() == meant && other != c && (other.Parent() == c || !slices.Contains(names, meant)) {
			paths = append(paths, "'"+other.CommandPath()+"'")
		}
	}
	if nearest := userinput.Nearest(meant, names); nearest != "" && len(paths) == 0 {
		paths = append(paths, "'"+c.CommandPath()+" "+nearest+"'")
	}
	if len(paths) == 0 || len(paths) > 3 {
		return usagef("unknown command %q for %q: use one of %s", name, c.CommandPath(), strings.Join(names, ", "))
	}
	return usagef("unknown command %q for %q: did you mean %s?", name, c.CommandPath(), strings.Join(paths, " or "))
}

// subcommands returns the commands directly below c that its help lists.
func subcommands(c *cobra.Command) []*cobra.Command {
	return slices.DeleteFunc(slices.Clone(c.Commands()), func(sub *cobra.Command) bool { return !sub.IsAvailableCommand() })
}

// allCommands returns c and all listed commands below it, each before its subcommands.
func allCommands(c *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{c}
	for _, sub := range subcommands(c) {
		all = append(all, allCommands(sub)...)
	}
	return all
}

// flagError explains an error of the flag parser.
func flagError(c *cobra.Command, err error) error {
	if unknown, ok := errors.AsType[*pflag.NotExistError](err); ok {
		if args := c.Flags().Args(); c.HasSubCommands() && len(args) > 0 {
			return unknownCommand(c, args[0]) // the flag may belong to the command that was meant
		}
		var names []string
		c.Flags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden {
				names = append(names, f.Name)
			}
		})
		name := unknown.GetSpecifiedName()
		if letters := unknown.GetSpecifiedShortnames(); letters != "" { // -json for --json
			name, _, _ = strings.Cut(letters, "=")
		}
		if nearest := userinput.Nearest(name, names); nearest != "" {
			return usagef("%w: did you mean --%s?", err, nearest)
		}
	}
	if bad, ok := errors.AsType[*pflag.InvalidValueError](err); ok && strings.Contains(bad.Unwrap().Error(), strconv.Quote(bad.GetValue())) {
		err = fmt.Errorf("--%s: %w", bad.GetFlag().Name, bad.Unwrap())
	}
	return usagef("%w (try '%s --help')", err, c.CommandPath())
}
