package client

// Folder is a place that the caller may list.
type Folder struct {
	Bucket string `json:"bucket"`
	Prefix string `json:"prefix"` // "" for the whole bucket
}

// FolderList is the reply of GET /v1/whoami/folders.
type FolderList struct {
	Folders []Folder `json:"folders"`
}

// FolderActions is the reply of GET /v1/buckets/{bucket}/actions.
type FolderActions struct {
	Actions []string `json:"actions"` // the changes that the caller may be allowed below the prefix
}
