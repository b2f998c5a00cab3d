package minioadmin

import (
	"encoding/json"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/policy/miniopolicy"
	"github.com/ais/ais/proxy/gate"
)

// describeCaller shows the caller's policies, and the buckets that ListBuckets would.
func describeCaller(r *request) (any, error) {
	v := r.view()
	name := r.shownUser(v, r.Identity.User.Name)
	document, err := r.impliedPolicy(v, r.Identity.User.Name)
	if err != nil {
		return nil, err
	}
	if r.Identity.Root {
		name = r.shownUser(v, standInName)
		document = miniopolicy.BuiltIn["consoleAdmin"]
	}
	buckets, err := r.Caller.Buckets()
	if err != nil && !ais.IsKind(err, ais.Denied) {
		return nil, err
	}
	usage, err := r.service.config.Cluster.UsageOf(r.ctx, r.Caller, buckets)
	if err != nil {
		return nil, err
	}
	shown := []object{}
	for i, b := range buckets {
		reads := r.Caller.Allow(gate.ListBucket, gate.Resource{Bucket: b}) == nil
		writes := r.Caller.Allow(gate.PutObject, gate.Resource{Bucket: b, Key: "*", New: true}) == nil
		shown = append(shown, object{"name": b.Name, "created": time.UnixMilli(b.CreatedUnix).UTC(), "size": usage[i].Bytes,
			"objects": usage[i].Objects, "access": object{"read": reads, "write": writes}})
	}
	return object{"AccountName": name, "Policy": json.RawMessage(document), "Buckets": shown}, nil
}
