package client

import "time"

// RemovedBucket is a bucket with undo that was removed, and whose data the cluster still holds.
type RemovedBucket struct {
	ID        string    `json:"id"`
	Name      string    `json:"name"` // another bucket may have it by now
	OwnerName string    `json:"owner_name"`
	Created   time.Time `json:"created"`
	Removed   time.Time `json:"removed"`
	KeptUntil time.Time `json:"kept_until,omitzero"` // zero once its data is being deleted
	Usage     *Usage    `json:"usage,omitempty"`
}

// RemovedBucketList is the removed buckets that the caller may know of.
type RemovedBucketList struct {
	Buckets []RemovedBucket `json:"buckets"`
}

// BucketUndelete brings back a removed bucket.
type BucketUndelete struct {
	ID   string `json:"id,omitempty"`   // needed if several removed buckets had the name
	Name string `json:"name,omitempty"` // "": the name that it had
}

// BucketErase deletes a removed bucket for good.
type BucketErase struct {
	ID string `json:"id,omitempty"` // needed if several removed buckets had the name
}
