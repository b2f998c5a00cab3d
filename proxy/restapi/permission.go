package restapi

import (
	"bytes"
	"maps"
	"net/http"
	"strconv"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/xact"
)

func (needed right) allow(c *gate.Caller) error {
	switch needed {
	case ownCheck, noCaller:
		return nil
	case rootKey:
		return c.Root()
	case administrators:
		return c.Admin()
	}
	return c.May(string(needed))
}

func (rt *route) serve(h *Handler, w http.ResponseWriter, r *http.Request) error {
	if err := rt.right.allow(askedOf(r).caller); err != nil {
		return err
	}
	if r.Header.Get("If-Match") != "" && rt.takes&ifMatch == 0 {
		return unsupported("If-Match")
	}
	if rt.takes&noBody != 0 {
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
