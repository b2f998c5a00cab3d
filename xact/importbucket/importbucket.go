package importbucket

import (
	"context"
	"maps"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/importmark"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/remote"
	"github.com/ais/ais/xact/replicate"
)

// Name is the name of the kind.
const Name = "import"

// Options of a job. Their value is "true".
const (
	ParameterFinal   = "final"
	ParameterRelease = "release"
	ParameterForce   = "force"
	ParameterMirror  = "mirror"
	ParameterSuspend = "suspend"
)

// propertyEnded holds the id of the job that ended a bucket's import.
const propertyEnded = "import-ended"

// New returns the kind. It makes one pass over the source. The bucket is read-only from the first pass until a final one succeeds.
func New(n Needs) job.Kind {
	return job.Kind{
		Name: Name, Says: "Copy a bucket of a remote with all its versions; the local bucket is read-only until a pass with --final",
		Way: job.Leased, Scope: job.OfBucket, Startable: true,
		Parameters: []job.Parameter{
			{Name: control.RemoteParameter, Says: "the source, as REMOTE/BUCKET or REMOTE/BUCKET/PREFIX", Required: true, Leading: "REMOTE/BUCKET[/PREFIX]"},
			{Name: ParameterFinal, Says: "also apply the source's deletions, and then make the bucket writable", Flag: true},
			{Name: ParameterRelease, Says: "copy nothing, and make the bucket writable as it is", Flag: true},
			{Name: ParameterMirror, Says: "also apply the source's deletions, and leave the bucket read-only", Flag: true},
			{Name: ParameterSuspend, Says: "suspend versioning when the bucket becomes writable", Flag: true},
			{Name: ParameterForce, Says: "start although an earlier import into the bucket has ended", Flag: true},
		},
		Exclusive: true, Authorized: true,
		Tries: 10, Step: time.Minute, Batch: 1, Memory: 32 << 20,
		Check: check, Work: job.Patient(n.work), Routes: n.routes,
	}
}

func option(x *control.Xaction, name string) bool { return x.Parameters[name] == "true" }

// ends reports whether a job is to make its bucket writable.
func ends(x *control.Xaction) bool { return option(x, ParameterFinal) || option(x, ParameterRelease) }

func sourceOf(x *control.Xaction) (remote.Location, error) {
	return remote.ParseLocation(x.Parameters[control.RemoteParameter])
}

func check(s job.Start) error {
	at, err := sourceOf(s.Job)
	if err != nil {
		return err
	}
	if _, err := s.View.Remote(at.Remote); err != nil {
		return err
	}
	if option(s.Job, ParameterFinal) && option(s.Job, ParameterRelease) {
		return job.Refuse(ais.Invalid, "import: final and release exclude each other")
	}
	if option(s.Job, ParameterMirror) && ends(s.Job) {
		return job.Refuse(ais.Invalid, "import: mirror excludes final and release")
	}
	if option(s.Job, ParameterSuspend) && !ends(s.Job) {
		return job.Refuse(ais.Invalid, "import: suspend needs final or release")
	}
	b, _ := s.View.BucketByID(s.Job.Scope.Bucket)
	return mayRun(s.View, s.Job, b, at)
}

// mayRun checks a job against the state of its bucket. Other jobs may change that state while the job waits.
func mayRun(v *control.View, x *control.Xaction, b *ais.Bucket, at remote.Location) error {
	switch from := b.Properties[ais.PropertyImport]; {
	case b.Cached():
		return job.Refuse(ais.Precondition, "bucket %q cannot have both a backend and an import: use prefetch to fill a cached bucket", b.Name)
	case b.Retains():
		return job.Refuse(ais.Precondition, "bucket %q has undo or snapshots, and an import adds and deletes past versions: import first, and turn them on afterwards", b.Name)
	case from != "" && from != at.String():
		return job.Refuse(ais.Precondition, "bucket %q is being imported from %s: end that import with --final or --release", b.Name, from)
	case from == "" && option(x, ParameterRelease):
		return job.Refuse(ais.Precondition, "bucket %q is not being imported", b.Name)
	case from == "" && b.Properties[propertyEnded] != "" && !option(x, ParameterForce):
		return job.Refuse(ais.Precondition, "the import into bucket %q has ended; another would bring back objects that were deleted since (use --force to accept that)", b.Name)
	case option(x, ParameterRelease): // it copies nothing
		return nil
	}
	return replicate.CheckImport(v, b, at)
}

