package cli

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
)

// changesPoll is how often --follow asks a feed that has nothing new.
const changesPoll = time.Second

func newChanges(s Surroundings, g *globals) *cobra.Command {
	var cursor string
	var follow bool
	c := &cobra.Command{
		Use:   "changes BUCKET",
		Short: "Print what has changed in a bucket",
		Long: `Print the keys that have changed since a cursor, oldest first, or without --cursor all keys. Turn the feed
on first, with 'ais bucket props BUCKET feed=true'.

A line is 'changed KEY' if the key has a current object, and 'deleted KEY' if it has none. A key can appear
more than once. The line 'cursor CURSOR' gives the value for --cursor that continues after the lines above it.

--json prints one object with all details. With --follow it prints one such object per line.`,
		Example: "  ais changes photos\n  ais changes photos --cursor \"$cursor\" --follow",
		Args:    cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			bucket, err := parseBucket(args[0])
			if err != nil {
				return err
			}
			r, err := g.connect()
			if err != nil {
				return err
			}
			out := &changePrinter{w: bufio.NewWriter(s.Stdout), json: g.json}
			read := func(cursor string) (*api.ChangePage, error) { return r.Changes(c.Context(), bucket, cursor, 0) }
			if follow {
				return followChanges(c.Context(), s.Stderr, out, read, cursor)
			}
			return printChanges(out, read, cursor)
		},
	}
	c.Flags().StringVar(&cursor, "cursor", "", "continue after this cursor of an earlier call")
	c.Flags().BoolVarP(&follow, "follow", "f", false, "print new changes until interrupted")
	c.ValidArgsFunction = completeArgs(g, completeBucket)
	return c
}

// printChanges reads to the end of the feed. If a later page fails, the output still ends with a cursor.
func printChanges(out *changePrinter, read func(string) (*api.ChangePage, error), cursor string) error {
	for first := true; ; first = false {
		page, err := read(cursor)
		if err != nil {
			if !first {
				_ = out.end(cursor, true) // the first error is reported
			}
			return err
		}
		if err := out.add(page.Changes); err != nil {
			return err
		}
		if cursor = page.Cursor; !page.More {
			return out.end(cursor, false)
		}
	}
}

// idleCursorEvery is how often --follow prints a cursor while nothing changes, so that the last one does not expire.
const idleCursorEvery = time.Minute

// followChanges prints pages until ctx ends. Once it has got one, it outlasts outages.
func followChanges(ctx context.Context, warnings io.Writer, out *changePrinter, read func(string) (*api.ChangePage, error), cursor string) error {
	var printed time.Time
	for warned := false; ; {
		page, err := read(cursor)
		switch {
		case ctx.Err() != nil:
			return nil
		case err != nil && (printed.IsZero() || !ais.IsKind(err, ais.Unavailable)):
			return err
		case err != nil && !warned:
			notice(warnings, "warning: %v; trying again", err)
		case err == nil && (len(page.Changes) > 0 || time.Since(printed) >= idleCursorEvery):
			if err := out.add(page.Changes); err != nil {
				return err
			}
			if err := out.end(page.Cursor, page.More); err != nil {
				return err
			}
			printed = time.Now()
		}
		if warned = err != nil; err == nil {
			if cursor = page.Cursor; page.More {
				continue
			}
		}
		if flow.Sleep(ctx, changesPoll) != nil {
			return nil
		}
	}
}

// changePrinter writes changes as they arrive, and then their cursor. As JSON the whole is an api.ChangePage on one line.
type changePrinter struct {
	w     *bufio.Writer
	json  bool
	begun bool // a JSON object is open and has a change
}

func (p *changePrinter) add(changes []api.Change) error {
	for i := range changes {
		c := &changes[i]
		if !p.json {
			word := "changed"
			if c.Deleted {
				word = "deleted"
			}
			_, _ = fmt.Fprintln(p.w, word, printable(c.Name)) // Flush reports the error
			continue
		}
		indented, line := bytes.Buffer{}, bytes.NewBufferString(",")
		if !p.begun {
			line = bytes.NewBufferString(`{"changes":[`)
		}
		p.begun = true
		if err := printJSON(&indented, c); err != nil {
			return err
		}
		if err := json.Compact(line, indented.Bytes()); err != nil {
			return err
		}
		_, _ = line.WriteTo(p.w)
	}
	return p.w.Flush()
}

func (p *changePrinter) end(cursor string, more bool) error {
	switch {
	case !p.json:
		_, _ = fmt.Fprintln(p.w, "cursor", printable(cursor)) // Flush reports the error
	case p.begun:
		_, _ = fmt.Fprintf(p.w, "],\"cursor\":%q,\"more\":%t}\n", cursor, more)
	default:
		_, _ = fmt.Fprintf(p.w, "{\"changes\":[],\"cursor\":%q,\"more\":%t}\n", cursor, more)
	}
	p.begun = false
	return p.w.Flush()
}
