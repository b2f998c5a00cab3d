package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"

	"github.com/ais/ais"
	"github.com/ais/ais/api/client"
)

// listMembers prints the files inside a shard.
func listMembers(ctx context.Context, w io.Writer, g *globals, r *remote, shard location) error {
	if shard.name == "" {
		return usagef("--members needs a tar, tar.gz or zip object: write BUCKET/KEY")
	}
	members, err := client.Members(ctx, r.Client, shard.bucket, shard.name, "")
	if err != nil {
		return r.failed(ctx, reading(shard, ""), err)
	}
	if g.json {
		return printJSON(w, members)
	}
	t := table{headers: []string{"SIZE", "NAME"}}
	for _, m := range members {
		t.add(g.units.size(m.Size), m.Name)
	}
	return t.print(w, !g.noHeaders)
}

// downloadMember writes one file of a shard to a file, into a directory or to standard output.
func downloadMember(ctx context.Context, c *copier, shard location, name string, to place) error {
	if to.isDirectory() || os.IsPathSeparator(to.path[len(to.path)-1]) {
		if err := checkLocalName(path.Base(name)); err != nil {
			return err
		}
		to = to.join(path.Base(name))
	}
	o, body, err := c.remote.Get(ctx, shard.bucket, shard.name, &client.GetOptions{Version: c.version, Member: name, Latest: c.remote.latest})
	if ais.IsKind(err, ais.NotFound) {
		if _, absent := c.remote.Stat(ctx, shard.bucket, shard.name, c.version); absent == nil {
			return ais.Errorf(ais.NotFound, "%[1]s has no member %[2]q; 'ais ls --members %[1]s' lists them", printable(shard.String()), name)
		}
	}
	if err != nil {
		return c.remote.failed(ctx, reading(shard, c.version), err)
	}
	defer func() { _ = body.Close() }() // it was only read
	fill := func(w io.Writer, content io.Reader) error {
		_, err := io.Copy(w, content)
		if errors.Is(err, io.ErrUnexpectedEOF) {
			return fmt.Errorf("the download of %q ended early; try again, and see the node's log if it fails again: %w", name, err)
		}
		return err
	}
	if to.path == standardStream || isSameFile(to.path, c.s.Stdout) {
		return fill(c.s.Stdout, body)
	}
	return runSingle(ctx, c.s, c.g, c.verb, c.verbPast+" to "+to.path, func(b *batch) transfer {
		return transfer{do: func(_ context.Context, moved *countingWriter) error {
			b.bar.expect(o.Size)
			return createFile(to.path, func(w io.Writer) error { return fill(w, io.TeeReader(body, moved)) })
		}}
	})
}
