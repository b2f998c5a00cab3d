package gate

import (
	"maps"
	"strconv"

	"github.com/ais/ais"
)

// quotaTries is how often a change of a quota begins again because another change of the bucket has overtaken it.
const quotaTries = 5

// SetQuota gives b the limits that are not nil. A limit of 0 is none. It leaves the map of properties alone, since others read it.
func SetQuota(b *ais.Bucket, bytes, objects *int64) error {
	for property, limit := range map[string]*int64{ais.PropertyQuotaBytes: bytes, ais.PropertyQuotaObjects: objects} {
		if limit == nil {
			continue
		}
		if *limit < 0 {
			return ais.Errorf(ais.Invalid, "%s %d: want a positive limit, or 0 for none", property, *limit)
		}
		properties := map[string]string{}
		maps.Copy(properties, b.Properties)
		delete(properties, property)
		if *limit > 0 {
			properties[property] = strconv.FormatInt(*limit, 10)
		}
		b.Properties = properties
	}
	return nil
}

// Quota returns the quota of a bucket that the caller may describe.
func (c *Caller) Quota(bucket string) (ais.Quota, error) {
	b, err := c.gate.Bucket(bucket)
	if err != nil {
		return ais.Quota{}, err
	}
	if err := c.AllowDescribe(b); err != nil {
		return ais.Quota{}, err
	}
	return b.Quota(), nil
}

// ChangeQuota limits the bytes of a bucket, by the rules of UpdateBucket.
func (c *Caller) ChangeQuota(bucket string, bytes int64) error {
	for try := 1; ; try++ {
		old, err := c.gate.Bucket(bucket)
		if err != nil {
			return err
		}
		if err := c.Precheck(ChangeBucket, Resource{Bucket: old}); err != nil {
			return err
		}
		changed := *old
		if err := SetQuota(&changed, &bytes, nil); err != nil {
			return err
		}
		_, err = c.UpdateBucket(old, changed, ChangeBucket)
		if !ais.IsKind(err, ais.Precondition) || try == quotaTries {
			return err
		}
	}
}
