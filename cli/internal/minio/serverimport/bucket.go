package serverimport

import (
	"cmp"
	"context"
	"crypto/rand"
	"slices"
	"strings"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/xact/importbucket"
)

// bucketImport takes one bucket through its steps.
type bucketImport struct {
	BucketReport
	plan   *plan
	from   string // REMOTE/BUCKET
	want   *settings
	notes  notes
	copied int64 // bytes that the meter has counted
}

func (b *bucketImport) run(ctx context.Context) error {
	if b.State == Planned {
		if err := b.carryOver(ctx); err != nil {
			return err
		}
		b.count(b.Bytes)
	}
	b.plan.meter.change(StepDone, b.Name, func(p *Progress) { p.Buckets++ })
	return nil
}

func (b *bucketImport) carryOver(ctx context.Context) error {
	if err := insist(ctx, b.prepare); err != nil {
		return err
	}
	passed, err := b.copyObjects(ctx)
	if err != nil {
		return err
	}
	if !passed {
		b.Interrupted = true
		b.State = Incomplete
		return nil
	}
	if !b.plan.Final && len(b.Problems) == 0 {
		b.State = Copied
		return b.putDocuments(ctx, Lifecycle, Policy) // lifecycle rules are paused while the bucket is read-only
	}
	if b.plan.Final && !b.plan.Partial {
		if err := b.compare(ctx); err != nil {
			return err
		}
	}
	if len(b.Problems) > 0 && (!b.plan.Final || !b.plan.AcceptDifferences) {
		b.State = Incomplete
		return nil
	}
	return b.cutOver(ctx)
}

// prepare creates the bucket with the settings that decide how objects are stored, and without those that would act on the copy.
func (b *bucketImport) prepare(ctx context.Context) error {
	c := b.plan.client
	local, err := c.Bucket(ctx, b.Name)
	if ais.IsKind(err, ais.NotFound) {
		local, err = c.CreateBucket(ctx, api.BucketCreate{Name: b.Name})
	}
	if err != nil {
		return err
	}
	var change api.BucketChange
	if b.want.versioning != "" && local.Versioning != "enabled" {
		change.Versioning = new("enabled")
	}
	if b.want.lock != "" && local.ObjectLock != b.want.lock {
		change.ObjectLock = &b.want.lock
	}
	if b.want.quota > 0 && local.QuotaBytes > 0 { // the source may hold more than its quota
		change.QuotaBytes = new(int64(0))
	}
	if b.plan.source.MinIO && local.Import == "" {
		change.TrimSlashes = new(true)
		change.ACLs = new(string(access.ACLsIgnored))
	}
	if change != (api.BucketChange{}) {
		if _, err := c.ChangeBucket(ctx, b.Name, change); err != nil {
			return err
		}
	}
	if b.want.documents[Notification] != nil { // an interrupted cutover may have set the rules
		if err := b.document(Notification).Put(ctx, []byte("<NotificationConfiguration/>")); err != nil {
			return err
		}
	}
	if err := b.document(Policy).Delete(ctx); err != nil { // the source may have restricted it since
		return err
	}
	return b.putDocuments(ctx, Encryption, Tagging, CORS)
}

func (b *bucketImport) document(s Setting) api.BucketDocument {
	return api.BucketDocument{Client: b.plan.client, Bucket: b.Name, Subresource: string(s)}
}

// putDocuments makes settings as the source has them.
func (b *bucketImport) putDocuments(ctx context.Context, names ...Setting) error {
	for _, name := range names {
		text, known := b.want.documents[name]
		err := insist(ctx, func(ctx context.Context) error {
			switch {
			case text != nil:
				return b.document(name).Put(ctx, text)
			case known && slices.Contains([]Setting{Lifecycle, Tagging}, name): // the others may be choices made here
				return b.document(name).Delete(ctx)
			}
			return nil
		})
		if ais.IsKind(err, ais.Invalid) {
			b.notes.add("bucket", b.Name, "%s: not imported: %v", name, err)
			b.Settings = slices.DeleteFunc(b.Settings, func(s Setting) bool { return s == name })
		} else if err != nil {
			return err
		}
	}
	return nil
}

