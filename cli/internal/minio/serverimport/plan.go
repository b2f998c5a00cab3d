package serverimport

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/xact/importbucket"
)

// plan is an inventory compared with the cluster.
type plan struct {
	Options
	client *api.Client
	source *Inventory
	meter  *meter
	config map[control.Name]string

	buckets []*bucketImport
	earlier []string // those of them that are already writable here
	cutOver bool     // some bucket of the source is writable here, whether or not it was asked for
	waiting int      // the buckets of the source that still need a final run, likewise
	users   UserReport
	notes   notes

	space spaceNeed
}

func newPlan(ctx context.Context, c *api.Client, source *Inventory, o Options) (*plan, error) {
	p := &plan{Options: o, client: c, source: source, meter: newMeter(o.Progress, len(source.Buckets)), users: newUserReport()}
	if err := p.readCluster(ctx); err != nil {
		return nil, err
	}
	if err := p.awaitCutovers(ctx); err != nil {
		return nil, err
	}
	existing, err := c.Buckets(ctx)
	if err != nil {
		return nil, err
	}
	local := map[string]*api.Bucket{}
	for i, b := range existing {
		local[b.Name] = &existing[i]
	}
	for i, from := range source.Buckets {
		b, err := p.planBucket(ctx, &source.Buckets[i], local[from.Name])
		if err != nil {
			return nil, err
		}
		p.buckets = append(p.buckets, b)
		if b.State != Skipped {
			delete(local, from.Name)
		}
		p.count(b.State)
	}
	for _, name := range source.Others {
		other := &bucketImport{plan: p, from: p.Remote + "/" + name, BucketReport: BucketReport{Name: name}}
		state, _, err := other.standing(ctx, local[name])
		if err != nil {
			return nil, err
		}
		if state != Skipped {
			delete(local, name)
		}
		p.count(state)
	}
	delete(local, notify.Bucket)
	for name, b := range local {
		if b.Import == p.Remote+"/"+name {
			p.notes.add("bucket", name, "the source no longer shows it, and it stays read-only here: remove it, or end its import with 'ais start import %s %s --release'", b.Import, name)
		}
	}
	if len(local) > 0 && source.IAM != nil {
		p.notes.add("server", p.Remote, "a policy that names all buckets, such as readwrite, also covers the other buckets of this cluster (%d)", len(local))
	}
	p.noteServer()
	return p, nil
}

func (p *plan) count(state State) {
	switch state {
	case Done:
		p.cutOver = true
	case Planned:
		p.waiting++
	}
}

// awaitCutovers waits for the jobs of a killed run that make buckets writable. Such a bucket must not be prepared again.
func (p *plan) awaitCutovers(ctx context.Context) error {
	jobs, err := p.client.Xactions(ctx, importbucket.Name)
	if err != nil || p.DryRun {
		return err
	}
	for _, x := range jobs {
		ours := strings.HasPrefix(x.Parameters[control.RemoteParameter], p.Remote+"/")
		if !ours || x.Ended != nil || x.Parameters[importbucket.ParameterRelease] == "" {
			continue
		}
		if _, err := await(ctx, p.client, x.ID, func(*api.Xaction) {}); err != nil {
			return err
		}
	}
	return nil
}

func readConfig(ctx context.Context, c *api.Client) (map[control.Name]string, error) {
	settings, err := c.Config(ctx)
	config := map[control.Name]string{}
	for _, s := range settings {
		config[control.Name(s.Name)] = s.Value
	}
	return config, err
}

func (p *plan) readCluster(ctx context.Context) (err error) {
	p.config, err = readConfig(ctx, p.client)
	if err != nil {
		return err
	}
	p.space, err = newSpaceNeed(ctx, p.client)
	return err
}

