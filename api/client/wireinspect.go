package client

import "time"

// Inspection is how far what lies on a mountpath was read and verified. It travels as JSON.
type Inspection struct {
	Volumes int64 `json:"volumes"`
	Checked int64 `json:"checked"` // volumes that were read, or written, within inspect.period
	Bytes   int64 `json:"bytes"`
	// Oldest is since when nobody has looked at the volume that has waited longest; zero if there are no volumes.
	Oldest time.Time `json:"oldest,omitzero"`
	// Found and Repaired are damaged records, and objects that differed between copies, since the node started.
	Found    int64 `json:"found"`
	Repaired int64 `json:"repaired"`
	// Unrepairable is how many objects have no sound copy any more; Objects names the first of them.
	Unrepairable int64        `json:"unrepairable"`
	Objects      []LostObject `json:"objects,omitempty"`
	// Warning says why the mountpath is not verified within inspect.period.
	Warning string `json:"warning,omitempty"`
}

// LostObject is an object of which no sound copy is left.
type LostObject struct {
	Bucket  string `json:"bucket"`
	Name    string `json:"name"`
	Version string `json:"version,omitempty"`
}