// copyObjects reports whether the job has come to the end of the source, even if it has left some objects.
func (b *bucketImport) copyObjects(ctx context.Context) (passed bool, _ error) {
	var options []string
	if b.plan.Final && !b.plan.Partial {
		options = append(options, importbucket.ParameterMirror)
	}
	before := b.copied
	x, err := b.runJob(ctx, options, func(x *api.Xaction) { b.count(before + x.Bytes) })
	switch {
	case err != nil:
		return false, err
	case x.State == "failed":
		b.Problems = append(b.Problems, x.Error)
		return strings.HasPrefix(x.Error, "objects skipped: "), nil
	}
	return true, jobError(x)
}

// count reports that the bucket has so many bytes.
func (b *bucketImport) count(bytes int64) {
	more := max(min(bytes, b.Bytes)-b.copied, 0)
	b.copied += more
	b.plan.meter.change(StepCopy, b.Name, func(p *Progress) { p.Bytes += more })
}

// cutOver sets what must not act on a partial copy, and then makes the bucket writable.
func (b *bucketImport) cutOver(ctx context.Context) error {
	if err := b.putDocuments(ctx, Lifecycle, Policy, Notification); err != nil {
		return err
	}
	if b.want.quota > 0 {
		_, err := persist(ctx, func(ctx context.Context) (*api.Bucket, error) {
			return b.plan.client.ChangeBucket(ctx, b.Name, api.BucketChange{QuotaBytes: &b.want.quota})
		})
		if err != nil {
			return err
		}
	}
	options := []string{importbucket.ParameterRelease}
	if b.want.versioning == "Suspended" {
		options = append(options, importbucket.ParameterSuspend)
	}
	x, err := b.runJob(ctx, options, func(*api.Xaction) {})
	if err == nil {
		err = jobError(x)
	}
	if err == nil {
		b.State = Done
	}
	return err
}

// runJob starts an import job, and waits for its end. If an identical one is running, it waits for that and starts
// another, because the first may have passed keys that have changed since.
func (b *bucketImport) runJob(ctx context.Context, options []string, each func(*api.Xaction)) (*api.Xaction, error) {
	start := api.XactionStart{Kind: importbucket.Name, Bucket: b.Name, Parameters: map[string]string{control.RemoteParameter: b.from}}
	for _, option := range options {
		start.Parameters[option] = "true"
	}
	for {
		start.Key = "import-" + rand.Text() // so that the request may be repeated
		x, err := persist(ctx, func(ctx context.Context) (*api.Xaction, error) { return b.plan.client.StartXaction(ctx, start) })
		if err == nil {
			x, err = await(ctx, b.plan.client, x.ID, each)
		}
		if err != nil || x.DuplicateOf == "" {
			return x, err
		}
		if _, err := await(ctx, b.plan.client, x.DuplicateOf, each); err != nil {
			return nil, err
		}
	}
}

func await(ctx context.Context, c *api.Client, id string, each func(*api.Xaction)) (*api.Xaction, error) {
	for {
		last, err := persist(ctx, func(ctx context.Context) (*api.Xaction, error) {
			answered := false
			last, err := c.WatchXaction(ctx, id, func(x *api.Xaction) {
				answered = true
				each(x)
			})
			if answered && transient(err) { // patience starts anew
				return last, nil
			}
			return last, err
		})
		if last != nil || err != nil || ctx.Err() != nil {
			return last, cmp.Or(err, ctx.Err())
		}
	}
}

func jobError(x *api.Xaction) error {
	if x.State == "completed" {
		return nil
	}
	return ais.Errorf(ais.Canceled, "job %s is %s: %s", x.ID, x.State, x.Error)
}
