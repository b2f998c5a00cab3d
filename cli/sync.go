package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
)

func newSync(s Surroundings, g *globals) *cobra.Command {
	sy := &syncer{route: route{copier: &copier{s: s, g: g, verb: "sync", verbPast: "synced", keepTimes: true}}}
	c := &cobra.Command{
		Use:   "sync SOURCE DESTINATION",
		Short: "Copy what is new or changed between a directory and a bucket, or between buckets",
		Long: `Make DESTINATION match SOURCE. Each is a local directory, or a bucket or folder written as
s3://BUCKET/FOLDER or ais://BUCKET/FOLDER. Only files and objects that are missing or differ are copied,
even if the one at the destination is newer. Links and devices are skipped.

With --delete, whatever exists only at the destination is deleted after all copies have succeeded.
Nothing is changed if the source is missing or empty, or either side cannot be listed completely.`,
		Example: `  ais sync ./site s3://www
  ais sync --delete --dry-run s3://pictures/holiday ./photos
  ais sync s3://docs s3://archive/docs`,
		Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			if err := sy.parse(args[0], args[1]); err != nil {
				return err
			}
			if err := sy.connect(); err != nil {
				return err
			}
			return sy.run(c.Context())
		},
	}
	sy.copyFlags(c.Flags())
	c.Flags().BoolVar(&sy.delete, "delete", false, "delete files or objects that the source does not have")
	c.ValidArgsFunction = completeArgs(g, completePlace, completePlace)
	return c
}

// syncer is one run of sync.
type syncer struct {
	route
	delete bool
}

func (s *syncer) parse(from, to string) error {
	o, err := parseOperands(from, to)
	if err != nil {
		return err
	}
	if o.bothBare() { // a guess could make --delete work on the wrong side
		return o.ambiguous()
	}
	if s.from, s.to, err = o.resolve(); err != nil {
		return err
	}
	s.from.location, s.to.location = s.from.folder(), s.to.folder()
	switch {
	case s.from.path == standardStream || s.to.path == standardStream:
		return usagef("sync cannot use standard input or output: use 'ais cp'")
	case s.from.overlaps(s.to.location):
		return usagef("%s and %s overlap: choose two folders of which neither contains the other", printable(from), printable(to))
	}
	return nil
}

func (s *syncer) run(ctx context.Context) error {
	source, err := s.listSource(ctx)
	if err != nil {
		return oneLine(fmt.Errorf("nothing was changed: %w", err))
	}
	var destination []item
	if !s.to.local() || existsLocally(s.to.path) {
		if destination, err = collect(func(visit func(item) error) error { return s.remote.scan(ctx, s.to, visit) }); err != nil {
			return oneLine(fmt.Errorf("nothing was changed: %w", err))
		}
	}
	plan := planSync(source, destination, s.from.local(), s.to.local())
	if s.delete && len(plan.extra) > 0 && !slices.ContainsFunc(source, isContent) { // a disk that is not mounted looks like this
		return ais.Errorf(ais.Precondition, "nothing was changed: the source is empty, so --delete would empty the destination; use 'ais rm -r' or rm to do that")
	}
	if err := s.open(); err != nil {
		return err
	}
	defer s.close()
	return s.batch(ctx, func(ctx context.Context, b *batch, add func(transfer) error) error {
		return s.apply(ctx, &plan, b, add)
	})
}

func isContent(it item) bool { return it.kind == plainItem }

func (s *syncer) listSource(ctx context.Context) ([]item, error) {
	if s.from.local() {
		switch info, err := os.Stat(s.from.path); {
		case errors.Is(err, fs.ErrNotExist):
			return nil, ais.Errorf(ais.NotFound, "the directory %s does not exist; if it is a bucket, write s3:// in front", s.from.path)
		case err != nil:
			return nil, err
		case !info.IsDir():
			return nil, usagef("%s is not a directory: use 'ais cp' for one file", s.from.path)
		}
	}
	items, err := collect(func(visit func(item) error) error { return s.scanSource(ctx, visit) })
	if err == nil && len(items) == 0 && s.from.name != "" {
		err = emptyFolder(s.from.location)
	}
	return items, err
}

// apply carries out a plan: it compares, copies, and then deletes.
func (s *syncer) apply(ctx context.Context, plan *syncPlan, b *batch, add func(transfer) error) error {
	b.counts = &syncCounts{}
	for _, it := range plan.skip {
		b.skip(s.from.join(it.name).path)
	}
	changed, err := s.compare(plan.compare, b, add)
	if err != nil {
		return err
	}
	copies := append(plan.copy, changed...)
	for _, it := range copies {
		if it.refused == nil {
			b.bar.expect(it.size)
		}
	}
	if err := s.deleteAll(ctx, plan.blocking, b, add); err != nil {
		return err
	}
	if err := visitAll(copies, func(it item) error { return add(s.transfer(it)) }); err != nil {
		return err
	}
	if failure := b.wait(); failure != nil && s.delete && len(plan.extra) > 0 {
		return fmt.Errorf("%w, so --delete was not applied; fix the errors above and run the command again", failure)
	}
	return s.deleteAll(ctx, plan.extra, b, add)
}

// compare returns the sources that differ from their destinations.
func (s *syncer) compare(pairs []syncPair, b *batch, add func(transfer) error) (changed []item, err error) {
	differs := make([]bool, len(pairs))
	for i, p := range pairs {
		err := add(transfer{name: s.transfer(p.source).name, kind: comparison, do: func(ctx context.Context, _ *countingWriter) error {
			same, err := s.unchanged(ctx, p)
			differs[i] = !same && err == nil
			if same && err == nil {
				b.noteUnchanged()
			}
			return err
		}})
		if err != nil {
			return nil, err
		}
	}
	_ = b.wait() // the failures are reported with those of the copies
	for i, p := range pairs {
		if differs[i] {
			changed = append(changed, p.source)
		}
	}
	return changed, nil
}

// deleteAll deletes items of the destination if --delete is set. Local ones go one by one, to keep their order.
func (s *syncer) deleteAll(ctx context.Context, items []item, b *batch, add func(transfer) error) error {
	if !s.delete {
		return nil
	}
	return visitAll(items, func(it item) error {
		at := s.to.join(it.name)
		t := transfer{name: at.String(), kind: deletion, plan: action{Action: "delete", Destination: at.String(), Size: it.size}}
		if !at.local() {
			t.do = func(ctx context.Context, _ *countingWriter) error { return s.remote.remove(ctx, at.location, "") }
			return add(t)
		}
		if it.kind == folderItem {
			t.kind = cleanup
		}
		t.do = func(context.Context, *countingWriter) error { return s.deleteLocal(it) }
		return b.runOne(ctx, t)
	})
}

// deleteLocal deletes a file or an empty directory, unless it has changed since the scan. On a file system that ignores
// case, a download may have replaced it.
func (s *syncer) deleteLocal(it item) error {
	name := it.localName()
	info, err := s.root.Lstat(name)
	if err == nil && (it.kind == folderItem && info.IsDir() || info.Size() == it.size && info.ModTime().Equal(it.modified)) {
		err = s.root.Remove(name)
	}
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrExist) { // the latter: a directory is not empty
		return nil
	}
	return err
}
