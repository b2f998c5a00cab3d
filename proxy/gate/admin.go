package gate

import (
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
)

// The actions of administration. They apply to the whole cluster.
const (
	ViewCluster  = policy.AdminPrefix + "ViewCluster"
	ViewLogs     = policy.AdminPrefix + "ViewLogs"
	ViewUsers    = policy.AdminPrefix + "ViewUsers"
	ManageNodes  = policy.AdminPrefix + "ManageNodes"
	ManageDisks  = policy.AdminPrefix + "ManageDisks"
	ManageJobs   = policy.AdminPrefix + "ManageJobs"
	ChangeConfig = policy.AdminPrefix + "ChangeConfig"
	// Administer covers whatever gives access to data or decides who has it: users, remotes, devices, quotas, jobs that
	// copy or delete objects. Any of these leads to all the others, so only a caller without any restriction has it.
	Administer = policy.AdminPrefix + "Administer"
)

// manageOwnKeys needs no Allow. It exists to be denied.
const manageOwnKeys = "ais:ManageOwnKeys"

// rootOnly stands for the action in the audit log where no policy can replace a root key.
const rootOnly = "root"

func adminActions() []string {
	return []string{ViewCluster, ViewLogs, ViewUsers, ManageNodes, ManageDisks, ManageJobs, ChangeConfig, Administer}
}

// May returns nil if the caller has an action of administration.
func (c *Caller) May(action string) error {
	switch {
	case c.identity.Root:
		return c.settle(action, access.ByRoot, nil)
	case action == Administer && !c.unrestricted():
		err := ais.NounErrorf(ais.Denied, ais.NounKey, "this operation requires a root key, or the policy admin without any Deny, condition or narrower policy")
		return c.settle(action, access.ByRestriction, err)
	}
	err := c.logDecision(c.decide(action, Resource{}))
	if ais.IsKind(err, ais.Denied) && ais.NounOf(err) != ais.NounPolicy {
		return ais.NounErrorf(ais.Denied, ais.NounKey, "this operation requires a root key, or a policy that allows %s", action)
	}
	return err
}

func (c *Caller) unrestricted() bool {
	u := c.identity.User
	return u != nil && (u.Root || policy.Unrestricted(u.Policies...)) &&
		!slices.ContainsFunc(c.narrowing(), func(p *policy.Policy) bool { return !policy.Unrestricted(p) })
}

// narrowing returns the policies that make the credentials weaker than their user: those of the session and of the key.
func (c *Caller) narrowing() (policies []*policy.Policy) {
	if c.request.Session != nil {
		policies = append(policies, c.request.Session)
	}
	if u := c.identity.User; u != nil && u.Limit.Policy != nil {
		policies = append(policies, u.Limit.Policy)
	}
	return policies
}

// Actions returns the actions of administration that the caller has.
func (c *Caller) Actions() []string {
	return slices.DeleteFunc(adminActions(), func(action string) bool { return c.May(action) != nil })
}

// Admin is May(Administer).
func (c *Caller) Admin() error { return c.May(Administer) }

// IsUser reports whether the caller is the user with a canonical id.
func (c *Caller) IsUser(id string) bool { return c.identity.User != nil && c.identity.User.ID == id }

// Root allows what reveals the cluster's secrets or concerns root itself: root keys only, without a session policy.
func (c *Caller) Root() error {
	if !c.identity.Root {
		return c.settle(rootOnly, access.ByRestriction, ais.NounErrorf(ais.Denied, ais.NounKey, "this operation requires a root key"))
	}
	return c.settle(rootOnly, access.ByRoot, nil)
}

// AllowAsRoot allows starting work that reads or changes a bucket's objects as root. That ignores a bucket policy's
// Deny of the caller, so the caller must be able to replace the policy anyway.
func (c *Caller) AllowAsRoot(b *ais.Bucket) error {
	if err := c.Admin(); err != nil || c.identity.Root {
		return err
	}
	return c.Allow(propertyActions[access.PolicyProperty][0], Resource{Bucket: b})
}

// AllowDescribe allows reading a bucket's properties and usage.
func (c *Caller) AllowDescribe(b *ais.Bucket) error {
	err := c.Allow(ListBucket, Resource{Bucket: b})
	if ais.IsKind(err, ais.Denied) && ais.NounOf(err) != ais.NounPolicy && !c.reserved(b) && c.May(ViewCluster) == nil {
		return nil
	}
	return err
}

// DescribedBuckets is Buckets, but returns all buckets to a caller with ViewCluster.
func (c *Caller) DescribedBuckets() ([]*ais.Bucket, error) {
	if c.identity.Root || c.May(ViewCluster) != nil {
		return c.Buckets()
	}
	return slices.DeleteFunc(slices.Clone(c.gate.config.Buckets.Buckets()), c.reserved), nil
}

// AllowOwnKeys allows managing the access keys of the caller's own user. Narrowed credentials may not, because a new key
// would be free of their policy.
func (c *Caller) AllowOwnKeys() error {
	if c.identity.User == nil || len(c.narrowing()) > 0 {
		err := ais.NounErrorf(ais.Denied, ais.NounKey, "credentials with a policy of their own cannot manage access keys")
		return c.settle(manageOwnKeys, access.ByRestriction, err)
	}
	return c.NotDenied(manageOwnKeys, Resource{})
}

// NotDeniedIAM returns nil unless a policy denies one of some actions of IAM on an entity. No Allow of them counts.
func (c *Caller) NotDeniedIAM(on access.Entity, actions ...string) error {
	c.focus(Resource{})
	for _, action := range actions {
		c.ask(action, Resource{})
		if err := access.DeniedOn(&c.request, on); err != nil {
			return c.logDecision(err)
		}
	}
	return nil
}

// Expiry returns when the caller's key or temporary credentials stop working, or the zero time.
func (c *Caller) Expiry() (end time.Time) {
	if u := c.identity.User; u != nil {
		end = u.Limit.Expiry
	}
	if s := c.identity.Session; s != nil && (end.IsZero() || s.ExpiryUnix <= end.Unix()) {
		end = time.Unix(s.ExpiryUnix, 0)
	}
	return end
}
