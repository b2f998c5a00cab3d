package client

import "time"

// Caller is who made a request, and what they may administer.
type Caller struct {
	User      string `json:"user"`
	ID        string `json:"id"`
	ARN       string `json:"arn"`
	AccessKey string `json:"access_key"`
	Root      bool   `json:"root"`
	// Actions are those of administration, such as "ais-admin:ViewCluster". An ordinary user has none.
	Actions []string   `json:"actions"`
	OwnKeys bool       `json:"own_keys"`          // the caller may manage the access keys of its user
	Expires *time.Time `json:"expires,omitempty"` // when the credentials stop working

	QuotaBytes   int64      `json:"quota_bytes,omitempty"`
	QuotaObjects int64      `json:"quota_objects,omitempty"`
	Usage        *UserUsage `json:"usage,omitempty"` // of a user with a quota
}

// UserUsage is what counts against a user's quota: the sum of the buckets that the user owns.
type UserUsage struct {
	Bytes       int64 `json:"bytes"` // of all versions and open uploads
	Objects     int64 `json:"objects"`
	Approximate bool  `json:"approximate"`
	OverQuota   bool  `json:"over_quota"` // at or above a limit
}
