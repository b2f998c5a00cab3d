package cli

import (
	"fmt"
	"io"
	"path"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

func newFind(s Surroundings, g *globals) *cobra.Command {
	var criteria findCriteria
	var long, print0 bool
	var tags []string
	c := &cobra.Command{
		Use:   "find BUCKET[/PREFIX]",
		Short: "Find objects by name, size, age or tag",
		Long: `Print BUCKET/KEY of each object under a prefix that meets all given conditions, in key order.

--name takes a shell pattern with *, ? and [a-z]; quote it. The pattern is matched against the part of the
key after the last slash, or against the whole key if it contains a slash.

With --tag, the cluster looks the objects up in an index, and the time follows the number of matches. That
needs the permission to read tags. Without --tag, the command reads the whole listing of the prefix.`,
		Example: `  ais find pictures --name '*.jpg' --larger 10M
  ais find pictures --tag project=apollo --tag state=final
  ais find s3://logs/app/ --older-than 30d --print0 | xargs -0 -r ais rm`,
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			at, err := parseReadable(args[0])
			if err != nil {
				return err
			}
			if print0 && (long || g.json) {
				return usagef("--print0 prints only names: leave out --long and --json")
			}
			l := listing{bucket: at.bucket}
			l.query.Prefix, l.tags = at.name, tags
			for _, tag := range tags {
				if strings.Index(tag, "=") < 1 {
					return usagef("--tag %q: want KEY=VALUE, such as project=apollo", tag)
				}
			}
			if l.keep, err = criteria.filter(c.Flags().Changed, time.Now()); err != nil {
				return err
			}
			r, err := g.connect()
			if err != nil {
				return err
			}
			if long || g.json {
				return listObjects(c.Context(), s.Stdout, g, r, l)
			}
			raw := print0 && !isTerminal(s.Stdout)
			return r.list(c.Context(), l, func(e entry) error { return printFound(s.Stdout, location{at.bucket, e.Name}, raw) })
		},
	}
	criteria.declare(c.Flags())
	c.Flags().StringArrayVar(&tags, "tag", nil, "the object has this tag, given as `KEY=VALUE`; may be repeated")
	c.Flags().BoolVarP(&long, "long", "l", false, "print time, size and key, as 'ais ls' does")
	c.Flags().BoolVar(&print0, "print0", false, "end each name with a NUL byte and do not quote it, for 'xargs -0'")
	c.ValidArgsFunction = completeArgs(g, completeObject)
	return c
}

func printFound(w io.Writer, at location, raw bool) (err error) {
	switch {
	case !raw:
		_, err = fmt.Fprintln(w, printable(at.String()))
	case strings.ContainsRune(at.name, 0): // xargs would read it as two other names
		err = fmt.Errorf("the key %q contains a NUL byte, which --print0 cannot print: use --json", at.name)
	default:
		_, err = io.WriteString(w, at.String()+"\x00")
	}
	return err
}

// findCriteria holds the conditions of find.
type findCriteria struct {
	name            string
	larger, smaller int64 // bytes
	newer, older    time.Duration
}

func (c *findCriteria) declare(f *pflag.FlagSet) {
	f.StringVar(&c.name, "name", "", "the name matches this pattern, such as '*.log'")
	f.Var(bytesFlag{&c.larger}, "larger", "the object is larger than this, such as 10M")
	f.Var(bytesFlag{&c.smaller}, "smaller", "the object is smaller than this")
	f.DurationVar(&c.newer, "newer-than", 0, "the object was written less than this long ago, such as 12h")
	f.DurationVar(&c.older, "older-than", 0, "the object was written more than this long ago, such as 30d")
	f.Lookup("larger").DefValue, f.Lookup("smaller").DefValue = "", "" // an absent condition is not a limit of 0
}

// filter returns the test for all conditions whose flag is given.
func (c *findCriteria) filter(given func(flag string) bool, now time.Time) (func(entry) bool, error) {
	if _, err := path.Match(c.name, ""); err != nil {
		return nil, usagef("--name %q is not a valid pattern: close each [ with ], or write \\[ for a bracket", c.name)
	}
	if c.newer < 0 || c.older < 0 {
		return nil, usagef("an age cannot be negative: write it like 12h or 30d")
	}
	var conditions []func(entry) bool
	for flag, holds := range map[string]func(entry) bool{
		"name":       c.matchesName,
		"larger":     func(e entry) bool { return e.Size > c.larger },
		"smaller":    func(e entry) bool { return e.Size < c.smaller },
		"newer-than": func(e entry) bool { return now.Sub(*e.Modified) < c.newer },
		"older-than": func(e entry) bool { return now.Sub(*e.Modified) > c.older },
	} {
		if given(flag) {
			conditions = append(conditions, holds)
		}
	}
	return func(e entry) bool {
		for _, holds := range conditions {
			if !holds(e) {
				return false
			}
		}
		return true
	}, nil
}

func (c *findCriteria) matchesName(e entry) bool {
	name := e.Name
	if !strings.Contains(c.name, "/") {
		name = name[strings.LastIndexByte(name, '/')+1:]
	}
	matches, _ := path.Match(c.name, name) // filter has checked the pattern
	return matches
}
