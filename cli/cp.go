package cli

import "github.com/spf13/cobra"

func newCopy(s Surroundings, g *globals) *cobra.Command {
	cp := &copier{s: s, g: g, verb: "copy", verbPast: "copied"}
	var recursive bool
	c := &cobra.Command{
		Use:   "cp SOURCE DESTINATION",
		Short: "Copy objects within the cluster, or between it and local files",
		Long: `Copy an object or a file. With -r, copy the contents of a folder or a directory into DESTINATION.
If DESTINATION is a directory or a bucket, or ends in a slash, the name of the source is added.

Write s3:// or ais:// in front of a bucket, and ./ in front of a local path that could be mistaken for
one. Use - for standard input or output. 'ais cp one/a two/b' copies between two buckets.

A copy between buckets runs on the server. It keeps the content type, metadata, tags, storage class and
encryption, but not ACLs or object locks.`,
		Example: `  ais cp s3://docs/report.pdf s3://archive/2026/
  ais cp ./report.pdf s3://docs/
  ais cp -r s3://pictures/holiday ./photos
  ais cp --version VERSION s3://docs/report.pdf s3://docs/report.pdf`,
		Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			o, err := parseOperands(args[0], args[1])
			if err != nil {
				return err
			}
			if err := checkContentType(cp.contentType); err != nil {
				return err
			}
			if err := cp.connect(); err != nil {
				return err
			}
			var from, to place
			if recursive {
				from, to, err = o.resolve()
			} else {
				from, to, err = o.resolveCopy(c.Context(), cp.remote, func(o operand) {
					notice(s.Stderr, "warning: %q is read as a path in bucket %s; write ./ in front for the local path", o.path, o.bucket)
				})
			}
			switch {
			case err != nil:
				return err
			case cp.contentType != "" && !from.local():
				return usagef("--content-type applies only to uploads; a copy keeps the type of its source")
			case recursive:
				return cp.folder(c.Context(), from, to)
			}
			return cp.one(c.Context(), from, to)
		},
	}
	cp.copyFlags(c.Flags())
	c.Flags().BoolVarP(&recursive, "recursive", "r", false, "copy the contents of a folder or a directory")
	c.Flags().StringVar(&cp.version, "version", "", "copy this version of the source, as 'ais ls --versions' lists it")
	c.Flags().StringVar(&cp.contentType, "content-type", "", "content type of uploaded files (default: detected)")
	c.ValidArgsFunction = completeArgs(g, completePlace, completePlace)
	return c
}

func newMove(s Surroundings, g *globals) *cobra.Command {
	mv := &copier{s: s, g: g, verb: "move", verbPast: "moved", move: true}
	var recursive bool
	c := &cobra.Command{
		Use:   "mv SOURCE DESTINATION",
		Short: "Move or rename objects, or move between a bucket and local files",
		Long: `Copy as 'ais cp' does, then remove the source. Write s3:// or ais:// in front of each bucket.

A source is removed only after its copy has succeeded, and only if it has not changed meanwhile. A move
that would overwrite one of its own sources is refused. In a versioned bucket, the current version is
copied and the older ones stay behind a delete marker.`,
		Example: `  ais mv s3://docs/draft.pdf s3://docs/final.pdf
  ais mv -r s3://logs/2025 s3://archive/logs/2025
  ais mv ./dump.sql s3://backups/`,
		Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			o, err := parseOperands(args[0], args[1])
			if err != nil {
				return err
			}
			from, to, err := o.resolve()
			if err != nil {
				return err
			}
			if err := from.checkLive(); err != nil {
				return err
			}
			if err := mv.connect(); err != nil {
				return err
			}
			if recursive {
				return mv.folder(c.Context(), from, to)
			}
			return mv.one(c.Context(), from, to)
		},
	}
	mv.copyFlags(c.Flags())
	c.Flags().BoolVarP(&recursive, "recursive", "r", false, "move the contents of a folder or a directory")
	c.ValidArgsFunction = completeArgs(g, completePlace, completePlace)
	return c
}
