package control

import (
	"maps"
	"slices"
	"strconv"

	"github.com/ais/ais"
)

// KindQuotaKeep is the kind of QuotaKeep.
const KindQuotaKeep Kind = "quota.keep"

const keptQuotasMax = 10_000 // part of apply; the oldest is dropped

// QuotaKeep limits every bucket that gets a name from now on, by creation or by a rename. Without limits, it frees the name.
type QuotaKeep struct {
	Bucket  string `json:"bucket"`
	Bytes   int64  `json:"bytes,omitempty"`
	Objects int64  `json:"objects,omitempty"`
}

// Kind implements Command.
func (QuotaKeep) Kind() Kind { return KindQuotaKeep }

func (c QuotaKeep) check() error {
	if c.Bytes < 0 || c.Objects < 0 {
		return ais.NounErrorf(ais.Invalid, ais.NounBucket, "bucket %q: a quota must be positive, or 0 for none", c.Bucket)
	}
	return nil
}

func (c QuotaKeep) apply(next *View, _ ais.ControlIndex) (Result, error) {
	kept := slices.DeleteFunc(slices.Clone(next.keptQuotas), func(k QuotaKeep) bool { return k.Bucket == c.Bucket })
	if c.Bytes > 0 || c.Objects > 0 {
		kept = append(kept, c)
	}
	next.keptQuotas = kept[max(len(kept)-keptQuotasMax, 0):]
	return Result{}, nil
}

// KeptQuota returns the limits that a bucket gets with a name.
func KeptQuota(v *View, bucket string) ais.Quota {
	for _, k := range v.keptQuotas {
		if k.Bucket == bucket {
			return ais.Quota{Bytes: k.Bytes, Objects: k.Objects}
		}
	}
	return ais.Quota{}
}

// inheritQuota lowers the quota of a bucket that has just got its name. The name keeps the limits, because a delete
// that was authorized for the previous bucket may still remove this one.
func inheritQuota(v *View, b *ais.Bucket) {
	lower := func(property string, has, kept int64) {
		if kept > 0 && (has == 0 || has > kept) {
			properties := map[string]string{} // the old ones are shared
			maps.Copy(properties, b.Properties)
			properties[property] = strconv.FormatInt(kept, 10)
			b.Properties = properties
		}
	}
	has, kept := b.Quota(), KeptQuota(v, b.Name)
	lower(ais.PropertyQuotaBytes, has.Bytes, kept.Bytes)
	lower(ais.PropertyQuotaObjects, has.Objects, kept.Objects)
}
