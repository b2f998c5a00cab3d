//go:build linux

package cli

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/node"
	"github.com/ais/ais/cli/internal/extract"
	"github.com/ais/ais/cli/internal/offline"
)

type extractFlags struct {
	extract.Selection
	to, export string
	list       bool
}

func newExtract(s Surroundings, g *globals) *cobra.Command {
	var f extractFlags
	c := &cobra.Command{
		Use:   "extract DIR... --to FOLDER",
		Short: "Write the objects of a stopped server as files",
		Long: `Write the current objects of a stopped server, or of any disks of a cluster, as FOLDER/BUCKET/KEY.
DIR is the directory of 'ais server' or 'ais node', or a mountpath. It may be read-only.

Every byte is verified. Each object that cannot be written is named, and the exit status is then 1, as it
is when absent or damaged disks may hide objects. No file is replaced: one with the object's size and time
counts as written, so a second run continues the first. It is an error if nothing is selected.

An object is in doubt if a damaged or missing record may have overwritten or deleted it. It is named,
written like an old version, and the exit status is 1. --json prints a line for each object, with its
content type, metadata and tags.

A name gets the suffix ~ais-... if it is not safe as a path, too long, also a folder, or an old version.
Without a control state, folders are named bucket_ID. Secrets and Vault are set as for 'ais node'.
A damaged index is rebuilt in a scratch folder below TMPDIR, or else below FOLDER.`,
		Example: `  ais extract /data --to /mnt/rescue
  ais extract /mnt/disk1 /mnt/disk2 --bucket photos --prefix 2024/ --list`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, dirs []string) error {
			if f.list == (f.to != "") {
				return usageError{errors.New("give either --to FOLDER or --list")}
			}
			if scheme, _, ok := strings.Cut(f.to, "://"); ok && !strings.Contains(scheme, "/") {
				return usagef("--to %s: want a local folder; upload it afterwards with 'ais cp -r'", f.to)
			}
			for i, given := range f.Buckets {
				f.Buckets[i] = strings.TrimSuffix(cutProvider(given), "/") // parseBucket would refuse bucket_ID
			}
			f.Attributes = g.json
			return runExtract(c, s, g, dirs, f)
		},
	}
	c.Flags().StringVar(&f.to, "to", "", "folder for the files, created if it does not exist")
	c.Flags().StringArrayVar(&f.Buckets, "bucket", nil, "only this bucket; may be repeated")
	c.Flags().StringArrayVar(&f.Prefixes, "prefix", nil, "only the keys that begin with this; may be repeated")
	c.Flags().BoolVar(&f.Versions, "versions", false, "include old versions, as KEY~ais-VERSION")
	c.Flags().BoolVar(&f.list, "list", false, "list the objects and write nothing")
	c.Flags().StringVar(&f.export, "export", "", "file of 'ais cluster export', for names and keys if the disks have lost the control state")
	someNodeFlags(c, func(name string) bool {
		return strings.HasPrefix(name, "vault-") || slices.Contains([]string{"cluster-secret-file", "former-cluster-secret-file", "memory"}, name)
	})
	return c
}

func runExtract(c *cobra.Command, s Surroundings, g *globals, dirs []string, f extractFlags) (err error) {
	src := nodeSources(c, s)
	src.Flags["dir"] = dirs[:1]
	cfg, err := node.ReadConfig(src)
	if err != nil {
		return usageError{err}
	}
	cfg.IndexDir = "" // each index stays where it is
	limitMemory(s, &cfg)
	r := &extractReporter{stdout: s.Stdout, stderr: s.Stderr, g: g, list: f.list, shown: time.Now()}
	o := offline.Options{Dirs: dirs, Export: f.export, Node: cfg, Log: slog.New(slog.DiscardHandler), Rebuilding: func(mountpath string) {
		r.Warn("the index of " + mountpath + " is missing or damaged: building one in the scratch folder")
	}}
	if !f.list {
		o.Scratch = func(sources []string) (string, error) {
			return cmp.Or(s.Getenv("TMPDIR"), f.to), extract.MakeDestination(f.to, sources)
		}
	}
	sources, err := offline.Open(c.Context(), o)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, sources.Close()) }()
	if f.list {
		summary, err := extract.List(c.Context(), sources, f.Selection, r)
		summary.Failed = 0 // nothing was to be written
		return cmp.Or(err, r.err, summary.Err())
	}
	for _, d := range sources.Disks {
		notice(s.Stderr, "reading %s", printable(d.Dir))
	}
	began := time.Now()
	r.bar = newProgress(s.Stderr, g, "extract")
	summary, err := extract.Write(c.Context(), sources, f.Selection, f.to, r)
	r.bar.stop()
	if g.json {
		return cmp.Or(err, r.err, printJSON(s.Stdout, summary), summary.Err())
	}
	notice(s.Stdout, "wrote %d objects (%s) in %.1fs; %d were there already, %d not written",
		summary.Objects, g.units.size(summary.Bytes), time.Since(began).Seconds(), summary.Existed, summary.Failed)
	return cmp.Or(err, summary.Err())
}

