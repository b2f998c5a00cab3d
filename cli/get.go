package cli

import (
	"strings"

	"github.com/spf13/cobra"
)

func newGet(s Surroundings, g *globals) *cobra.Command {
	gt := &copier{s: s, g: g, verb: "fetch", verbPast: "fetched"}
	var prefix, recursive, latest bool
	var chosen selection
	c := &cobra.Command{
		Use:   "get BUCKET[/KEY] FILE|DIR|-",
		Short: "Download an object, a folder or a bucket",
		Long: `Download an object to a file or to standard output (-). A file appears only when it is complete.

If the source is a bucket or ends in a slash, or with -r or --prefix, all objects under it are downloaded
into DIR. Folder markers become directories. Nothing is written outside DIR: a key that cannot be a path
there, such as ../x, a//b, or a/b beside a file a, is reported. The other objects are downloaded, and
the exit status is 1.` + selectionHelp,
		Example: `  ais get docs/2026/report.pdf .
  ais get s3://pictures/holiday/ photos
  ais get --version VERSION docs/2026/report.pdf old.pdf
  ais get --member 0001.jpg data/shard-000.tar .
  ais get --template 'img-{0000..9999}.jpg' data/train/ - | tar t`,
		Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			at, err := parseReadable(args[0])
			if err != nil {
				return err
			}
			to, err := localPlace(args[1])
			if err != nil {
				return err
			}
			if err := gt.connect(); err != nil {
				return err
			}
			gt.remote.latest = latest
			switch from := (place{location: at}); {
			case chosen.used(c.Flags()):
				return chosen.get(c.Context(), gt, c.Flags(), at, to)
			case prefix && recursive:
				return prefixAndRecursive()
			case recursive:
				return gt.folder(c.Context(), from, to)
			case prefix || at.name == "" || strings.HasSuffix(at.name, "/") && to.path != standardStream:
				return gt.tree(c.Context(), from, to)
			default:
				return gt.one(c.Context(), from, to)
			}
		},
	}
	gt.parallelFlag(c.Flags())
	chosen.flags(c.Flags())
	c.Flags().BoolVarP(&recursive, "recursive", "r", false, "download all objects in the folder KEY")
	c.Flags().BoolVar(&prefix, "prefix", false, "download all objects whose key begins with KEY")
	c.Flags().StringVar(&gt.version, "version", "", versionHelp)
	c.Flags().BoolVar(&latest, "latest", false, latestHelp)
	c.ValidArgsFunction = completeArgs(g, completeObject, completeFiles)
	return c
}

const (
	versionHelp = "use this version of the object, as 'ais ls --versions' lists it"
	latestHelp  = "in a cached bucket, compare the copy with the backend first"
)

func prefixAndRecursive() error {
	return usagef("choose -r for a folder, or --prefix for all keys that begin with the argument, but not both")
}

func newCat(s Surroundings, g *globals) *cobra.Command {
	var version string
	var latest bool
	c := &cobra.Command{
		Use:   "cat BUCKET/KEY...",
		Short: "Write objects to standard output",
		Long:  `Write the content of objects to standard output, unchanged and in the order given. The first error ends the command.`,
		Example: `  ais cat logs/app.log | tail
  ais cat s3://backups/home.tar.1 s3://backups/home.tar.2 | tar t`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			objects, err := parseAll(args, parseObject, version)
			if err != nil {
				return err
			}
			r, err := g.connect()
			if err != nil {
				return err
			}
			r.latest = latest
			for _, at := range objects {
				if err := r.stream(c.Context(), at, version, s.Stdout); err != nil {
					return err
				}
			}
			return nil
		},
	}
	c.Flags().StringVar(&version, "version", "", versionHelp)
	c.Flags().BoolVar(&latest, "latest", false, latestHelp)
	c.ValidArgsFunction = completeEach(g, completeObject)
	return c
}

// parseAll parses the arguments of a command that takes several objects, but only one with --version.
func parseAll(args []string, parse func(string) (location, error), version string) (all []location, err error) {
	if version != "" && len(args) > 1 {
		return nil, usagef("--version selects a version of one object, but %d were given", len(args))
	}
	all = make([]location, len(args))
	for i, arg := range args {
		if all[i], err = parse(arg); err != nil {
			return nil, err
		}
	}
	return all, nil
}
