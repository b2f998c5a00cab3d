package sitelink

import (
	"context"
	"io"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/clustertime"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/siteorder"
	"github.com/ais/ais/internal/sse"
	"github.com/ais/ais/mountpath/volume/format"
)

// Store has the keys of which this target is the home.
type Store interface {
	History(ctx context.Context, b *ais.Bucket, key string) (siteorder.History, error)
	Head(ctx context.Context, b *ais.Bucket, key string, v ais.VersionID) (siteorder.History, error)
	Put(ctx context.Context, r *ais.PutRequest) (*ais.Object, error)
	Stat(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (*ais.Object, error)
	Amend(ctx context.Context, r *ais.AmendRequest) (*ais.Object, error)
	Delete(ctx context.Context, r *ais.DeleteRequest) (ais.DeleteResult, error)
	CreateUpload(ctx context.Context, b *ais.Bucket, key string, a ais.Attributes) (*ais.Upload, error)
	PutPart(ctx context.Context, r *ais.PartRequest) (ais.PartInfo, error)
	ListParts(ctx context.Context, b *ais.Bucket, key string, id ais.WriteID, after, limit int) (*ais.PartPage, error)
	Complete(ctx context.Context, r *ais.CompleteRequest) (*ais.Object, error)
	Abort(ctx context.Context, b *ais.Bucket, key string, id ais.WriteID) error
}

// Rights says what the sender's key may do. gate.Arrivals implements it.
type Rights interface {
	// Vouch says that the bucket's policy has judged the change at its site. It counts only from a key that could remove that policy.
	Vouch()
	AllowStatus(b *ais.Bucket) error
	AllowReceipt(b *ais.Bucket) error
	AllowPairing(b, next *ais.Bucket) error
	AllowSender(b *ais.Bucket, key string) error // before the message is read
	AllowKey(b *ais.Bucket, key string) error
	AllowVersion(b *ais.Bucket, key string, a *ais.Attributes) error
	AllowChange(b *ais.Bucket, o *ais.Object, next *ais.Attributes) error
	AllowDelete(b *ais.Bucket, key string, v *ais.VersionID) error
	MayBypass(b *ais.Bucket, key string, v ais.VersionID) bool
}

// Envelopes makes and opens encryption envelopes. *encryption.Service is one.
type Envelopes interface {
	NewEnvelope(ctx context.Context, b *ais.Bucket, multipart, required bool) ([]byte, error)
	NewEnvelopeLike(ctx context.Context, like *sse.Envelope, multipart bool) ([]byte, error)
	OpenEnvelope(envelope []byte) (*sse.Key, error)
}

// Receiver serves the requests of other sites. It is safe for concurrent use.
type Receiver struct {
	View         func() *control.View
	UpdateBucket func(ctx context.Context, b ais.Bucket) (*ais.Bucket, error)
	Peer         func(v *control.View, b *ais.Bucket) (peer siteorder.Site, current bool) // as in Pairing
	Propose      func(ctx context.Context, c control.Command) (ais.ControlIndex, control.Result, error)
	Outbound     Outbound
	Objects      Lister
	Store        Store
	Envelopes    Envelopes
	// Time is the cluster time. Nil: the machine's.
	Time *clustertime.Clock
}

// lockSkew is how far the clocks of two sites may differ: a signature is valid for so long.
const lockSkew = 15 * time.Minute

// arrival is one message at the home of its key.
type arrival struct {
	*Receiver
	header
	meta    format.Meta
	who     Rights
	bucket  *ais.Bucket
	key     string
	body    io.Reader
	history siteorder.History // the key's head, unless a step has needed all of it
	have    siteorder.Record
	object  *ais.Object // of have, if that is data
}

// Receive handles one message. It may leave a part of the body unread.
func (r *Receiver) Receive(ctx context.Context, who Rights, b *ais.Bucket, key, digest string, body io.Reader) (_ Reply, err error) {
	if err := who.AllowSender(b, key); err != nil {
		return Reply{}, err
	}
	a := &arrival{Receiver: r, who: who, bucket: b, key: key, body: body}
	if a.header, a.meta, err = readHeader(body, digest); err != nil {
		return Reply{}, err
	}
	Admit(who, b, a.Policy)
	if err := who.AllowKey(b, key); err != nil {
		return Reply{}, err
	}
	if err := a.checkBucket(); err != nil {
		return Reply{}, err
	}
	reply, err := a.apply(ctx)
	switch {
	case ais.NounOf(err) == ais.NounLock && !a.unlocksSoon():
		return Reply{Result: Locked}, nil
	case ais.IsKind(err, ais.NotFound) && ais.NounOf(err) != ais.NounBucket:
		return reply, errChanged()
	}
	return reply, err
}

func errChanged() error {
	return ais.NounErrorf(ais.Precondition, ais.NounArrival, "the version has changed while its copy arrived")
}

// unlocksSoon reports whether the sender's clock may already be past the retention, so that it should try again.
func (a *arrival) unlocksSoon() bool {
	return a.object != nil && a.object.Attributes.CheckDelete(a.Time.Latest().Add(lockSkew).Unix(), false) == nil
}

func (a *arrival) checkBucket() error {
	_, locks := a.bucket.ObjectLock()
	offered := &a.meta.Attributes
	switch {
	case !a.bucket.Paired() || a.To != SiteOf(a.View(), a.bucket):
		return ais.Errorf(ais.Precondition, "bucket %q is not paired with the sender", a.bucket.Name)
	case a.bucket.Versioning == ais.VersioningOff && (a.Kind == siteorder.Marker || !a.meta.Version.IsNull()):
		return ais.Errorf(ais.Precondition, "bucket %q has no versioning", a.bucket.Name)
	case !locks && (offered.Retention.Mode != ais.RetentionNone || offered.LegalHold == ais.LegalHoldOn):
		return ais.Errorf(ais.Precondition, "bucket %q has no object lock", a.bucket.Name)
	}
	return nil
}

func (a *arrival) apply(ctx context.Context) (reply Reply, err error) {
	if a.history, err = a.Store.Head(ctx, a.bucket, a.key, a.meta.Version); err != nil {
		return reply, err
	}
	terms := siteorder.Terms{Sink: a.bucket.ReplicatesTo() == ""}
	a.Overwrite = a.Overwrite && terms.Sink
	if a.have, terms.Overwrite = a.history.Of(a.meta.Version), a.Overwrite; a.have.Kind == siteorder.Data {
		if a.object, err = a.Store.Stat(ctx, a.bucket, a.key, &a.meta.Version); err != nil {
			return reply, err
		}
		if a.object.Modified != a.have.Modified {
			return reply, errChanged()
		}
		terms.Copy = siteorder.LineageOf(&a.object.Attributes).Source != 0
	}
	switch action := siteorder.Decide(recordOf(&a.header, &a.meta), a.have, terms); {
	case action == siteorder.Conflict:
		return reply, ais.Errorf(ais.Exists, "another version has the id %s here", a.meta.Version)
	case action == siteorder.Keep:
		reply.Result = Newer
	case a.Step == stepAsk && a.have.Exists(): // also for a deletion from before the pairing, which has no rank
		return Reply{Result: Wanted}, nil
	case a.Step == stepAsk:
		return Reply{Result: Equal}, nil
	case action == siteorder.Same:
		reply.Result, err = a.merge(ctx)
	default:
		reply, err = a.take(ctx)
	}
	if err != nil || reply.Result == Wanted || a.Step == stepAsk {
		return reply, err
	}
	if a.Latest && reply.Result != Newer {
		if covered, err := a.uncover(ctx); err != nil {
			return reply, err
		} else if covered {
			reply.Result = Newer
		}
	}
	return reply, a.discardUploads(ctx)
}

func (a *arrival) condition() ais.Condition {
	return ais.Condition{Arrival: &ais.Arrival{Version: a.meta.Version, Created: a.meta.Created, Replaces: a.have.Modified}}
}

// take stores the record in the place of what its version has here.
func (a *arrival) take(ctx context.Context) (Reply, error) {
	r := &ais.DeleteRequest{Bucket: a.bucket, Name: a.key, Condition: a.condition(), Ordered: true, ModifiedUnix: a.meta.ModifiedUnix}
	if a.object != nil {
		if err := a.mayRemove(); err != nil {
			return Reply{}, err
		}
	}
	switch {
	case a.Kind == siteorder.Data:
		return a.takeData(ctx)
	case a.Kind == siteorder.Marker && a.Covers: // a lifecycle rule could remove a marker that stands alone
		if covers, err := a.covers(ctx); err != nil || !covers {
			return Reply{Result: Wanted}, err
		}
	case a.Kind == siteorder.Tombstone:
		r.Version = &a.meta.Version
	}
	return Reply{Result: Stored}, a.delete(ctx, r)
}

// covers reports whether the key has data below the offered marker.
func (a *arrival) covers(ctx context.Context) (_ bool, err error) {
	marker := recordOf(&a.header, &a.meta)
	if !a.history.Covers(marker) {
		a.history, err = a.Store.History(ctx, a.bucket, a.key)
	}
	return a.history.Covers(marker), err
}

// mayRemove checks the locks of the version that the record takes the place of, and the sender's right to remove it.
func (a *arrival) mayRemove() error {
	// Only the deletion of this very version shows that the sender has had it, and has lifted its locks.
	seen := a.Kind == siteorder.Tombstone && (!a.meta.Version.IsNull() || a.meta.Created == a.have.Rank())
	if err := siteorder.CheckDelete(a.object.Attributes, a.From, a.Time.Earliest(), seen && a.who.MayBypass(a.bucket, a.key, a.meta.Version)); err != nil {
		return err
	}
	if lifted := a.object.Attributes; lifted.LegalHold == ais.LegalHoldOn {
		lifted.LegalHold = ais.LegalHoldOff
		if err := a.who.AllowChange(a.bucket, a.object, &lifted); err != nil {
			return err
		}
	}
	if a.bucket.Versioning == ais.VersioningEnabled { // no write of a client would replace it
		return a.who.AllowDelete(a.bucket, a.key, &a.meta.Version)
	}
	return nil
}

func (a *arrival) delete(ctx context.Context, r *ais.DeleteRequest) error {
	if err := a.who.AllowDelete(a.bucket, a.key, r.Version); err != nil {
		return err
	}
	_, err := a.Store.Delete(ctx, r)
	return err
}

// merge joins the attributes of a version that both sites have.
func (a *arrival) merge(ctx context.Context) (result string, err error) {
	if a.object == nil || a.Kind != siteorder.Data {
		return Equal, nil
	}
	m := siteorder.Merge(&a.object.Attributes, &a.meta.Attributes, a.From, a.Time.Earliest(), a.Overwrite)
	if result = Equal; m.Changed {
		if err := a.who.AllowChange(a.bucket, a.object, &m.Attributes); err != nil {
			return "", err
		}
		result = Stored
		_, err = a.Store.Amend(ctx, &ais.AmendRequest{Bucket: a.bucket, Name: a.key, Version: &a.meta.Version, Arrived: true,
			Change: func(o *ais.Object) (ais.Attributes, error) {
				if o.Modified != a.have.Modified {
					return o.Attributes, errChanged()
				}
				m.Encryption = o.Attributes.Encryption // as it is stored
				return m.Attributes, nil
			}})
	}
	if m.Differs {
		result = Newer
	}
	return result, err
}

// uncover reports whether a read here returns something else than the sender's latest version. With Overwrite it removes
// the delete markers that hide that version.
func (a *arrival) uncover(ctx context.Context) (covered bool, err error) {
	newest := a.history.Newest()
	if a.Kind == siteorder.Marker && newest.Kind == siteorder.Marker {
		return false, nil
	}
	if a.meta.Created.Less(newest.Created) {
		if a.history, err = a.Store.History(ctx, a.bucket, a.key); err != nil {
			return false, err
		}
	}
	var markers []siteorder.Record
	for _, r := range a.history.Records {
		switch {
		case !r.Exists() || r.Version == a.meta.Version || !a.meta.Created.Less(r.Created):
		case r.Kind == siteorder.Data || !a.Overwrite:
			return true, nil
		default:
			markers = append(markers, r)
		}
	}
	for _, r := range markers {
		seen := ais.Condition{Arrival: &ais.Arrival{Version: r.Version, Created: r.Rank(), Replaces: r.Modified}}
		if err := a.delete(ctx, &ais.DeleteRequest{Bucket: a.bucket, Name: a.key, Version: &r.Version, Condition: seen}); err != nil {
			return true, err
		}
	}
	return false, nil
}
