package client

// Space says what the cluster stores, and how much more fits.
type Space struct {
	// StoredBytes is the size of all objects and devices, without redundancy. It is nil if it cannot be counted now.
	StoredBytes *int64 `json:"stored_bytes,omitempty"`
	// Room is that of the default policy. It is nil unless all targets have reported their disks, and the other
	// figures of disks are then 0.
	Room *Room `json:"room,omitempty"`
	// Silent are the ids of the targets that have not.
	Silent []string `json:"silent,omitempty"`
	// UsedBytes is the disk space that all data takes, without BackupBytes.
	UsedBytes int64 `json:"used_bytes,omitempty"`
	// The disk space in copies that wait for erasure coding, in garbage that waits for vacuum, and in emptied files that
	// stay for a possible backup. Room counts on what these will free.
	CodingBytes int64 `json:"coding_bytes,omitempty"`
	VacuumBytes int64 `json:"vacuum_bytes,omitempty"`
	BackupBytes int64 `json:"backup_bytes,omitempty"`
	// Policies are the default, those in use, and the others that suit the cluster.
	Policies []Room `json:"policies,omitempty"`
	// Buckets begins with the largest.
	Buckets []BucketSpace `json:"buckets,omitempty"`
}

// Room is how much fits under one policy.
type Room struct {
	Policy string `json:"policy"`
	// StoredAs is the copies or the code that the policy gives on this cluster.
	StoredAs string `json:"stored_as"`
	// Bytes is the size of the further objects that fit, and CapacityBytes that of all which would fit without any data.
	Bytes         int64 `json:"bytes"`
	CapacityBytes int64 `json:"capacity_bytes"`
	// ConvertedBytes is what Bytes would be if all buckets had the policy. Only Space.Policies has it.
	ConvertedBytes *int64 `json:"converted_bytes,omitempty"`
	NearlyFull     bool   `json:"nearly_full,omitempty"`
	// Limit is nil if the disks fill about evenly.
	Limit *RoomLimit `json:"limit,omitempty"`
	// The failures that the policy survives on this cluster. Zones is nil unless there are several.
	Zones *int `json:"zones,omitempty"`
	Nodes int  `json:"nodes"`
	Disks int  `json:"disks"`
}

// RoomLimit is the node or disk that is full while others still have room.
type RoomLimit struct {
	Node        string `json:"node"`
	Mountpath   string `json:"mountpath,omitempty"` // empty if it is the whole node, or the caller may not see paths
	UnusedBytes int64  `json:"unused_bytes"`        // of disk space, on the others
}

// BucketSpace is what one bucket or device takes.
type BucketSpace struct {
	Bucket      string `json:"bucket"`
	Policy      string `json:"policy"`
	StoredBytes int64  `json:"stored_bytes"`
	// UsedBytes is calculated from the policy, for objects that no longer wait for erasure coding. It is nil with Space.Room.
	UsedBytes *int64 `json:"used_bytes,omitempty"`
}

// HeaderRoom is the response header in which an attach, a decommission or a change of policy has its RoomChange, as JSON.
const HeaderRoom = "Ais-Room"

// RoomChange is the room before an operation, and once the data has moved.
type RoomChange struct {
	BeforeBytes int64  `json:"before_bytes"`
	BeforeAs    string `json:"before_as"` // see Room.StoredAs
	AfterBytes  int64  `json:"after_bytes"`
	AfterAs     string `json:"after_as"`
}
