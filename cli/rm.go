package cli

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	"github.com/ais/ais/api/client"
)

func newRemove(s Surroundings, g *globals) *cobra.Command {
	rm := &remover{}
	c := &cobra.Command{
		Use:   "rm BUCKET/KEY...",
		Short: "Delete objects, folders or versions",
		Long: `Delete objects. It is an error if an object does not exist.

With -r, delete a folder: 'rm -r logs/app' deletes logs/app/... but neither logs/app2 nor an object
logs/app. With --prefix, delete every key that begins with KEY. Both accept a whole bucket, which they
empty but do not remove.

In a versioned bucket, rm adds a delete marker and keeps the versions. --version and --all-versions
delete permanently. Deleting the version of a delete marker restores the object. In a bucket with undo
that needs --erase, and an administrator. Deleted bytes stay on the disks until a vacuum:
'ais start vacuum --all' removes them all.

In a cached bucket, rm also deletes the objects in the backend. 'ais start evict' deletes only the copies.`,
		Example: `  ais rm docs/draft.pdf
  ais rm -r --dry-run s3://logs/2025
  ais rm --version VERSION docs/report.pdf
  ais rm -r --all-versions s3://logs/2025`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if rm.erase && !c.Flags().Changed("version") {
				rm.allVersions = true
			}
			targets, err := rm.parse(args, c.Flags().Changed("version"))
			if err != nil {
				return err
			}
			if rm.remote, err = g.connect(); err != nil {
				return err
			}
			if len(targets) == 1 && !rm.prefix && !rm.recursive && !rm.allVersions && !rm.dryRun {
				if _, err := rm.find(c.Context(), targets[0]); err != nil {
					return err
				}
				return rm.remove(c.Context(), targets[0], rm.version)
			}
			return runBatch(c.Context(), s, g, rm.parallel, "delete", "deleted", func(ctx context.Context, b *batch, add func(transfer) error) error {
				b.dryRun, rm.bar, rm.add = rm.dryRun, b.bar, add
				b.noun, rm.single = "deletions", len(targets) == 1
				for _, at := range targets {
					if err := rm.queue(ctx, at); err != nil {
						return err
					}
				}
				return nil
			})
		},
	}
	f := c.Flags()
	f.BoolVarP(&rm.recursive, "recursive", "r", false, "delete all objects in the folder KEY")
	f.BoolVar(&rm.prefix, "prefix", false, "delete all objects whose key begins with KEY")
	f.StringVar(&rm.version, "version", "", "permanently delete this version or delete marker, as 'ais ls --versions' lists it")
	f.BoolVar(&rm.allVersions, "all-versions", false, "permanently delete all versions and delete markers")
	f.BoolVar(&rm.erase, "erase", false, "permanently delete all versions, or that of --version, although undo keeps them; 'ais start vacuum --all' then removes the bytes")
	f.BoolVar(&rm.dryRun, "dry-run", false, "print what would be deleted and change nothing")
	f.IntVar(&rm.parallel, "parallel", parallelDefault, "number of requests to send at once")
	c.ValidArgsFunction = completeEach(g, completeObject)
	return c
}

// remover is one run of rm.
type remover struct {
	remote                                 *remote
	prefix, recursive, allVersions, dryRun bool
	erase                                  bool
	version                                string
	parallel                               int

	single bool // the command has one argument
	bar    *progressBar
	add    func(transfer) error
}

func (rm *remover) parse(args []string, hasVersion bool) ([]location, error) {
	switch {
	case rm.prefix && rm.recursive:
		return nil, prefixAndRecursive()
	case hasVersion && rm.version == "":
		return nil, usagef("--version is empty: 'ais ls --versions' lists the versions")
	case hasVersion && (rm.prefix || rm.recursive || rm.allVersions):
		return nil, usagef("--version deletes one version of one object: use --all-versions alone to delete more")
	case rm.prefix || rm.recursive:
		return parseAll(args, parseLocation, "")
	}
	return parseAll(args, parseObject, rm.version)
}

// queue adds the deletions that one argument stands for.
func (rm *remover) queue(ctx context.Context, at location) error {
	if rm.prefix {
		_, err := rm.queueListed(ctx, at, false)
		return err
	}
	if rm.recursive {
		if found, err := rm.queueListed(ctx, at.folder(), false); err != nil || found || at.name == "" {
			return err
		}
		return rm.refuse(at, rm.noFolder(ctx, at))
	}
	if rm.allVersions {
		found, err := rm.queueListed(ctx, at, true)
		if err != nil || found {
			return err
		}
		return rm.refuse(at, rm.remote.missing(ctx, deleting(at, "")))
	}
	size, err := rm.find(ctx, at)
	if err != nil {
		return rm.refuse(at, err)
	}
	return rm.queueKey(&doomedKey{location: at, size: size, left: []string{rm.version}})
}

// refuse reports an argument that cannot be deleted. The error of the only argument is that of the command.
func (rm *remover) refuse(at location, err error) error {
	if rm.single {
		return err
	}
	return rm.add(transfer{name: at.String(), refused: err})
}

