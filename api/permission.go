package api

import (
	"bytes"
	"context"
	"maps"
	"net/http"
	"strconv"

	"github.com/ais/ais"
	"github.com/ais/ais/access"
	"github.com/ais/ais/control"
	"github.com/ais/ais/front"
	"github.com/ais/ais/internal/request/gate"
	"github.com/ais/ais/xact"
)

// Judge decides who may do what; *access.Judge is one. The rules are those of the S3 front.
type Judge interface {
	Allow(*access.Request) error
}

// allowOnly completes a Judge that cannot report a bucket's rules.
type allowOnly struct {
	Judge
	rules *access.Judge
}

func (a allowOnly) Rules(b *ais.Bucket) (*access.Rules, error) { return a.rules.Rules(b) }

// takeStores moves the stores out of c and behind a gate.
func takeStores(c *Config) *gate.Gate {
	judge, ok := c.Judge.(gate.Judge)
	if !ok {
		judge = allowOnly{c.Judge, access.NewJudge(access.BucketOwnerEnforced)}
	}
	guarded := gate.Config{Objects: c.Objects, Uploads: c.Uploads, Buckets: c.Buckets, Feed: c.Feed, Encrypt: c.Encryption.Encrypt, Judge: judge, Users: c.Users,
		Region: c.State.View().Config().Get(control.S3Region).Text()}
	if c.Source != nil {
		guarded.Source = c.Source.Open
	}
	if store, ok := c.Objects.(interface {
		Amend(context.Context, *ais.AmendRequest) (*ais.Object, error)
	}); ok {
		guarded.Amend = store.Amend
	}
	if store, ok := c.Source.(interface {
		DeleteAll(context.Context, []*ais.DeleteRequest) []ais.DeleteOutcome
	}); ok {
		guarded.DeleteAll = store.DeleteAll
	}
	c.Objects, c.Uploads, c.Buckets, c.Source = nil, nil, nil, nil
	c.Feed = nil
	return gate.New(guarded)
}

// userRoutes are the control routes that need no root key. A route that is not listed is for root only.
var userRoutes = map[string]bool{
	"GET /v1/buckets": true, "POST /v1/buckets": true,
	"GET /v1/buckets/{bucket}": true, "PATCH /v1/buckets/{bucket}": true, "DELETE /v1/buckets/{bucket}": true,
	"GET /v1/buckets/{bucket}/changes": true, "GET /v1/buckets/{bucket}/usage": true, "GET /v1/buckets/{bucket}/replication": true,
	"GET /v1/buckets/{bucket}/archive": true, "GET /v1/buckets/{bucket}/pairing": true, "PUT /v1/buckets/{bucket}/pairing": true,

	"GET /v1/cluster": true, "GET /v1/cluster/map": true,
	"GET /v1/cluster/nodes/{node}/moves": true, "GET /v1/cluster/nodes/{node}/losses": true,
	"GET /v1/config": true, "GET /v1/nodes/{node}/config": true, "GET /v1/nodes/{node}/mountpaths": true,
	"GET /v1/xactions": true, "GET /v1/xactions/kinds": true, "GET /v1/xactions/{id}": true,
	"POST /v1/tokens": true,
}

func (rt *route) serve(h *Handler, w http.ResponseWriter, r *http.Request) error {
	if !userRoutes[rt.method+" "+rt.pattern] {
		if err := askedOf(r).caller.Admin(); err != nil {
			return err
		}
	}
	if rt.bodiless() {
		if err := checkNoBody(r); err != nil {
			return err
		}
	}
	return rt.control(h, w, r)
}

// Fact implements gate.Facts.
func (a *asked) Fact(key string) []string {
	switch {
	case key == "s3:if-match", key == "s3:if-none-match", key == "s3:x-amz-content-sha256":
		return gate.One(string(bytes.Join(a.ctx.Request.Header.PeekAll(key[len("s3:"):]), []byte(","))))
	case a.listing == nil:
	case key == "s3:prefix":
		return []string{a.listing.Prefix}
	case key == "s3:delimiter":
		return gate.One(a.listing.Delimiter)
	case key == "s3:max-keys":
		return gate.One(strconv.Itoa(a.listing.Limit))
	}
	return gate.HTTPFact(a.ctx, &a.identity, front.Began(a.ctx), key)
}

// mayList reports whether a caller may learn of a bucket from the cluster's status.
func (h *Handler) mayList(c *gate.Caller, bucket string) bool {
	if bucket == "" || c.Admin() == nil {
		return true
	}
	b, err := h.gate.Bucket(bucket)
	return err == nil && c.Allow(gate.ListBucket, gate.Resource{Bucket: b}) == nil
}

// showJobTo reports whether a caller may see a job, and removes what may name keys or other buckets.
func (h *Handler) showJobTo(c *gate.Caller, x *Xaction) bool {
	if c.Admin() == nil {
		return true
	}
	const withheld = "the reason is shown to root only"
	withhold := func(text *string) {
		if *text != "" {
			*text = withheld
		}
	}
	x.Parameters = nil
	withhold(&x.Why)
	withhold(&x.Error)
	for i := range x.Parts {
		withhold(&x.Parts[i].Error)
	}
	return !h.ofRemovedBucket(x) && h.mayList(c, x.Bucket)
}

// showDisksTo returns a copy of disks. Only root learns the keys of damaged objects.
func showDisksTo(c *gate.Caller, disks []Mountpath) []Mountpath {
	shown := append([]Mountpath{}, disks...)
	for i := range shown {
		if p := &shown[i]; p.Inspection != nil && c.Admin() != nil {
			p.Inspection = new(*p.Inspection)
			p.Inspection.Objects = nil
		}
	}
	return shown
}

// recordStarter adds to a job on objects how its starter was connected, if a bucket policy may depend on that.
func recordStarter(c *gate.Caller, view *control.View, x *control.Xaction) {
	if k, ok := xact.Lookup(x.Kind); !ok || !k.Authorized {
		return
	}
	for _, id := range [...]ais.BucketID{x.Scope.Bucket, xact.OtherBucket(x)} {
		if b, ok := view.BucketByID(id); ok && b.Properties[access.PolicyProperty] != "" {
			parameters := c.Record()
			maps.Copy(parameters, x.Parameters)
			x.Parameters = parameters
		}
	}
}
