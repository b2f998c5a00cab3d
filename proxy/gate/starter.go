package gate

import (
	"slices"
	"strconv"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/policy"
)

// The entries of Recorded that identify the starter of a job. None is a secret: they cannot sign a request.
const (
	starterUser   = "starter_user"   // canonical id
	starterKey    = "starter_key"    // access key id; for temporary credentials that of their parent
	starterExpiry = "starter_expiry" // of temporary credentials, in Unix seconds
	starterPolicy = "starter_policy" // their session policy

	starterFingerprint = "starter_fingerprint" // of starterKey
)

// RecordStarter saves who the caller is and how it connected, for a job that acts on a bucket with its permissions.
func (c *Caller) RecordStarter(b *ais.Bucket) (Recorded, error) {
	id := c.identity
	if id.User == nil {
		return nil, denied()
	}
	rules, err := c.gate.config.Judge.Rules(b)
	if err != nil {
		return nil, err
	}
	r := c.Record()
	// These differ between requests, and would keep a repeated request from joining the job of the first.
	policies := append(slices.Clip(id.User.Policies), rules.Policy, c.request.Session, id.User.Limit.Policy)
	for _, key := range [...]string{"s3:signatureage", "s3:x-amz-content-sha256", "s3:if-match", "s3:if-none-match"} {
		asks := func(p *policy.Policy) bool { return p != nil && p.Asks(key) }
		if v := c.facts.Fact(key); len(v) > 0 && slices.ContainsFunc(policies, asks) {
			r[key] = v[0]
		}
	}
	if s := id.Session; s != nil {
		r[starterUser], r[starterKey], r[starterExpiry] = id.User.ID, s.Parent, strconv.FormatInt(s.ExpiryUnix, 10)
		if s.Policy != nil {
			r[starterPolicy] = s.Document
		}
	} else if !id.Root {
		r[starterUser], r[starterKey] = id.User.ID, id.AccessKey
	}
	if fingerprint := id.User.KeyFingerprint(r[starterKey]); fingerprint != "" {
		r[starterFingerprint] = fingerprint
	}
	return r, nil
}

// IsStarter reports whether RecordStarter has saved the caller's access key, with all the permissions of that key.
func (c *Caller) IsStarter(r Recorded) bool {
	id := c.identity
	return id.User != nil && id.Session == nil && r[starterUser] == id.User.ID && r[starterKey] == id.AccessKey
}

// HasStarted is IsStarter, but also accepts temporary credentials that have the same parent and session policy.
func (c *Caller) HasStarted(r Recorded) bool {
	s := c.identity.Session
	if s == nil || c.identity.User == nil {
		return c.IsStarter(r)
	}
	return r[starterUser] == c.identity.User.ID && r[starterKey] == s.Parent && (s.Policy == nil || r[starterPolicy] == s.Document)
}

// BecomeStarter changes the caller of a job to the identity that RecordStarter saved, with its current policies. It
// fails once the credentials are revoked or expired. A job that a root key started stays root.
func (c *Caller) BecomeStarter(r Recorded) error {
	user, ok := r[starterUser]
	if !ok {
		return nil
	}
	c.Reset(c.ctx, auth.Identity{}, r, c.now) // no failure below may leave the caller as root
	id := auth.Identity{AccessKey: r[starterKey], User: &access.User{ID: user}}
	id.User.KeyFingerprints = map[string]string{id.AccessKey: r[starterFingerprint]}
	if text, temporary := r[starterExpiry]; temporary {
		expiry, err := strconv.ParseInt(text, 10, 64)
		if err != nil {
			return denied()
		}
		id.Session = &auth.Session{Parent: r[starterKey], ExpiryUnix: expiry}
		if document, limited := r[starterPolicy]; limited {
			if id.Session.Policy, err = policy.Parse([]byte(document)); err != nil {
				return denied()
			}
		}
	}
	c.identity = id
	return c.Renew(c.now)
}
