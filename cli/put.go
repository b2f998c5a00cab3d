package cli

import "github.com/spf13/cobra"

func newPut(s Surroundings, g *globals) *cobra.Command {
	p := &copier{s: s, g: g, verb: "store", verbPast: "stored"}
	var recursive bool
	c := &cobra.Command{
		Use:   "put FILE|DIR|- BUCKET[/KEY]",
		Short: "Upload a file, a directory or standard input",
		Long: `Upload a file, all files below a directory, or standard input (-).

If KEY is missing or ends in a slash, the name of the file is added. Each file of a directory is stored
as KEY followed by its relative path, so end KEY in a slash or add -r to get a folder. Links and
devices below the directory are skipped. A file whose size changes during the upload is not stored.

The content type follows from the extension of the key or the file, or else from the first bytes.`,
		Example: `  ais put report.pdf docs/2026/
  ais put photos s3://pictures/holiday/
  tar c . | ais put - backups/home.tar`,
		Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			at, err := parseLocation(args[1])
			if err != nil {
				return err
			}
			from, err := localPlace(args[0])
			if err != nil {
				return err
			}
			if err := checkContentType(p.contentType); err != nil {
				return err
			}
			if err := p.connect(); err != nil {
				return err
			}
			switch to := (place{location: at}); {
			case recursive:
				return p.folder(c.Context(), from, to)
			case from.isDirectory():
				return p.tree(c.Context(), from, to)
			default:
				return p.one(c.Context(), from, to)
			}
		},
	}
	p.parallelFlag(c.Flags())
	c.Flags().BoolVarP(&recursive, "recursive", "r", false, "upload a directory into the folder KEY, even if KEY has no trailing slash")
	c.Flags().StringVar(&p.contentType, "content-type", "", "content type of the objects (default: detected)")
	c.ValidArgsFunction = completeArgs(g, completeFiles, completeObject)
	return c
}
