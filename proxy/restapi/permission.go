package restapi

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"net/http"
	"strconv"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/bulk"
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
	guarded.DefaultQuota = func() ais.Quota { return c.State.View().Config().DefaultQuota() }
	if c.Source != nil {
		guarded.Source = c.Source.Open
	}
	guarded.Parts, _ = c.Uploads.(gate.Parts)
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
	guarded.Snapshots = c.Snapshots
	c.Snapshots = nil
	return gate.New(guarded)
}

// userRoutes are the control routes that any caller may use, or whose handlers decide. A route that is in none of
// these tables needs gate.Administer.
var userRoutes = map[string]bool{
	"GET /v1/buckets": true, "POST /v1/buckets": true,
	"GET /v1/buckets/{bucket}": true, "PATCH /v1/buckets/{bucket}": true, "DELETE /v1/buckets/{bucket}": true,
	"GET /v1/buckets/{bucket}/changes": true, "GET /v1/buckets/{bucket}/usage": true, "GET /v1/buckets/{bucket}/replication": true,
	"GET /v1/buckets/{bucket}/archive": true, "GET /v1/buckets/{bucket}/pairing": true, "PUT /v1/buckets/{bucket}/pairing": true,
	"POST /v1/buckets/{bucket}/pairing": true, "GET /v1/buckets/{bucket}/retained": true,

	"GET /v1/removed-buckets": true, "POST /v1/buckets/{bucket}/undelete": true,
	"GET /v1/buckets/{bucket}/grants": true, "POST /v1/buckets/{bucket}/grants": true, "POST /v1/buckets/{bucket}/grants/revoke": true,
	"GET /v1/buckets/{bucket}/public": true, "PUT /v1/buckets/{bucket}/public": true,

	"GET /v1/buckets/{bucket}/snapshots": true, "POST /v1/buckets/{bucket}/snapshots": true, "DELETE /v1/buckets/{bucket}/snapshots/{snapshot}": true,
	"GET /v1/buckets/{bucket}/rollback": true, "POST /v1/buckets/{bucket}/rollback": true,

	"GET /v1/buckets/{bucket}/sizes": true, "POST /v1/buckets/{bucket}/bulk": true, "POST /v1/buckets/{bucket}/bulk/{id}/stop": true,
	"GET /v1/parse": true,

	"GET /v1/cluster": true, "GET /v1/cluster/map": true,
	"GET /v1/cluster/nodes/{node}/moves": true, "GET /v1/cluster/nodes/{node}/losses": true,
	"GET /v1/config": true, "GET /v1/nodes/{node}/config": true, "GET /v1/nodes/{node}/mountpaths": true,
	"GET /v1/xactions": true, "GET /v1/xactions/kinds": true, "GET /v1/xactions/{id}": true,
	"POST /v1/tokens": true, "GET /v1/whoami": true, "GET /v1/whoami/folders": true,
	"GET /v1/keys": true, "POST /v1/keys": true, "PATCH /v1/keys/{key}": true, "DELETE /v1/keys/{key}": true, "POST /v1/keys/{key}/rotate": true,
}

