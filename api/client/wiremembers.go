package client

// Member is a regular file inside a shard, which is an object that holds a tar, tar.gz or zip archive.
type Member struct {
	Name string `json:"name"`
	Size int64  `json:"size"` // uncompressed
}

// MemberList is all members of a shard, in the order of the archive.
type MemberList struct {
	Members []Member `json:"members"`
}
