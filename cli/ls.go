package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"io"

	"github.com/spf13/cobra"
)

func newList(s Surroundings, g *globals) *cobra.Command {
	var l listing
	var directories, members bool
	c := &cobra.Command{
		Use:   "ls [BUCKET[/PREFIX]]",
		Short: "List objects, or buckets if no argument is given",
		Long: `List the objects whose key begins with PREFIX, in key order. Without an argument, list the buckets.
A key that contains control characters is printed in quotes, with escapes.`,
		Example: `  ais ls -d pictures
  ais ls s3://pictures/holiday/
  ais ls --versions docs/report.pdf`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			var at location
			if len(args) == 1 {
				var err error
				if at, err = parseReadable(args[0]); err != nil {
					return err
				}
			}
			r, err := g.connect()
			if err != nil {
				return err
			}
			if members {
				if directories || l.query.Versions || l.query.Cached || l.query.After != "" || l.limit > 0 {
					return usagef("--members lists a whole shard, and takes no other flag of ls")
				}
				return listMembers(c.Context(), s.Stdout, g, r, at)
			}
			if len(args) == 0 {
				return listBuckets(c.Context(), s, g, r)
			}
			l.bucket, l.query.Prefix = at.bucket, at.name
			if directories {
				l.query.Delimiter = "/"
			}
			return listObjects(c.Context(), s.Stdout, g, r, l)
		},
	}
	c.Flags().BoolVarP(&directories, "directories", "d", false, "show folders instead of the objects in them")
	c.Flags().BoolVar(&l.query.Versions, "versions", false, "list all versions and delete markers, newest first")
	c.Flags().BoolVar(&l.query.Cached, "cached", false, "in a cached bucket, list only the objects that have a copy in the cluster")
	c.Flags().BoolVar(&members, "members", false, "list the files inside the tar, tar.gz or zip object BUCKET/KEY")
	c.Flags().StringVar(&l.query.After, "after", "", "start after this key")
	c.Flags().Int64Var(&l.limit, "limit", 0, "list at most this many entries; 0 or less lists all (default: all)")
	c.ValidArgsFunction = completeArgs(g, completeObject)
	return c
}

// listObjects prints entries as they come: a listing may be longer than memory.
func listObjects(ctx context.Context, w io.Writer, g *globals, r *remote, l listing) error {
	if g.json {
		return listJSON(ctx, w, r, l)
	}
	if l.query.Versions {
		return listVersions(ctx, w, g, r, l)
	}
	if !g.noHeaders {
		if _, err := fmt.Fprintf(w, "%-19s  %10s  %s\n", "MODIFIED", "SIZE", "NAME"); err != nil {
			return err
		}
	}
	return r.list(ctx, l, func(e entry) error {
		when, size := "", "-"
		if !e.Prefix {
			when, size = moment(*e.Modified), g.units.size(e.Size)
		}
		_, err := fmt.Fprintf(w, "%-19s  %10s  %s\n", when, size, printable(e.Name))
		return err
	})
}

// listVersions prints versions; where the size would be, a delete marker says what it is.
func listVersions(ctx context.Context, w io.Writer, g *globals, r *remote, l listing) error {
	if !g.noHeaders {
		if _, err := fmt.Fprintf(w, "%-19s  %10s  %-32s  %s\n", "MODIFIED", "SIZE", "VERSION", "NAME"); err != nil {
			return err
		}
	}
	return r.list(ctx, l, func(e entry) error {
		when, size := "", "-"
		if !e.Prefix {
			when, size = moment(*e.Modified), g.units.size(e.Size)
		}
		if e.Deleted {
			size = "deleted"
		}
		_, err := fmt.Fprintf(w, "%-19s  %10s  %-32s  %s\n", when, size, e.Version, printable(e.Name))
		return err
	})
}

// listJSON prints an array, an entry per line. After an error the array has no end, so that what is
// cut off is seen to be.
func listJSON(ctx context.Context, w io.Writer, r *remote, l listing) error {
	before, end := "[\n    ", "[]\n"
	err := r.list(ctx, l, func(e entry) error {
		b, err := json.Marshal(e)
		if err != nil {
			return err
		}
		_, err = fmt.Fprintf(w, "%s%s", before, escapeJSON(string(b)))
		before, end = ",\n    ", "\n]\n"
		return err
	})
	if err != nil {
		return err
	}
	_, err = io.WriteString(w, end)
	return err
}
