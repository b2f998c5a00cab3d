package gate

import (
	"cmp"
	"math"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/lifecycle"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/internal/policy"
)

// TransitionProperty holds the x-amz-transition-default-minimum-object-size of a lifecycle configuration.
const TransitionProperty = lifecycle.SizeProperty

const putLifecycle = "s3:PutLifecycleConfiguration"

// propertyActions gives the actions that set and remove a bucket property. Removal defaults to the first. A property
// that is not listed needs ChangeBucket.
var propertyActions = map[string][2]string{
	access.PolicyProperty:    {"s3:PutBucketPolicy", "s3:DeleteBucketPolicy"},
	access.BlockProperty:     {"s3:PutBucketPublicAccessBlock"},
	access.OwnershipProperty: {PutOwnership},
	access.ACLProperty:       {"s3:PutBucketAcl"},
	ais.PropertyObjectLock:   {PutLock},
	lifecycle.Property:       {putLifecycle},
	TransitionProperty:       {putLifecycle},
	notify.Property:          {"s3:PutBucketNotification"},
	MFADeleteProperty:        {PutVersioning},
	"accelerate":             {"s3:PutAccelerateConfiguration"},
	"cors":                   {"s3:PutBucketCORS"},
	"encryption":             {"s3:PutEncryptionConfiguration"},
	"requestPayment":         {"s3:PutBucketRequestPayment"},
	"tagging":                {"s3:PutBucketTagging"},
	"website":                {"s3:PutBucketWebsite", "s3:DeleteBucketWebsite"},
}

// MFADeleteProperty records that a client has set MfaDelete to Disabled. As in AWS, only then is it returned.
const MFADeleteProperty = "mfaDelete"

// Buckets returns, in name order, the buckets that the caller owns, holds a grant in, or may list by its own policies.
func (c *Caller) Buckets() (visible []*ais.Bucket, err error) {
	if err := c.Allow("s3:ListAllMyBuckets", Resource{}); err != nil {
		return nil, err
	}
	u := c.identity.User
	mayKnow := c.bucketFilter()
	for _, b := range c.gate.config.Buckets.Buckets() {
		if u != nil && !c.reserved(b) && (u.Root || c.owns(b) || u.Lists(b.Name) || c.holdsGrant(b)) && mayKnow(b) {
			visible = append(visible, b)
		}
	}
	slices.SortFunc(visible, func(a, b *ais.Bucket) int { return cmp.Compare(a.Name, b.Name) })
	return visible, nil
}

// bucketFilter passes every bucket if the caller's s3:ListAllMyBuckets is for any name. A policy from MinIO has one for
// the literal resource "*", which shows only the buckets that these credentials may list now.
func (c *Caller) bucketFilter() func(*ais.Bucket) bool {
	const noBucketsName = "-"
	if c.decide("s3:ListAllMyBuckets", Resource{Bucket: &ais.Bucket{Name: noBucketsName}}) == nil {
		return func(*ais.Bucket) bool { return true }
	}
	trial := c.gate.NewCaller()
	trial.Reset(c.ctx, c.identity, folderListing{request: c.facts}, c.now)
	return func(b *ais.Bucket) bool { return trial.Allow(ListBucket, Resource{Bucket: b}) == nil }
}

// OwnBuckets returns, in name order, the buckets that the caller owns, holds a grant in, or may list by policies with their
// exact names. The caller knows those names, so it needs no permission unless listing buckets is explicitly denied.
func (c *Caller) OwnBuckets() (own []*ais.Bucket, err error) {
	u := c.identity.User
	if u == nil || len(c.narrowing()) > 0 { // the holder may not be the user
		return nil, denied()
	}
	if err := c.NotDenied("s3:ListAllMyBuckets", Resource{}); err != nil {
		return nil, err
	}
	for _, b := range c.gate.config.Buckets.Buckets() {
		names := func(p *policy.Policy) bool {
			return p.Names(&policy.Request{Action: ListBucket, Resource: policy.ResourcePrefix + b.Name})
		}
		if !c.reserved(b) && (c.owns(b) || slices.ContainsFunc(u.Policies, names) || c.holdsGrant(b)) {
			own = append(own, b)
		}
	}
	slices.SortFunc(own, func(a, b *ais.Bucket) int { return cmp.Compare(a.Name, b.Name) })
	return own, nil
}

// CreateBucket creates a bucket that the caller owns. Its initial settings need the permissions that changing them would.
func (c *Caller) CreateBucket(b ais.Bucket) (*ais.Bucket, error) {
	if c.identity.User == nil {
		return nil, denied()
	}
	if err := c.allowName(b.Name); err != nil {
		return nil, err
	}
	if b.Name == notify.Bucket && !c.identity.Root {
		return nil, nameReserved()
	}
	b.Owner = c.identity.User.ID
	blank := &ais.Bucket{ID: math.MaxUint32, Name: b.Name, Owner: b.Owner, Policy: b.Policy, MinCopies: b.MinCopies, Compression: b.Compression}
	if err := c.allowAll(blank, changeActions(blank, &b)); err != nil {
		return nil, err
	}
	if err := c.allowUndo(blank, &b); err != nil {
		return nil, err
	}
	if b.Name != notify.Bucket {
		b.Properties = withQuota(b.Properties, c.gate.config.DefaultQuota())
	}
	return c.gate.config.Buckets.CreateBucket(c.ctx, b)
}

