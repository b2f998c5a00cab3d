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

	Anonymous       bool   `json:"anonymous,omitempty"`
	HasSessionToken bool   `json:"has_session_token,omitempty"`
	WebIdentityFile string `json:"web_identity_file,omitempty"`
	RoleARN         string `json:"role_arn,omitempty"`
	STSURL          string `json:"sts_url,omitempty"`
	VirtualHost     bool   `json:"virtual_host,omitempty"`
	Proxy           string `json:"proxy,omitempty"`
	HasProxyLogin   bool   `json:"has_proxy_login,omitempty"`
}

// RemoteCreate defines a remote. It has keys, is anonymous, or has a web identity file.
type RemoteCreate struct {
	Name      string `json:"name"`
	URL       string `json:"url"` // scheme, host and port
	Region    string `json:"region,omitempty"`
	CA        string `json:"ca,omitempty"` // PEM certificates to trust instead of the system's
	AccessKey string `json:"access_key"`
	SecretKey string `json:"secret_key"`
	Force     bool   `json:"force,omitempty"` // replace a remote of this name

	Anonymous       bool   `json:"anonymous,omitempty"`
	SessionToken    string `json:"session_token,omitempty"`     // of temporary keys
	WebIdentityFile string `json:"web_identity_file,omitempty"` // on each node; only a root key may name one
	RoleARN         string `json:"role_arn,omitempty"`
	STSURL          string `json:"sts_url,omitempty"`      // default: Amazon's STS for Amazon S3, or else URL
	VirtualHost     bool   `json:"virtual_host,omitempty"` // put the bucket in the host name
	Proxy           string `json:"proxy,omitempty"`        // scheme, host and port of an HTTP proxy
	ProxyLogin      string `json:"proxy_login,omitempty"`  // USER:PASSWORD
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

// RemoteBucketList is the buckets that the keys of a remote may see.
type RemoteBucketList struct {
	Buckets []string `json:"buckets"`
	MinIO   bool     `json:"minio"`
}

// RemoteBucket is the settings of a bucket of a remote.
type RemoteBucket struct {
	Settings   map[string]string `json:"settings"`   // the remote's documents, by S3 subresource; MinIO's quota is "quota"
	Unreadable map[string]string `json:"unreadable"` // the reasons, by the same names
	Omissions  []string          `json:"omissions"`  // what an import cannot read of the objects
}

// RemoteVersionPage is a part of what an import would copy. It has all versions of its keys.
type RemoteVersionPage struct {
	Versions []RemoteVersion `json:"versions"`
	Next     string          `json:"next,omitempty"` // the cursor of the next page
}

// RemoteVersion is a version or delete marker of a remote.
type RemoteVersion struct {
	Name         string    `json:"name"`
	Size         int64     `json:"size"`
	Modified     time.Time `json:"modified"`
	Deleted      bool      `json:"deleted,omitempty"`
	StorageClass string    `json:"storage_class,omitempty"` // unless it is STANDARD
	Obstacle     string    `json:"obstacle,omitempty"`      // why it cannot be imported
}

// RemoteUsers is the users, groups, policies and keys of a MinIO server, with their secrets.
type RemoteUsers struct {
	Export   []byte `json:"export"`             // the zip file that 'mc admin cluster iam export' writes
	Root     string `json:"root,omitempty"`     // the parent of root's service accounts in it, if the remote has root's key
	Withheld string `json:"withheld,omitempty"` // the account whose secret was removed, because it is the remote's own
}

// ImportLedger is what 'ais import' remembers of the users, groups, policies and keys that it has written.
type ImportLedger struct {
	Entries map[string]string `json:"entries,omitempty"`
}
