package api

import "time"

// Remote is an S3 endpoint outside the cluster. Its keys are never shown.
type Remote struct {
	Name    string    `json:"name"`
	URL     string    `json:"url"`
	Region  string    `json:"region,omitempty"`
	CA      string    `json:"ca,omitempty"` // PEM certificates
	Created time.Time `json:"created"`
	UsedBy  []string  `json:"used_by"` // "bucket NAME" and "job ID"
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