// noFolder is the error for an argument of -r under which there are no objects.
func (rm *remover) noFolder(ctx context.Context, at location) error {
	if _, err := rm.remote.Stat(ctx, at.bucket, at.name, ""); err == nil {
		return ais.NounErrorf(ais.NotFound, ais.NounObject, "%s is an object, not a folder: omit -r to delete it", printable(at.String()))
	}
	return emptyFolder(at.folder())
}

// queueListed adds a deletion for each key under a prefix, or with exact only for the key at. A key is deleted only
// after the listing has passed it, because the next page starts from one of its versions.
func (rm *remover) queueListed(ctx context.Context, at location, exact bool) (found bool, err error) {
	batches := newDeleteBatches(rm, at.bucket)
	var key *doomedKey
	err = rm.remote.list(ctx, listing{bucket: at.bucket, query: client.ListQuery{Prefix: at.name, Versions: rm.allVersions}}, func(e entry) error {
		if exact && e.Name != at.name {
			return errListedEnough
		}
		if key != nil && key.name != e.Name {
			if err := batches.add(ctx, key); err != nil {
				return err
			}
			key = nil
		}
		if key == nil {
			key = &doomedKey{location: location{at.bucket, e.Name}}
		}
		if !rm.allVersions {
			e.Version = "" // a listing names the current version, which must stay
		}
		key.left = append(key.left, e.Version)
		key.size += e.Size
		return nil
	})
	if errors.Is(err, errListedEnough) {
		err = nil
	}
	if err == nil && key != nil {
		err = batches.add(ctx, key)
	}
	return key != nil, cmp.Or(err, batches.finish(ctx))
}

var errListedEnough = errors.New("the rest of the listing is not needed")

// doomedKey is a key to delete. Its versions go oldest first, so that a failure never makes an old version current.
type doomedKey struct {
	location
	size   int64    // of all versions
	left   []string // the versions that are not deleted yet, newest first; "" stands for the object
	unsure bool     // a batch that got no answer may have deleted the oldest of them
}

// queueKey adds the transfer that deletes what is left of a key, and that counts it.
func (rm *remover) queueKey(key *doomedKey) error {
	rm.bar.expect(key.size)
	return rm.add(transfer{name: key.String(), plan: action{Action: "delete", Destination: place{location: key.location}.String(), Size: key.size},
		do: func(ctx context.Context, moved *countingWriter) error {
			for _, version := range slices.Backward(key.left) {
				if key.unsure && version == "" && rm.isGone(ctx, key.location) {
					continue // another delete would add a second delete marker
				}
				if err := rm.remove(ctx, key.location, version); err != nil {
					return err
				}
			}
			moved.add(key.size)
			return nil
		}})
}

func (rm *remover) isGone(ctx context.Context, at location) bool {
	_, err := rm.remote.Stat(ctx, at.bucket, at.name, "")
	return ais.IsKind(err, ais.NotFound)
}

// find returns the size of the object or version, or an error if it does not exist. A user who may delete but not look
// gets no error.
func (rm *remover) find(ctx context.Context, at location) (size int64, err error) {
	o, err := rm.remote.Stat(ctx, at.bucket, at.name, rm.version)
	if err == nil {
		return o.Size, nil
	}
	if rm.version != "" && ais.IsKind(err, ais.NotFound) {
		err = rm.findMarker(ctx, at)
	}
	if ais.IsKind(err, ais.Denied) {
		return 0, nil
	}
	if rm.version != "" && ais.NounOf(err) == ais.NounVersion {
		return 0, err
	}
	return 0, rm.remote.failed(ctx, deleting(at, rm.version), err)
}

// findMarker looks for the version among the delete markers, which only a listing shows.
func (rm *remover) findMarker(ctx context.Context, at location) error {
	found := false
	err := rm.remote.list(ctx, listing{bucket: at.bucket, query: client.ListQuery{Prefix: at.name, Versions: true}}, func(e entry) error {
		if found = e.Name == at.name && e.Version == rm.version; found || e.Name != at.name {
			return errListedEnough
		}
		return nil
	})
	switch {
	case found:
		return nil
	case err != nil && !errors.Is(err, errListedEnough):
		return err
	}
	return ais.NounErrorf(ais.NotFound, ais.NounVersion, "%s has no version %s; 'ais ls --versions' lists the versions", printable(at.String()), printable(rm.version))
}

func (rm *remover) remove(ctx context.Context, at location, version string) error {
	if !rm.erase {
		return rm.remote.remove(ctx, at, version)
	}
	err := client.Undo{Client: rm.remote.Client}.Erase(ctx, at.bucket, at.name, cmp.Or(version, ais.NullVersion.String()))
	return rm.remote.failed(ctx, deleting(at, version), err)
}

// remove deletes an object, or one version of it.
func (r *remote) remove(ctx context.Context, at location, version string) error {
	return r.failed(ctx, deleting(at, version), r.Delete(ctx, at.bucket, at.name, version))
}