// routeActions are the routes that a role below admin can have.
var routeActions = map[string]string{
	"GET /v1/cluster/performance": gate.ViewCluster, "GET /v1/remotes": gate.ViewCluster, "GET /v1/remotes/{remote}/settings": gate.ViewCluster,
	"GET /v1/devices": gate.ViewCluster, "GET /v1/devices/{device}": gate.ViewCluster,

	"GET /v1/cluster/performance/history": gate.ViewCluster, "GET /v1/cluster/ok-to-stop": gate.ViewCluster,

	"GET /v1/nodes/{node}/log": gate.ViewLogs, "GET /v1/nodes/{node}/runtime": gate.ViewLogs, "GET /v1/cluster/top": gate.ViewLogs,

	"GET /v1/identity": gate.ViewUsers, "GET /v1/users": gate.ViewUsers, "GET /v1/users/{user}": gate.ViewUsers, "GET /v1/groups": gate.ViewUsers,
	"GET /v1/policies": gate.ViewUsers, "GET /v1/policies/{policy}": gate.ViewUsers, "GET /v1/access": gate.ViewUsers,

	"POST /v1/cluster/nodes/{node}/maintenance": gate.ManageNodes, "POST /v1/cluster/nodes/{node}/activate": gate.ManageNodes,
	"POST /v1/cluster/nodes/{node}/decommission": gate.ManageNodes, "POST /v1/cluster/nodes/{node}/primary": gate.ManageNodes,
	"POST /v1/cluster/nodes/{node}/forget": gate.ManageNodes, "POST /v1/cluster/finalize": gate.ManageNodes,

	"POST /v1/nodes/{node}/mountpaths/{verb}": gate.ManageDisks,

	"POST /v1/xactions": gate.ManageJobs, "POST /v1/xactions/{id}/stop": gate.ManageJobs, "GET /v1/cluster/audit": gate.ManageJobs,

	"PATCH /v1/config": gate.ChangeConfig, "PATCH /v1/nodes/{node}/config": gate.ChangeConfig,
}

// rootRoutes reveal secret keys, or can bring back revoked ones. No policy allows them.
var rootRoutes = map[string]bool{
	"GET /v1/cluster/export": true, "POST /v1/cluster/force-new": true, "GET /v1/site-settings": true, "POST /v1/site-settings": true,
	"PUT /v1/remotes/{remote}/settings": true, "DELETE /v1/remotes/{remote}/settings": true, "GET /v1/remotes/{remote}/users": true,
}

func allowRoute(c *gate.Caller, name string) error {
	switch {
	case userRoutes[name]:
		return nil
	case rootRoutes[name]:
		return c.Root()
	}
	return c.May(cmp.Or(routeActions[name], gate.Administer))
}

func (rt *route) serve(h *Handler, w http.ResponseWriter, r *http.Request) error {
	if !isLoginPath(rt.pattern) { // a sign-in has no caller
		if err := allowRoute(askedOf(r).caller, rt.method+" "+rt.pattern); err != nil {
			return err
		}
	}
	if r.Header.Get("If-Match") != "" && !conditionalRoutes[rt.method+" "+rt.pattern] {
		return unsupported("If-Match")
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
	return gate.HTTPFact(a.ctx, &a.identity, httpserver.Began(a.ctx), key)
}

// mayList reports whether a caller may learn of a bucket from the cluster's status.
func (h *Handler) mayList(c *gate.Caller, bucket string) bool {
	if bucket == "" || c.May(gate.ViewCluster) == nil {
		return true
	}
	b, err := h.gate.Bucket(bucket)
	return err == nil && c.Allow(gate.ListBucket, gate.Resource{Bucket: b}) == nil
}

// showJobTo reports whether a caller may see a job, and removes what may name keys or other buckets.
func (h *Handler) showJobTo(c *gate.Caller, x *api.Xaction) bool {
	if c.May(gate.ViewCluster) == nil || x.Kind == bulk.Name && c.HasStarted(x.Parameters) {
		return true
	}
	if x.Bucket == "" || h.ofRemovedBucket(x) || !h.mayList(c, x.Bucket) && !followsRollback(h.gate, c, x) {
		return false
	}
	const withheld = "the reason is shown to administrators only"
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
	return true
}

// showDisksTo returns a copy of disks. Paths, the texts that may quote them, and the keys of damaged objects need ViewCluster.
func showDisksTo(c *gate.Caller, disks []api.Mountpath) []api.Mountpath {
	shown := append([]api.Mountpath{}, disks...)
	if c.May(gate.ViewCluster) == nil {
		return shown
	}
	for i := range shown {
		p := &shown[i]
		if p.Reopening != nil {
			p.Reopening = &api.Reopening{Phase: p.Reopening.Phase, Percent: p.Reopening.Percent}
		}
		if p.Path, p.Error, p.Shortage = "", "", ""; p.Inspection != nil {
			p.Inspection = new(*p.Inspection)
			p.Inspection.Objects, p.Inspection.Warning = nil, ""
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
