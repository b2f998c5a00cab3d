package control

import (
	"maps"

	"github.com/ais/ais"
)

// Every node holds the whole state in memory, and several encoded copies while it writes or sends a snapshot. These
// limits are checked when a command is proposed, never when it is applied, so a state that exceeds them still loads.
// Sizes are bytes in a snapshot.
const (
	bucketsMax       = 50_000
	bucketBytesMax   = 32 << 20
	identityBytesMax = 16 << 20 // users, groups, policies and access keys

	// Large buckets are refused earlier, so that they leave room for ordinary ones.
	largeBucket         = 16 << 10
	largeBucketBytesMax = 24 << 20

	// The cluster's own jobs are small, and limited by their number only.
	largeJob         = 1 << 10
	largeJobBytesMax = 8 << 20
)

// usage is the size of the parts of the state that clients can grow.
type usage struct {
	buckets, identities, jobs int
	copies                    copyCounts
	codes                     codeCounts
}

// usageAfter returns the usage of next, a state derived from v.
func (v *View) usageAfter(next *View) usage {
	u := v.usage
	for b, n := range changes(v.byID, next.byID) {
		u.buckets += n * encodedSize(b)
		u.copies[copiesOf(b.Policy)] += n
		u.codes.add(b.Policy, n)
	}
	u.identities += growth(v.users, next.users) + growth(v.groups, next.groups) + growth(v.policies, next.policies) + growth(v.keys, next.keys)
	u.jobs += growth(v.xactions, next.xactions)
	return u
}

// growth returns by how many bytes after is larger than before. It encodes only the items that they do not share.
func growth[T any](before, after []*T) (bytes int) {
	for item, n := range changes(before, after) {
		bytes += n * encodedSize(item)
	}
	return bytes
}

// changes returns 1 for each item that only after has, and -1 for each that only before has.
func changes[T any](before, after []*T) map[*T]int {
	if len(before) == len(after) && (len(after) == 0 || &before[0] == &after[0]) {
		return nil // the command left the list alone
	}
	for len(before) > 0 && len(after) > 0 && before[0] == after[0] {
		before, after = before[1:], after[1:]
	}
	for len(before) > 0 && len(after) > 0 && before[len(before)-1] == after[len(after)-1] {
		before, after = before[:len(before)-1], after[:len(after)-1]
	}
	added := map[*T]int{}
	for _, item := range before {
		added[item]--
	}
	for _, item := range after {
		added[item]++
	}
	maps.DeleteFunc(added, func(_ *T, n int) bool { return n == 0 })
	return added
}

func encodedSize(item any) int {
	b, _ := marshal(item) // EncodeSnapshot reports an item that cannot be encoded
	return len(b)
}

// CheckLimits refuses a command that would grow the state past a limit, with kind Invalid. pendingBytes is the size of
// the commands that are proposed and not yet applied; if the command fits only without them, the kind is Unavailable.
func CheckLimits(v *View, c Command, pendingBytes int) error {
	switch c := c.(type) {
	case BucketCreate, BucketUpdate, BucketThaw, GroupPut, PolicyPut, KeySwap, XactionCreate:
	case UserPut:
		if old, exists := v.User(c.User.Name); exists && c.User.Disabled && !old.Disabled {
			return nil // an administrator can always disable a user
		}
	case SiteChange:
		inner, _ := c.inner() // Check reports the error
		return CheckLimits(v, inner, pendingBytes)
	case KeyPut:
		if _, exists := v.Key(c.Key.AccessKey); exists || c.Key.Root {
			return nil // an administrator can always disable a key, or replace the root key
		}
	default:
		return nil
	}
	next, result, _ := v.Apply(v.index+1, c) // a refusal changes nothing, and comes again from the log
	fits := func(what string, before, after, limit int) error {
		switch {
		case after <= before || after+pendingBytes <= limit:
			return nil
		case after <= limit:
			return ais.Errorf(ais.Unavailable, "%s: near the limit, with other changes in progress", what)
		}
		return ais.Errorf(ais.Invalid, "%s would exceed the cluster's limit of %s: remove or shorten some first", what, FormatSize(int64(limit)))
	}
	switch {
	case len(next.byID) > max(len(v.byID), bucketsMax):
		return ais.Errorf(ais.Invalid, "the cluster has reached its limit of %d buckets", bucketsMax)
	case result.Bucket != nil && encodedSize(result.Bucket) > largeBucket:
		return fits("large bucket configurations", v.usage.buckets, next.usage.buckets, largeBucketBytesMax)
	case result.Bucket != nil:
		return fits("bucket configurations", v.usage.buckets, next.usage.buckets, bucketBytesMax)
	case result.Xaction != nil && encodedSize(result.Xaction) > largeJob:
		return fits("jobs with long parameters", v.usage.jobs, next.usage.jobs, largeJobBytesMax)
	}
	return fits("users, groups, policies and access keys", v.usage.identities, next.usage.identities, identityBytesMax)
}
