package replicate

import (
	"context"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/siteorder"
	"github.com/ais/ais/internal/sse"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/remote"
)

// Name is the name of the kind.
const Name = "replicate"

// Options of a job. Their value is "true".
const (
	ParameterResync = "resync"
	ParameterPrune  = "prune"
	ParameterForce  = "force"
)

// Needs is what the kind needs from its node.
type Needs struct {
	Feed      Feed
	Envelopes Envelopes
	// Remote returns the client of a remote. It is called for each batch of work, so that new keys take effect.
	Remote func(ctx context.Context, name string) (*remote.Client, error)
	// Without Store and Objects, the runner sends all objects itself, and only current ones.
	Store   Store
	Objects Objects
}

// Objects reads the objects of all targets, also outside a job.
type Objects interface {
	List(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error)
	Open(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (ais.ObjectReader, error)
}

// Store reads the keys of which this target is the home.
type Store interface {
	History(ctx context.Context, b *ais.Bucket, key string) (siteorder.History, error)
	Open(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (ais.ObjectReader, error)
}

// Feed reads the change feeds of buckets. It works on every node and does no authorization.
type Feed interface {
	// Changes returns up to limit changes after a cursor, oldest first. A limit outside 1 to ais.ChangesMax means
	// ais.ChangesMax. The empty cursor starts with all that the bucket holds, and may report earlier deletions too.
	//
	// A reader that always continues with the cursor of the last page misses no change, whatever happens to the nodes:
	// for each key, the last Change that it gets describes the key's final state. Reading has no effect, so a cursor
	// can be stored, and used again on any node.
	//
	// Errors: ais.IsCursorExpired if the cursor is older than feed.retention, the feed was turned off meanwhile, or
	// data was given up as lost; kind Invalid with ais.NounFeed if the feed is off, or with ais.NounCursor if the cursor
	// is malformed or of another bucket; NotFound if the bucket is gone; Unavailable if the call should be repeated.
	Changes(ctx context.Context, bucket ais.BucketID, cursor string, limit int) (*ais.ChangePage, error)
}

// Envelopes opens the keys of encrypted objects.
type Envelopes interface {
	// OpenEnvelope returns the key in an envelope. The caller wipes it.
	OpenEnvelope(envelope []byte) (*sse.Key, error)
}

// New returns the kind. It replicates one bucket. An automatic job ends when the bucket is idle or its turn is over. A job that an operator
// starts retries all failures, and ends when it has caught up.
func New(n Needs) job.Kind {
	return job.Kind{
		Name: Name, Says: "Bring the remote copy of a replicated bucket up to date now, and retry the objects that failed",
		Way: job.Leased, Scope: job.OfBucket, Startable: true, Continuous: true,
		Parameters: []job.Parameter{
			{Name: ParameterResync, Says: "compare every object with its copy, and undo the changes at a destination that does not replicate", Flag: true},
			{Name: ParameterPrune, Says: "delete the objects of the destination that the bucket does not have", Flag: true},
			{Name: ParameterForce, Says: "prune although the bucket is empty, has lost data, or is replicated to by its destination", Flag: true},
		},
		Tries: 5, Step: 6 * time.Minute, Batch: 1, Memory: 96 << 20, Kept: 100,
		Check: check, Due: due, Work: n.work, Watch: n.watchAll, Routes: n.routes,
	}
}

func option(x *control.Xaction, name string) bool { return x.Parameters[name] == "true" }

func check(s job.Start) error {
	b, _ := s.View.BucketByID(s.Job.Scope.Bucket)
	record := s.View.Replications()[b.ID]
	switch {
	case record == nil:
		return notReplicated(ais.Precondition, b)
	case option(s.Job, ParameterForce) && !option(s.Job, ParameterPrune):
		return job.Refuse(ais.Invalid, "%s: force applies only to prune", Name)
	case option(s.Job, ParameterPrune):
		return mayPrune(s.Job, progressOf(record))
	}
	return nil
}

func notReplicated(kind ais.Kind, b *ais.Bucket) error {
	return ais.Errorf(kind, "bucket %q is not replicated: set a destination with 'ais bucket props %s replicate=REMOTE/BUCKET'", b.Name, b.Name)
}

// due offers the bucket that has waited longest for its turn first.
func due(v *control.View, _ time.Time) (found []job.Candidate) {
	for id, record := range v.Replications() {
		if b, ok := v.BucketByID(id); ok && record.Due && !b.Deleting {
			found = append(found, job.Candidate{Kind: Name, Scope: control.XactionScope{Bucket: id},
				Reason: "its remote copy is not up to date", Detected: max(1000*progressOf(record).Ended, b.CreatedUnix)})
		}
	}
	return found
}

// Destination validates the destination that an operator gives for a bucket. A prefix is completed with a slash.
func Destination(v *control.View, b *ais.Bucket, text string) (remote.Location, error) {
	at, err := remote.ParseLocation(text)
	if err != nil {
		return at, err
	}
	if at.Prefix != "" && !strings.HasSuffix(at.Prefix, "/") {
		at.Prefix += "/"
	}
	if len(at.Prefix) > prefixMax {
		return at, ais.Errorf(ais.Invalid, "the prefix of the destination has %d bytes: at most %d", len(at.Prefix), prefixMax)
	}
	if at.Prefix != "" && remote.Ambiguous(at.Prefix) {
		return at, ais.Errorf(ais.Invalid, "the prefix of the destination may have no empty, . or .. segment")
	}
	if _, err := v.Remote(at.Remote); err != nil {
		return at, ais.NounErrorf(ais.Invalid, control.NounRemote, "%w: define it with 'ais remote add'", err)
	}
	if other := Overlap(v, at, b.ID); other != "" {
		return at, ais.Errorf(ais.Invalid, "%s overlaps the remote location that bucket %q uses: choose another bucket or prefix", at, other)
	}
	return at, nil
}

const prefixMax = 512

// Overlap returns the name of a bucket that writes to keys at a location, or "". It ignores the replication of the
// bucket self, but not its import.
func Overlap(v *control.View, at remote.Location, self ais.BucketID) string {
	for _, b := range v.Buckets() {
		for name, value := range b.Properties {
			if !strings.HasPrefix(name, control.RemotePropertyPrefix) || name == ais.PropertyReplicate && b.ID == self || name == ais.PropertyImport && b.ID != self {
				continue
			}
			other, err := remote.ParseLocation(value)
			if err == nil && other.Bucket == at.Bucket && urlOf(v, other) == urlOf(v, at) &&
				(strings.HasPrefix(at.Prefix, other.Prefix) || strings.HasPrefix(other.Prefix, at.Prefix)) {
				return b.Name
			}
		}
	}
	return ""
}

func urlOf(v *control.View, at remote.Location) string {
	r, err := v.Remote(at.Remote)
	if err != nil {
		return ""
	}
	return r.URL
}

// Probe checks that a destination exists and can be listed. Unlike a HEAD request, a listing says why it is refused.
func Probe(ctx context.Context, c *remote.Client, at remote.Location) error {
	return c.Bucket(at.Bucket).Probe(ctx, at.Prefix)
}

// ProbeDestination probes a destination with the client of its remote.
func (n Needs) ProbeDestination(ctx context.Context, at remote.Location) error {
	c, err := n.Remote(ctx, at.Remote)
	if err != nil {
		return err
	}
	return Probe(ctx, c, at)
}