// planBucket decides what becomes of a bucket. local is nil if the cluster has none of its name.
func (p *plan) planBucket(ctx context.Context, from *Bucket, local *api.Bucket) (*bucketImport, error) {
	b := &bucketImport{plan: p, from: p.Remote + "/" + from.Name,
		BucketReport: BucketReport{Name: from.Name, State: Planned, Versions: from.Versions, Markers: from.Markers, Bytes: from.Bytes, Settings: []Setting{}}}
	state, obstacle, err := b.standing(ctx, local)
	b.State = state
	switch state {
	case Done:
		p.earlier = append(p.earlier, b.Name)
		return b, nil
	case Skipped:
		b.notes.add("bucket", b.Name, "not imported: %s", obstacle)
		return b, err
	}
	b.want = translate(from, p.source.MinIO, p.config)
	b.notes = b.want.notes
	b.Settings = b.want.carried()
	policy := "" // the default
	if local != nil {
		policy = local.Policy
		b.noteOwner(local)
		b.copied = min(cmp.Or(local.Usage, &api.Usage{}).Bytes, b.Bytes)
	}
	p.space.add(b.Bytes-b.copied, policy)
	p.meter.now.Bytes += b.copied
	p.meter.now.BytesTotal += b.Bytes
	return b, nil
}

// standing returns Done, Planned, or Skipped with the reason.
func (b *bucketImport) standing(ctx context.Context, local *api.Bucket) (State, string, error) {
	if local != nil && local.Imported == b.from {
		return Done, "", nil
	}
	obstacle, err := b.obstacle(ctx, local)
	if obstacle != "" || err != nil {
		return Skipped, obstacle, err
	}
	return Planned, "", nil
}

// obstacle says why a bucket cannot be imported, or returns "". The source's policies must not apply to other data.
func (b *bucketImport) obstacle(ctx context.Context, local *api.Bucket) (string, error) {
	if err := ais.CheckBucketName(b.Name); err != nil {
		return err.Error(), nil
	}
	switch {
	case b.Name == notify.Bucket:
		return "ais reserves its name", nil
	case local == nil, local.Import == b.from:
		return "", nil
	case local.Import != "":
		return "the bucket of this name is being imported from " + local.Import, nil
	case local.Imported != "":
		return "the bucket of this name was imported from " + local.Imported, nil
	case local.Backend != "", local.Undo != "":
		return "the bucket of this name has a backend or undo", nil
	}
	page, err := b.plan.client.List(ctx, b.Name, api.ListQuery{Versions: true, Limit: 1})
	if err != nil || len(page.Objects) == 0 {
		return "", err
	}
	return "the bucket of this name has objects; copy it under another name with 'ais start import'", nil
}

func (b *bucketImport) noteOwner(local *api.Bucket) {
	if local.OwnerName != "" && local.OwnerName != "root" {
		b.notes.add("bucket", b.Name, "it belongs to %s in ais, who has full access to it", local.OwnerName)
	}
}

// noteServer names what no import carries over.
func (p *plan) noteServer() {
	note := func(text string) { p.notes.add("server", p.Remote, "%s", text) }
	note("unfinished multipart uploads are not copied")
	if slices.ContainsFunc(p.source.Buckets, func(b Bucket) bool { return b.Markers > 0 }) {
		note("delete markers get new version ids, and their old ids find nothing")
	}
	if p.space.short() {
		note("the cluster has less free space than the import needs")
	}
	if !p.source.MinIO {
		return
	}
	if p.source.ConfigRead {
		note("temporary keys are not copied")
	} else {
		note("its root key, temporary keys and configuration, such as identity providers, event destinations, tiers and KMS keys, are not copied")
	}
	if strings.TrimSpace(p.config[control.S3CORSOrigins]) == "" {
		note("by default MinIO allows web pages of any origin; for the same, run: ais config cluster s3.cors_origins='*'")
	}
	if expiry := p.config[control.S3UploadExpiry]; expiry == "" || expiry == "0" || expiry == "0s" {
		note("by default MinIO removes abandoned uploads after a day; for the same, run: ais config cluster s3.upload_expiry=24h")
	}
}
