package gate

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/internal/trace"
)

// Actions that the gate derives from operations.
const (
	GetObject     = "s3:GetObject"
	PutObject     = "s3:PutObject"
	DeleteObject  = "s3:DeleteObject"
	ListBucket    = "s3:ListBucket"
	PutObjectACL  = "s3:PutObjectAcl"
	PutVersioning = "s3:PutBucketVersioning"
	PutLock       = "s3:PutBucketObjectLockConfiguration"
	PutOwnership  = "s3:PutBucketOwnershipControls"
	ChangeBucket  = "ais:ChangeBucket"
	GetTagging    = "s3:GetObjectTagging"
	GetRetention  = "s3:GetObjectRetention"
	GetLegalHold  = "s3:GetObjectLegalHold"
	getAttributes = "s3:GetObjectAttributes"
	putTagging    = "s3:PutObjectTagging"
	putRetention  = "s3:PutObjectRetention"
	putLegalHold  = "s3:PutObjectLegalHold"
	abortUpload   = "s3:AbortMultipartUpload"
	createBucket  = "s3:CreateBucket"
	deleteBucket  = "s3:DeleteBucket"
)

// versionActions are the actions that have another name when a request names a version.
var versionActions = map[string]string{
	GetObject:                "s3:GetObjectVersion",
	DeleteObject:             "s3:DeleteObjectVersion",
	"s3:GetObjectAcl":        "s3:GetObjectVersionAcl",
	PutObjectACL:             "s3:PutObjectVersionAcl",
	GetTagging:               "s3:GetObjectVersionTagging",
	putTagging:               "s3:PutObjectVersionTagging",
	"s3:DeleteObjectTagging": "s3:DeleteObjectVersionTagging",
	getAttributes:            "s3:GetObjectVersionAttributes",
	"s3:GetObjectTorrent":    "s3:GetObjectVersionTorrent",
}

// Resource is what an action applies to: the service (all zero), a bucket, an object or an upload.
type Resource struct {
	Bucket  *ais.Bucket
	Key     string
	Version *ais.VersionID
	Upload  ais.WriteID
	// Remote is set if another node may serve the key.
	Remote bool
	// New is set for the tags, lock and ACL of an object that the same request creates.
	New bool
	// Latest makes Open and Stat compare the copy in a cached bucket with its backend first.
	Latest bool
}

func (r Resource) equal(other Resource) bool {
	if r.Version != nil && other.Version != nil && *r.Version == *other.Version {
		r.Version = other.Version
	}
	if a, b := r.Bucket, other.Bucket; a != nil && b != nil && a.ID == 0 && b.ID == 0 && a.Name == b.Name {
		r.Bucket = b
	}
	return r == other
}

// Caller is the store as one identity may use it.
type Caller struct {
	gate    *Gate
	request access.Request   // reused, so that a decision does not allocate
	record  *auditlog.Record // nil unless the request is logged
	why     access.Reason    // of the last decision, while request.Why points here
	session
}

// session is the part of a Caller that Reset clears.
type session struct {
	ctx      context.Context
	attended context.Context // see Attended
	trace    *trace.Record   // nil unless a client has sent the request
	identity auth.Identity
	facts    Facts
	now      time.Time
	imports  bool            // the caller is the import of the bucket
	arriving *ais.Attributes // of a replicated or restored version, which has an envelope instead of encryption headers
	vouched  bool            // the caller is root, and brings a change that the bucket's policy has allowed at another site

	on     Resource        // of the current or last decision
	wanted *ais.Attributes // the tags and lock that the operation sets; nil until they are known
	// deleting is the condition of the delete that is being decided. In a batch, each key has its own.
	deleting *ais.Condition
	// writing is the condition that the store will evaluate for the write that is being decided. Nil: it is not known yet.
	writing *ais.Condition
	// partial is set while the start or a part of a multipart upload is being decided.
	partial bool
	// impliedPrefix is s3:prefix while conceal decides on a listing that the caller has not sent.
	impliedPrefix string
	// granted is the first action that was allowed without a condition or an object taking part. It is not decided again.
	granted   string
	grantedOn Resource
	// conditional, usedObject and usedContent say what took part in the last decision.
	conditional, usedObject, usedContent bool
	object, upload                       lookup // of on
}

// lookup caches an object that a decision depends on.
type lookup struct {
	found *ais.Object
	err   error
}

// NewCaller returns a Caller that is ready for Reset.
func (g *Gate) NewCaller() *Caller {
	c := &Caller{gate: g}
	c.request.Object, c.request.Value = c.owned, c.value
	return c
}

// Reset starts a request by an authenticated identity.
func (c *Caller) Reset(ctx context.Context, id auth.Identity, facts Facts, now time.Time) {
	c.session = session{ctx: ctx, attended: ctx, identity: id, facts: facts, now: now}
	c.request.User, c.request.Session, c.request.Bucket = id.User, nil, nil
	if id.Session != nil {
		c.request.Session = id.Session.Policy
	}
}

// Renew reloads the caller's user during a long request. It fails once the credentials are revoked or expired.
func (c *Caller) Renew(now time.Time) error {
	id, key := c.identity, c.identity.AccessKey
	if s := id.Session; s != nil {
		if key = s.Parent; now.Unix() >= s.ExpiryUnix {
			return denied()
		}
	}
	if id.User != nil {
		u, ok := c.gate.config.Users.User(id.User.ID)
		if ok && !slices.Contains(u.AccessKeys, key) {
			u, ok = c.gate.config.Users.User(key) // each login of a provider's user has its own policies and keys
		}
		if !ok || u.ID != id.User.ID || u.Disabled {
			return denied()
		}
		if !slices.Contains(u.AccessKeys, key) || u.KeyLimits[key].Expired(now) || u.KeyReplaced(key, id.User.KeyFingerprint(key)) {
			return denied()
		}
		id.User = u.Using(key)
	}
	c.Reset(c.ctx, id, c.facts, now)
	return nil
}