func (n Needs) work(ctx context.Context, env *job.Env, t *job.Task) error {
	b, err := env.Bucket(t.Job.Scope.Bucket)
	if err != nil || b.Properties[propertyEnded] == t.Job.ID {
		return err // or an earlier run has ended the import, and clients may have written since
	}
	at, err := sourceOf(t.Job)
	if err != nil {
		return err
	}
	if err := mayRun(env.State.View(), t.Job, b, at); err != nil {
		return err
	}
	p := n.newPass(env, t, at, b)
	if !option(t.Job, ParameterRelease) {
		if err := p.begin(ctx); err != nil {
			return err
		}
		if err := p.run(ctx); err != nil {
			return err
		}
	}
	if err := p.discardUploads(ctx); err != nil {
		return err
	}
	if !option(t.Job, ParameterRelease) && (!ends(t.Job) || t.Left() > 0) {
		return nil
	}
	return p.updateBucket(ctx, func(b *ais.Bucket) error {
		delete(b.Properties, ais.PropertyImport)
		b.Properties[propertyEnded] = t.Job.ID
		b.Properties[importmark.PropertyImported] = at.String()
		if _, locks := b.ObjectLock(); option(t.Job, ParameterSuspend) && b.Versioning == ais.VersioningEnabled && !locks {
			b.Versioning = ais.VersioningSuspended
		}
		return nil
	})
}

// begin reads the settings of the source, gives the bucket what it needs to hold the source's versions, and makes it read-only.
func (p *pass) begin(ctx context.Context) error {
	var found remote.Survey
	err := p.persist(ctx, func() (err error) {
		found, err = p.source.survey(ctx)
		return err
	})
	if err != nil {
		return err
	}
	for _, omission := range found.Omissions() {
		p.env.Log.Warn("an import leaves something out", "job", p.task.Job.ID, "source", p.source.at.String(), "reason", omission)
	}
	if found.Empty && p.final {
		for _, err := range p.localKeys(ctx, p.source.at.Prefix, "") {
			if err != nil {
				return err
			}
			return job.Refuse(ais.Precondition, "%s lists no objects, so the final pass deletes nothing: check the source, or end the import with --release", p.source.at)
		}
	}
	ignoreACLs, err := p.adoptsACLMode(ctx, found)
	if err != nil {
		return err
	}
	return p.updateBucket(ctx, func(b *ais.Bucket) error {
		if err := mayRun(p.env.State.View(), p.task.Job, b, p.source.at); err != nil || b.Properties[propertyEnded] == p.task.Job.ID {
			return err
		}
		if ignoreACLs && MayAdoptACLMode(b) {
			access.SetACLMode(b, access.ACLsIgnored)
		}
		delete(b.Properties, propertyEnded)
		delete(b.Properties, importmark.PropertyImported)
		b.Properties[ais.PropertyImport] = p.source.at.String()
		if p.source.versioned {
			b.Versioning = ais.VersioningEnabled
		}
		if _, locks := b.ObjectLock(); found.Lock != "" && !locks {
			b.Properties[ais.PropertyObjectLock] = found.Lock
		}
		return nil
	})
}

// adoptsACLMode reports whether the pass makes the bucket ignore ACLs, as the applications of MinIO expect. A bucket that is
// in use keeps its mode, because the ACLs of its objects would stop applying.
func (p *pass) adoptsACLMode(ctx context.Context, source remote.Survey) (bool, error) {
	minio := source.HidesKeys
	if !minio || !MayAdoptACLMode(p.bucket) {
		return false, nil
	}
	for _, err := range p.localKeys(ctx, "", "") {
		return false, err
	}
	return true, nil
}

// MayAdoptACLMode reports whether an import from MinIO makes a bucket ignore ACLs if it is empty. Only the first pass of the
// first import does, and only without ownership controls, so that an administrator's choice stays.
func MayAdoptACLMode(b *ais.Bucket) bool {
	return b.Properties[access.OwnershipProperty] == "" && b.Properties[access.ACLProperty] == "" &&
		b.Properties[ais.PropertyImport] == "" && b.Properties[propertyEnded] == ""
}

// updateBucket changes the bucket unless it is already as change wants it.
func (p *pass) updateBucket(ctx context.Context, change func(*ais.Bucket) error) error {
	for {
		view := p.env.State.View()
		if x, ok := view.Xaction(p.task.Job.ID); !ok || x.State.Finished() || x.Token != p.task.Pass().Token {
			return job.Refuse(ais.Canceled, "the job has ended or has another runner")
		}
		old, err := p.env.Bucket(p.bucket.ID)
		if err != nil {
			return err
		}
		b := *old
		b.Properties = map[string]string{}
		maps.Copy(b.Properties, old.Properties)
		if err := change(&b); err != nil {
			return err
		}
		if b.Versioning == old.Versioning && maps.Equal(b.Properties, old.Properties) {
			p.bucket = old
			return nil
		}
		updated, err := p.env.UpdateBucket(ctx, b)
		if err == nil {
			p.bucket = updated
			return p.env.Reach(ctx, updated.Revision)
		}
		if !ais.IsKind(err, ais.Precondition) {
			return err
		}
		if err := flow.Sleep(ctx, pauseMin); err != nil { // another request changed the bucket
			return err
		}
	}
}