// extractProgressEvery is the time between the lines that stand in for the bar if no terminal shows one.
const extractProgressEvery = 10 * time.Second

// extractReporter prints what an extraction reports.
type extractReporter struct {
	stdout, stderr io.Writer
	g              *globals
	list           bool
	bar            *progressBar

	mu              sync.Mutex // guards what follows, and the writers
	planned, copied int64
	shown           time.Time
	err             error // of the first line of a listing that could not be printed
}

func (r *extractReporter) Warn(text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	notice(r.bar.above(r.stderr), "warning: %s", escapeControls(text, ""))
}

func (r *extractReporter) Planned(bytes int64) {
	r.bar.expect(bytes)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.planned += bytes
}

func (r *extractReporter) Copied(bytes int64) {
	r.bar.add(bytes)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.copied += bytes
	if r.bar == nil && time.Since(r.shown) >= extractProgressEvery {
		r.shown = time.Now()
		notice(r.stderr, "extract %s", progressText(r.g.units, r.copied, r.planned))
	}
}

// extracted is a line of JSON about an object.
type extracted struct {
	Bucket   string    `json:"bucket"`
	Key      string    `json:"key"`
	Version  string    `json:"version"`
	Current  bool      `json:"current"`
	Size     int64     `json:"size"`
	Modified time.Time `json:"modified"`
	Path     string    `json:"path,omitempty"`
	Error    string    `json:"error,omitempty"`
	InDoubt  bool      `json:"in_doubt,omitempty"`

	ContentType string            `json:"content_type,omitempty"`
	Metadata    map[string]string `json:"metadata,omitempty"`
	Tags        map[string]string `json:"tags,omitempty"`
}

func describeExtracted(o *extract.Result) extracted {
	line := extracted{Bucket: o.Bucket, Key: o.Key, Version: o.Version.String(), Current: o.Current, Size: o.Size,
		Modified: time.UnixMilli(o.ModifiedUnix).UTC(), Path: o.Path, InDoubt: o.InDoubt}
	if o.Attributes == nil {
		return line
	}
	byName := func(pairs []ais.Pair) map[string]string {
		values := map[string]string{}
		for _, p := range pairs {
			values[p.Name] = p.Value
		}
		return values
	}
	line.ContentType = o.Attributes.ContentType
	line.Metadata = byName(o.Attributes.User)
	line.Tags = byName(o.Attributes.Tags)
	return line
}

func (r *extractReporter) Done(o extract.Result) {
	named := r.list || r.g.json || o.Err != nil || o.InDoubt
	if !named && (o.Path == o.Key || o.Path == o.Key+"~ais-"+o.Version.String()) {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	line := describeExtracted(&o)
	name := printable(o.Bucket + "/" + o.Key)
	if o.Key == "" {
		name = o.Bucket
	} else if o.InDoubt && r.list {
		name += " (version " + line.Version + ", in doubt)"
	} else if !o.Current {
		name += " (version " + line.Version + ")"
	}
	var err error
	switch {
	case r.g.json:
		if o.Err != nil {
			line.Path, line.Error = "", o.Err.Error()
		}
		err = json.NewEncoder(escapingWriter{r.stdout, escapeJSON}).Encode(line)
	case o.Err != nil:
		notice(r.bar.above(r.stderr), "not written: %s: %v", name, oneLine(o.Err))
	case r.list:
		_, err = fmt.Fprintf(r.stdout, "%s  %10s  %s\n", line.Modified.Format(time.RFC3339), r.g.units.size(o.Size), name)
	case o.InDoubt:
		notice(r.bar.above(r.stderr), "in doubt: %s may be outdated or deleted, and is written as %s", name, printable(o.Bucket+"/"+o.Path))
	default:
		notice(r.bar.above(r.stderr), "renamed: %s is written as %s", name, printable(o.Bucket+"/"+o.Path))
	}
	r.err = cmp.Or(r.err, err)
}