// allowName authorizes giving a name to a bucket.
func (c *Caller) allowName(name string) error {
	if err := c.Allow(createBucket, Resource{Bucket: &ais.Bucket{Name: name}}); err != nil {
		return err
	}
	return c.allowHiding(name)
}

func nameReserved() error {
	return ais.Errorf(ais.Exists, "the bucket name %s is reserved for undelivered events", notify.Bucket)
}

// UpdateBucket replaces old with b. It authorizes every difference, and also the actions that the request named,
// even if they change nothing.
func (c *Caller) UpdateBucket(old *ais.Bucket, b ais.Bucket, named ...string) (*ais.Bucket, error) {
	actions := append(changeActions(old, &b), named...)
	if len(actions) == 0 {
		actions = []string{ChangeBucket}
	}
	if lock, on := b.ObjectLock(); on && slices.Contains(actions, PutLock) {
		c.wanted = &ais.Attributes{Retention: lock.Retention(c.now)}
	}
	if err := c.allowAll(old, actions); err != nil {
		return nil, err
	}
	if err := c.allowUndo(old, &b); err != nil {
		return nil, err
	}
	if b.Quota() != old.Quota() && c.Admin() != nil { // else an owner could lift the limits set for it
		return nil, ais.NounErrorf(ais.Denied, ais.NounKey, "only a root key or the policy admin may change the quota of a bucket")
	}
	if b.ReplicatesTo() != old.ReplicatesTo() && c.AllowAsRoot(old) != nil { // the keys of a remote are root's
		return nil, ais.NounErrorf(ais.Denied, ais.NounKey, "only a root key or the policy admin may change the replication of a bucket")
	}
	if (b.Archive() != old.Archive() || b.ArchiveClosing() != old.ArchiveClosing()) && c.AllowAsRoot(old) != nil { // it uses the keys of a remote
		return nil, ais.NounErrorf(ais.Denied, ais.NounKey, "only a root key or the policy admin may change the archive of a bucket")
	}
	if backendChanges(old, &b) && c.AllowAsRoot(old) != nil { // it uses the keys of a remote
		return nil, ais.NounErrorf(ais.Denied, ais.NounKey, "only a root key or the policy admin may change the backend of a bucket")
	}
	if b.Name != old.Name {
		if err := c.allowRename(old, b.Name); err != nil {
			return nil, err
		}
		if err := c.vacate(old); err != nil {
			return nil, err
		}
	}
	return c.gate.config.Buckets.UpdateBucket(c.ctx, b)
}

func (c *Caller) allowAll(b *ais.Bucket, actions []string) error {
	for _, action := range actions {
		if err := c.Allow(action, Resource{Bucket: b}); err != nil {
			return err
		}
	}
	return nil
}

func changeActions(old, b *ais.Bucket) (actions []string) {
	if old.Name != b.Name || old.Policy != b.Policy || old.MinCopies != b.MinCopies || old.Owner != b.Owner {
		actions = append(actions, ChangeBucket)
	}
	if old.Compression != b.Compression || old.ExpectWriteSeconds != b.ExpectWriteSeconds {
		actions = append(actions, ChangeBucket)
	}
	if old.Versioning != b.Versioning {
		actions = append(actions, PutVersioning)
	}
	for name, value := range b.Properties {
		if old.Properties[name] != value {
			actions = append(actions, cmp.Or(propertyActions[name][0], ChangeBucket))
		}
	}
	for name := range old.Properties {
		if _, kept := b.Properties[name]; !kept {
			actions = append(actions, cmp.Or(propertyActions[name][1], propertyActions[name][0], ChangeBucket))
		}
	}
	slices.Sort(actions)
	return actions
}

// allowRename treats a rename as deleting one bucket and creating another. Policies name buckets, so a rename must
// not move the objects out of reach of a Deny.
func (c *Caller) allowRename(old *ais.Bucket, name string) error {
	if err := c.Allow(deleteBucket, Resource{Bucket: old}); err != nil {
		return err
	}
	if err := c.allowName(name); err != nil {
		return err
	}
	if name == notify.Bucket {
		return nameReserved()
	}
	escapes := func(p *policy.Policy) bool { return p.EscapedByRename(old.Name, name) }
	if slices.ContainsFunc(c.narrowing(), escapes) || slices.ContainsFunc(c.identity.User.Policies, escapes) {
		return ais.NounErrorf(ais.Denied, ais.NounPolicy, "one of your policies has a Deny for bucket %q that would not apply to %q", old.Name, name)
	}
	if text, ok := old.Properties[access.PolicyProperty]; ok {
		if _, err := policy.ParseBucket([]byte(text), name, nil); err != nil {
			return ais.Errorf(ais.Invalid, "the bucket policy names %q: delete the policy, rename the bucket, then set a policy for %q", old.Name, name)
		}
	}
	return nil
}
