package sitelink

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"maps"
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feed"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/siteorder"
)

// Pairing is what one side tells the other about its bucket.
type Pairing struct {
	Site siteorder.Site `json:"site,string"`
	// Peer is the bucket that this one replicates to, if that is known.
	Peer    siteorder.Site `json:"peer,string"`
	Current bool           `json:"current"` // it sends only current objects there, through S3
	// Founder is the one site whose versions from before the pairing the bucket may have. The ids of such versions
	// cannot be compared with those of another site.
	Founder siteorder.Site `json:"founder,string"`
	// Losses changes when the bucket may have lost data.
	Losses    string `json:"losses"`
	Paired    bool   `json:"paired"`
	Versioned bool   `json:"versioned"`
	Locks     bool   `json:"locks"`

	Receipts bool   `json:"receipts,omitempty"` // the bucket takes inquiries from the key that has asked
	Forwards bool   `json:"forwards,omitempty"` // it has a destination
	Policy   string `json:"policy,omitempty"`   // PolicyOf the bucket
}

// Lister lists a bucket on all targets.
type Lister interface {
	List(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error)
}

// SiteOf returns the identity of a bucket.
func SiteOf(v *control.View, b *ais.Bucket) siteorder.Site {
	sum := sha256.Sum256(fmt.Append(nil, uint64(v.Cluster().ID), uint64(b.ID), b.CreatedUnix))
	return siteorder.Site(binary.LittleEndian.Uint64(sum[:]))
}

// LossesOf returns Pairing.Losses.
func LossesOf(v *control.View, b *ais.Bucket) string { return feed.Losses(b, v.Map().Generation()) }

// NotedLoss returns the part of Pairing.Losses that changes when disks have gone back or were lost.
func NotedLoss(losses string) string {
	fields := strings.Fields(losses)
	return strings.Join(fields[min(len(fields), 2):], " ")
}

// PolicyOf returns a digest of what a bucket forbids its clients, or "" if there is nothing. It omits the bucket's name.
func PolicyOf(b *ais.Bucket) string {
	const arn = "arn:aws:s3:::"
	policy := strings.ReplaceAll(b.Properties[access.PolicyProperty], arn+b.Name, arn)
	block := b.Properties[access.BlockProperty]
	if policy == "" && block == "" {
		return ""
	}
	return digestOf(fmt.Appendf(nil, "%q %q", policy, block))
}

// PolicyParameter carries PolicyOf the sending bucket in an S3 request. S3 ignores query parameters that begin with x-.
const PolicyParameter = "x-ais-policy"

// Admit spares a change the bucket's policy if the sender has the same one, which has judged the client that made it.
func Admit(who Rights, b *ais.Bucket, policy string) {
	if policy != "" && policy == PolicyOf(b) {
		who.Vouch()
	}
}

func identify(v *control.View, b *ais.Bucket) Pairing {
	return Pairing{Site: SiteOf(v, b), Losses: LossesOf(v, b), Paired: b.Paired(), Versioned: b.Versioning != ais.VersioningOff}
}

// Describe returns the identity and the settings of a bucket.
func Describe(ctx context.Context, v *control.View, objects Lister, b *ais.Bucket) (Pairing, error) {
	p := identify(v, b)
	if _, p.Locks = b.ObjectLock(); p.Paired {
		founder, err := strconv.ParseUint(b.Properties[ais.PropertyPaired], 16, 64)
		p.Founder = siteorder.Site(founder)
		return p, err
	}
	page, err := objects.List(ctx, &ais.ListRequest{Bucket: b, Versions: true, Limit: 1})
	if err == nil && (len(page.Entries) > 0 || page.Truncated) {
		p.Founder = p.Site
	}
	return p, err
}

// Obstacle says why a bucket cannot send its versions to another, or returns "".
func Obstacle(from, to Pairing) string {
	switch {
	case from.Site == to.Site:
		return "the destination is the bucket itself"
	case to.Versioned && !from.Versioned:
		return "only the destination has versioning"
	case from.Versioned && from.Founder != 0 && to.Founder != 0 && from.Founder != to.Founder:
		return "both buckets had versions of their own before they were paired"
	}
	return ""
}

// Serves reports whether a bucket can take the versions of another without a change of its settings.
func (p Pairing) Serves(from Pairing) bool {
	return p.Paired && (p.Versioned || !from.Versioned) && (p.Locks || !from.Locks) && (p.Founder != 0 || from.Founder == 0)
}

// Paired returns a copy of a bucket that is paired. Its feed is on, which keeps the tombstones that stop a late copy.
func Paired(b ais.Bucket, founder siteorder.Site) ais.Bucket {
	feed.Set(&b, true, time.Now())
	b.Properties = maps.Clone(b.Properties)
	b.Properties[ais.PropertyPaired] = strconv.FormatUint(uint64(founder), 16)
	return b
}

// Status returns the state of a bucket to another site.
func (r *Receiver) Status(ctx context.Context, who Rights, b *ais.Bucket) (Pairing, error) {
	if err := who.AllowStatus(b); err != nil {
		return Pairing{}, err
	}
	p, err := Describe(ctx, r.View(), r.Objects, b)
	r.complete(&p, who, b)
	return p, err
}

// complete adds what only the receiver of a request tells.
func (r *Receiver) complete(p *Pairing, who Rights, b *ais.Bucket) {
	v := r.View()
	p.Peer, p.Current = r.Peer(v, b)
	p.Receipts = who.AllowReceipt(b) == nil
	p.Forwards = b.ReplicatesTo() != ""
	p.Policy = PolicyOf(b)
}

// Pair prepares a bucket for the versions of another, and returns its new state.
func (r *Receiver) Pair(ctx context.Context, who Rights, b *ais.Bucket, from Pairing) (Pairing, error) {
	Admit(who, b, from.Policy)
	own, err := r.Status(ctx, who, b)
	if err != nil {
		return own, err
	}
	next := Paired(*b, cmp.Or(own.Founder, from.Founder))
	if from.Versioned && !own.Versioned || from.Locks && !own.Locks {
		next.Versioning = ais.VersioningEnabled
	}
	if from.Locks && !own.Locks {
		next.Properties[ais.PropertyObjectLock] = ais.ObjectLock{}.String()
	}
	switch err, why := who.AllowPairing(b, &next), Obstacle(from, own); {
	case err != nil:
		return own, err
	case from.Site == 0 || why != "":
		return own, ais.Errorf(ais.Invalid, "cannot pair bucket %q: %s", b.Name, cmp.Or(why, "the request names no site"))
	case b.Retains():
		return own, ais.Errorf(ais.Invalid, "cannot pair bucket %q: it has undo or snapshots", b.Name)
	case own.Serves(from):
		return own, nil
	}
	if b, err = r.UpdateBucket(ctx, next); err != nil {
		return own, err
	}
	return r.Status(ctx, who, b)
}
