package clusterstatus

// LineReport is how the command line and variables of an 'ais server' compare with its cluster. It travels as JSON.
type LineReport struct {
	Hosts    []string       `json:"hosts,omitempty"` // the public addresses on a line of URLs
	LeftOut  []LeftOutDrive `json:"left_out,omitempty"`
	Unlisted []string       `json:"unlisted,omitempty"` // the mountpaths that are not on the line
	// InEffect says for each variable that is set whether the cluster has its value.
	InEffect map[string]bool `json:"in_effect,omitempty"`
}

// LeftOutDrive is a drive of the line that has not become a mountpath.
type LeftOutDrive struct {
	Path   string `json:"path"`
	Why    string `json:"why"`
	NoRoom bool   `json:"no_room,omitempty"` // only a forced attach adds it
}