func denied() error { return ais.Errorf(ais.Denied, "Access Denied") }

// Allow returns nil if the caller may perform an action.
func (c *Caller) Allow(action string, on Resource) error {
	err := c.logDecision(c.decide(action, on))
	if ais.NounOf(err) == ais.NounPolicy && c.usedObject {
		return c.conceal(on.Bucket, on.Key, err) // an explicit Deny by tag shows that the key exists
	}
	return err
}

// Precheck refuses a request before it is parsed. Where the decision depends on the request's content it returns nil,
// and the method that performs the action decides.
func (c *Caller) Precheck(action string, on Resource) error {
	switch action {
	case PutObject, putTagging, putRetention, putLegalHold, PutLock, createBucket:
		err := c.decide(action, on)
		if c.usedContent {
			return nil
		}
		if err == nil {
			return c.logDecision(nil)
		}
	}
	return c.Allow(action, on)
}

// NotDenied returns nil unless a policy denies an action that needs no permission of its own.
func (c *Caller) NotDenied(action string, on Resource) error {
	err := c.decide(action, on)
	if ais.IsKind(err, ais.Denied) && ais.NounOf(err) != ais.NounPolicy && ais.NounOf(err) != ais.NounSnapshot {
		return nil
	}
	return c.logDecision(err)
}

// ask sets the question of the next decision.
func (c *Caller) ask(action string, on Resource) {
	q := &c.request
	q.Action, q.Bucket, q.Key, q.New = action, on.Bucket, on.Key, on.New
}

func (c *Caller) decide(action string, on Resource) error {
	refusal := checkSnapshot(action, on)
	if on.Version != nil {
		action = cmp.Or(versionActions[action], action)
	}
	c.focus(on)
	c.conditional, c.usedObject, c.usedContent = false, false, false
	if action != "" && c.granted == action && c.grantedOn.equal(on) {
		return nil
	}
	c.ask(action, on)
	if c.reserved(on.Bucket) {
		return c.restrict(denied())
	}
	if refusal != nil {
		return c.restrict(refusal)
	}
	var err error
	if c.vouched {
		c.why = access.Reason{Source: access.ByRoot}
	} else {
		err = c.gate.config.Judge.Allow(&c.request)
	}
	if err != nil && c.administers(action, on.Bucket) {
		c.why = c.administration()
		err = nil
	}
	for _, failure := range [...]error{c.object.err, c.upload.err} {
		if failure != nil && !ais.IsKind(failure, ais.NotFound) {
			return failure // a Deny must not lapse because the object's tags could not be read
		}
	}
	if err == nil {
		err = c.restrict(cmp.Or(c.checkImport(action, on.Bucket), c.checkChain(on.Bucket)))
	}
	if err == nil && !c.conditional && c.granted == "" && c.request.Why == nil { // the shortcut keeps no reason
		c.granted, c.grantedOn = action, on
	}
	return err
}

// restrict returns err. Unless that is nil, a rule of the gate itself has decided.
func (c *Caller) restrict(err error) error {
	if err != nil {
		c.why = access.Reason{Source: access.ByRestriction}
	}
	return err
}

// focus drops what is cached about another resource.
func (c *Caller) focus(on Resource) {
	if !c.on.equal(on) {
		c.on, c.object, c.upload = on, lookup{}, lookup{}
	}
}

// reserved reports whether b is the bucket of undelivered events, which only root may use.
func (c *Caller) reserved(b *ais.Bucket) bool {
	return b != nil && b.ID != 0 && b.Name == notify.Bucket && (c.identity.User == nil || !c.identity.User.Root)
}

// confirm decides again for the object that is actually read or changed. It does no I/O.
func (c *Caller) confirm(action string, on Resource, o *ais.Object) error {
	c.focus(on)
	c.object = lookup{found: o}
	return c.Allow(action, on)
}

// conceal replaces an error that shows whether a key exists, unless a listing would show the caller the same: one with
// the key as its prefix, or one of the whole bucket.
func (c *Caller) conceal(b *ais.Bucket, key string, err error) error {
	if c.identity.Root {
		return err
	}
	c.impliedPrefix = key
	refusal := c.decide(ListBucket, Resource{Bucket: b})
	c.impliedPrefix = ""
	explicit := ais.NounOf(refusal) == ais.NounPolicy
	if refusal != nil && !explicit {
		refusal = c.decide(ListBucket, Resource{Bucket: b})
	}
	if refusal != nil {
		return denied()
	}
	return err
}

// missing conceals that a key or version does not exist. Other errors pass.
func (c *Caller) missing(b *ais.Bucket, key string, err error) error {
	if err == nil || !ais.IsKind(err, ais.NotFound) || ais.NounOf(err) == ais.NounBucket {
		return err
	}
	return c.conceal(b, key, err)
}

// Release drops all references to the finished request.
func (c *Caller) Release() {
	c.session, c.request.User, c.request.Session, c.request.Bucket = session{}, nil, nil, nil
	c.record = nil
	c.request.Why = nil
}
