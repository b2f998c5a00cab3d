package gate

import (
	"maps"
	"strconv"

	"github.com/ais/ais"
)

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

// vacate is called before a bucket loses its name. If its quota is lower than that of a new bucket, the name keeps it,
// unless the caller could have lifted it.
func (c *Caller) vacate(b *ais.Bucket) error {
	has, fresh := b.Quota(), c.gate.config.DefaultQuota()
	tighter := func(has, fresh int64) bool { return has > 0 && (fresh == 0 || has < fresh) }
	if !tighter(has.Bytes, fresh.Bytes) && !tighter(has.Objects, fresh.Objects) || c.Admin() == nil {
		has = ais.Quota{}
	}
	return c.gate.config.Buckets.KeepQuota(c.ctx, b.Name, has)
}
