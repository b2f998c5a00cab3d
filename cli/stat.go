package cli

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
)

func newStat(s Surroundings, g *globals) *cobra.Command {
	var version string
	c := &cobra.Command{
		Use:   "stat BUCKET/KEY",
		Short: "Show the size, metadata, tags and encryption of an object",
		Long: `Show what is stored with an object. Tags and object locks appear only if your key may read them.
For a bucket, use 'ais bucket props'.`,
		Example: `  ais stat docs/report.pdf
  ais stat --json --version VERSION s3://docs/report.pdf`,
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			at, err := parseReadable(args[0])
			if err != nil {
				return err
			}
			if at.name == "" {
				return usagef("%q names a bucket: write BUCKET/KEY, or use 'ais bucket props %s'", args[0], at.bucket)
			}
			r, err := g.connect()
			if err != nil {
				return err
			}
			status, err := r.objectStatus(c.Context(), at, version)
			if err != nil {
				return r.failed(c.Context(), reading(at, version), err)
			}
			if g.json {
				return printJSON(s.Stdout, status)
			}
			return status.table(g.units).print(s.Stdout, !g.noHeaders)
		},
	}
	c.Flags().StringVar(&version, "version", "", versionHelp)
	c.ValidArgsFunction = completeArgs(g, completeObject)
	return c
}

// objectStatus is the output of stat. Fields that ls also prints have the same JSON names.
type objectStatus struct {
	Bucket       string            `json:"bucket"`
	Name         string            `json:"name"`
	Size         int64             `json:"size"`
	ETag         string            `json:"etag"`
	Modified     time.Time         `json:"modified"`
	Version      string            `json:"version,omitempty"`
	ContentType  string            `json:"content_type,omitempty"`
	StorageClass string            `json:"storage_class,omitempty"`
	Encryption   string            `json:"encryption,omitempty"`
	KeyID        string            `json:"kms_key_id,omitempty"`
	Checksum     string            `json:"checksum,omitempty"`
	Parts        int               `json:"parts,omitempty"`
	LockMode     string            `json:"lock_mode,omitempty"`
	RetainUntil  time.Time         `json:"retain_until,omitzero"`
	LegalHold    bool              `json:"legal_hold,omitempty"`
	Headers      map[string]string `json:"headers,omitempty"`
	Metadata     map[string]string `json:"metadata,omitempty"`
	Tags         map[string]string `json:"tags,omitempty"`
}

func (r *remote) objectStatus(ctx context.Context, at location, version string) (*objectStatus, error) {
	d, err := r.Describe(ctx, at.bucket, at.name, version)
	if err != nil {
		return nil, err
	}
	o := &objectStatus{Bucket: at.bucket, Name: at.name, Size: d.Size, ETag: d.ETag, Modified: d.Modified, Version: d.Version,
		ContentType: d.Headers["Content-Type"], StorageClass: d.StorageClass, Encryption: string(d.Encryption), KeyID: d.KeyID,
		Checksum: d.Checksum, Parts: d.Parts, LockMode: d.LockMode, RetainUntil: d.RetainUntil, LegalHold: d.LegalHold,
		Headers: d.Headers, Metadata: d.Metadata}
	delete(o.Headers, "Content-Type")
	if d.TagCount > 0 {
		o.Tags, err = r.Tags(ctx, at.bucket, at.name, version)
	}
	return o, err
}

func (o *objectStatus) table(u units) *table {
	t := &table{headers: []string{"PROPERTY", "VALUE"}}
	row := func(name, value string) {
		if value != "" {
			t.add(name, value)
		}
	}
	rows := func(prefix string, values map[string]string) {
		for _, name := range slices.Sorted(maps.Keys(values)) {
			t.add(prefix+name, values[name])
		}
	}
	row("object", location{o.Bucket, o.Name}.String())
	row("size", u.size(o.Size))
	row("modified", moment(o.Modified))
	row("etag", o.ETag)
	row("version", o.Version)
	row("content type", o.ContentType)
	row("storage class", o.StorageClass)
	row("encryption", cmp.Or(o.Encryption, "none"))
	row("kms key", o.KeyID)
	row("checksum", o.Checksum)
	if o.Parts > 0 {
		row("parts", strconv.Itoa(o.Parts))
	}
	if o.LockMode != "" {
		row("retention", strings.ToLower(o.LockMode)+" until "+moment(o.RetainUntil))
	}
	if o.LegalHold {
		row("legal hold", "on")
	}
	rows("header ", o.Headers)
	rows("metadata ", o.Metadata)
	rows("tag ", o.Tags)
	return t
}
