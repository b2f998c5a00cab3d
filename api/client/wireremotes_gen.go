// Code generated from api/wireremotes.go by "go generate ./api"; DO NOT EDIT.

package client

import "time"

// Remote is an S3 endpoint outside the cluster. Its keys are never shown.
type Remote struct {
	Name    string    `json:"name"`
	URL     string    `json:"url"`
	Region  string    `json:"region,omitempty"`
	CA      string    `json:"ca,omitempty"` // PEM certificates
	Created time.Time `json:"created"`
	UsedBy  []string  `json:"used_by"` // "bucket NAME", "job ID" and "site settings"
}

// RemoteCreate defines a remote.
type RemoteCreate struct {
	Name      string `json:"name"`
	URL       string `json:"url"` // scheme, host and port
	Region    string `json:"region,omitempty"`
	CA        string `json:"ca,omitempty"` // PEM certificates to trust instead of the system's
	AccessKey string `json:"access_key"`
	SecretKey string `json:"secret_key"`
	Force     bool   `json:"force,omitempty"` // replace a remote of this name
}

// RemoteList is all remotes by name.
type RemoteList struct {
	Remotes []Remote `json:"remotes"`
}

// SiteSettings says whether users and bucket settings reach a remote. All but State describes the last comparison.
type SiteSettings struct {
	Remote       string        `json:"remote"`
	State        string        `json:"state"`           // "off", "syncing", "synced" or "failing"
	Error        string        `json:"error,omitempty"` // why the comparison did not finish
	FailingSince time.Time     `json:"failing_since,omitzero"`
	Failed       []SiteFinding `json:"failed"` // the first 100
	FailedCount  int           `json:"failed_count"`
	Skipped      []SiteFinding `json:"skipped"` // the first 100 of the items that differ by design
	SkippedCount int           `json:"skipped_count"`
}

// SiteFinding is an item that differs between two sites.
type SiteFinding struct {
	Item   string `json:"item"` // such as user/alice or bucket/photos/cors
	Reason string `json:"reason"`
}

// SiteSettingsRequest holds the options for one comparison.
type SiteSettingsRequest struct {
	Overwrite []string `json:"overwrite,omitempty"` // items to take over from the remote, or "all"
	Force     bool     `json:"force,omitempty"`     // send although this cluster was restored from an older state
}
