package cli

import (
	"context"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ais/ais/cli/internal/minio/serverimport"
)

// importLineEvery is the least time between two lines about the same step.
const importLineEvery = 5 * time.Second

func newImport(s Surroundings, g *globals) *cobra.Command {
	var o serverimport.Options
	var drive driveFlags
	c := &cobra.Command{
		Use:   "import [REMOTE [BUCKET...]]",
		Short: "Move a MinIO server, or some of its buckets, into the cluster",
		Long: `Copy the named buckets of a remote, or all, with their versions and settings, and from MinIO also its users, groups,
policies and keys. The command lists what does not carry over. Nobody gets access that the source did not give.

The buckets are read-only until a run with --final. Repeat the command to catch up, or after any interruption.
Until the last bucket is writable, each run also updates the imported users, except what was changed in ais.

With --drive, the source is the directory of a stopped single-drive MinIO on this machine. The command serves it to the
nodes until it ends, changes none of its files, and implies --final. Set MINIO_ROOT_USER to keep root's service accounts.`,
		Example:           "  ais import old --dry-run\n  ais import old\n  ais import old photos logs --final\n  ais import old --final\n  ais import --drive /mnt/minio",
		Args:              cobra.ArbitraryArgs,
		ValidArgsFunction: completeArgs(g, completeRemote),
		RunE: func(c *cobra.Command, args []string) error {
			if (len(args) == 0) == (drive.dir == "") || drive.dir == "" && drive.listen != "" {
				return usagef("want either the name of a remote, or --drive with an optional --listen")
			}
			if drive.dir != "" {
				return importDrive(c.Context(), s, g, drive, o)
			}
			if o.AcceptDifferences && !o.Final {
				return usagef("--accept-differences needs --final")
			}
			if strings.Contains(args[0], "/") {
				return usagef("%q: want the name of a remote, and then those of its buckets, as in 'ais import old photos'", args[0])
			}
			o.Remote = args[0]
			buckets, err := parseBuckets(args[1:])
			if err != nil {
				return err
			}
			return importRemote(c.Context(), s, g, o, buckets)
		},
	}
	c.Flags().BoolVar(&o.DryRun, "dry-run", false, "show the plan, the space needed and what will not carry over, and change nothing")
	c.Flags().BoolVar(&o.Final, "final", false, "also apply the source's deletions, compare both sides, and make the buckets writable")
	c.Flags().BoolVar(&o.AcceptDifferences, "accept-differences", false, "with --final, also make the buckets writable of which some objects cannot be copied")
	c.Flags().StringVar(&drive.dir, "drive", "", "import the stopped MinIO whose drive is this `DIR`")
	c.Flags().StringVar(&drive.listen, "listen", "", "with --drive, the `IP:PORT` of this machine at which the nodes read the drive (default: chosen by the route to them)")
	return c
}

func importRemote(ctx context.Context, s Surroundings, g *globals, o serverimport.Options, buckets []string) error {
	if err := g.resolve(); err != nil {
		return err
	}
	if err := g.checkKeys(); err != nil {
		return err
	}
	r, err := g.client(io.Discard, nil, &g.hosts) // the report has the warnings of the jobs
	if err != nil {
		return err
	}
	o.Progress = importProgress(s, g)
	inventory, err := serverimport.Read(ctx, r.Client, o.Remote, buckets, o.Progress)
	if err != nil {
		return err
	}
	report, err := serverimport.Run(ctx, r.Client, inventory, o)
	if report != nil {
		if err := printImport(s, g, report, o.DryRun); err != nil {
			return err
		}
	}
	if err != nil {
		return fmt.Errorf("the import is incomplete and can be repeated: %w", err)
	}
	if report.Cutover == nil || g.json {
		return nil
	}
	seconds := time.Duration(math.Ceil(report.Cutover.Seconds)) * time.Second
	notice(s.Stdout, "A final run will take %s %s, plus the time to copy what changes until then.", report.Cutover.Bound, seconds)
	if !o.DryRun {
		notice(s.Stdout, "To make the buckets writable, stop their writers at the source and run 'ais import %s --final'",
			strings.Join(append([]string{o.Remote}, buckets...), " "))
	}
	return nil
}

// importProgress prints a line for each finished bucket, and one every few seconds in between.
func importProgress(s Surroundings, g *globals) func(serverimport.Progress) {
	printed := time.Now()
	return func(p serverimport.Progress) {
		if g.json || p.Step != serverimport.StepDone && time.Since(printed) < importLineEvery {
			return
		}
		printed = time.Now()
		bytes := g.units.size(p.Bytes)
		if p.BytesTotal > 0 {
			bytes += " of " + g.units.size(p.BytesTotal)
		}
		notice(s.Stderr, "%d of %d buckets, %s: %s %s", p.Buckets, p.BucketsTotal, bytes, p.Step, printable(p.Bucket))
	}
}

func printImport(s Surroundings, g *globals, report *serverimport.Report, dry bool) error {
	if g.json {
		return printJSON(s.Stdout, report)
	}
	t := table{headers: []string{"BUCKET", "STATE", "VERSIONS", "DELETE MARKERS", "SIZE", "SETTINGS"}}
	for _, b := range report.Buckets {
		settings := strings.Trim(fmt.Sprint(b.Settings), "[]")
		if settings == "" {
			settings = "-"
		}
		t.add(b.Name, string(b.State), strconv.FormatInt(b.Versions, 10), strconv.FormatInt(b.Markers, 10), g.units.size(b.Bytes), settings)
	}
	if err := t.print(s.Stdout, !g.noHeaders); err != nil {
		return err
	}
	if dry && report.Room == nil {
		notice(s.Stdout, "space needed and room: unknown, because a target does not answer")
	} else if dry {
		notice(s.Stdout, "space needed: %s, free: %s", g.units.size(report.Needed), g.units.size(report.Free))
		notice(s.Stdout, "%s", describeRoomChange(g, *report.Room))
	}
	if err := printUserReport(s, g, &report.UserReport, dry); err != nil {
		return err
	}
	for _, b := range report.Buckets {
		for _, problem := range b.Problems {
			notice(s.Stdout, "bucket %s: %s", b.Name, printable(problem))
		}
	}
	if len(report.Earlier) > 0 {
		notice(s.Stdout, "NOT COPIED OR COMPARED, because an earlier run has made them writable: %s. "+
			"They lack the source's later changes, and whatever that run left out.", strings.Join(report.Earlier, " "))
	}
	return nil
}
