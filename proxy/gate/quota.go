package gate

import (
	"context"
	"maps"
	"strconv"

	"github.com/ais/ais"
)

func (g *Gate) defaultQuota() ais.Quota {
	if g.config.DefaultQuota == nil {
		return ais.Quota{}
	}
	return g.config.DefaultQuota()
}

// withQuota returns a bucket's properties with the limits of q.
func withQuota(properties map[string]string, q ais.Quota) map[string]string {
	if q == (ais.Quota{}) {
		return properties
	}
	all := map[string]string{}
	maps.Copy(all, properties)
	for name, limit := range map[string]int64{ais.PropertyQuotaBytes: q.Bytes, ais.PropertyQuotaObjects: q.Objects} {
		if limit > 0 {
			all[name] = strconv.FormatInt(limit, 10)
		}
	}
	return all
}

// QuotaKeeper is the optional part of Buckets that lets a quota outlast its bucket.
type QuotaKeeper interface {
	// KeepQuota limits the buckets that get a name from now on. The zero quota frees the name.
	KeepQuota(ctx context.Context, name string, q ais.Quota) error
}

// vacate is called before a bucket loses its name. If its quota is lower than that of a new bucket, the name keeps it,
// unless the caller could have lifted it.
func (c *Caller) vacate(b *ais.Bucket) error {
	keeper, ok := c.gate.config.Buckets.(QuotaKeeper)
	if !ok {
		return nil
	}
	has, fresh := b.Quota(), c.gate.defaultQuota()
	tighter := func(has, fresh int64) bool { return has > 0 && (fresh == 0 || has < fresh) }
	if !tighter(has.Bytes, fresh.Bytes) && !tighter(has.Objects, fresh.Objects) || c.Admin() == nil {
		has = ais.Quota{}
	}
	return keeper.KeepQuota(c.ctx, b.Name, has)
}
