package gate

import (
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

// allowVacate refuses to free a bucket's name if the caller could then create it again with a higher quota.
func (c *Caller) allowVacate(b *ais.Bucket) error {
	has, fresh := b.Quota(), c.gate.defaultQuota()
	tighter := func(has, fresh int64) bool { return has > 0 && (fresh == 0 || has < fresh) }
	if !tighter(has.Bytes, fresh.Bytes) && !tighter(has.Objects, fresh.Objects) || c.Admin() == nil {
		return nil
	}
	if c.decide(createBucket, Resource{Bucket: &ais.Bucket{Name: b.Name}}) != nil && !c.conditional {
		return nil
	}
	return ais.NounErrorf(ais.Denied, ais.NounPolicy, "bucket %q has a lower quota than a new bucket gets, so only an administrator may delete or rename it", b.Name)
}
