package audit

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

// Result is what a job has found on one disk.
type Result struct {
	Mountpath uint64   `msg:"mountpath" json:"mountpath,string"`
	Volumes   int      `msg:"volumes" json:"volumes"`
	Records   int64    `msg:"records" json:"records"` // that are intact
	Bytes     int64    `msg:"bytes" json:"bytes"`
	Findings  []string `msg:"findings,omitempty" json:"findings,omitempty"`
	Error     string   `msg:"error,omitempty" json:"error,omitempty"` // why the disk could not be read to its end
}

type resultsRequest struct {
	Job string `msg:"job"`
}

// results is a reply, and as JSON what a target stores.
type results struct {
	Disks []Result `msg:"disks" json:"disks"`
}
