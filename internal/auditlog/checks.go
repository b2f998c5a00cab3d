package auditlog

import "encoding/json"

// Decision is the answer to the question whether the sender of a request has a permission.
type Decision struct {
	Action  string `json:"action"`
	Bucket  string `json:"bucket,omitempty"`
	Allowed bool   `json:"allowed"`
	By      string `json:"by"` // what has decided
}

// Check is a decision, with the keys for which it was made.
type Check struct {
	Decision
	Keys []string `json:"keys,omitempty"`
}

// details keeps the lists of a record free of repetitions, and within DetailBytesMax.
type details struct {
	positions map[Decision]int // in Checks
	keys      map[checkedKey]bool
	// Refusals have their own room, so that many allowed keys cannot hide one.
	allowedBytes, deniedBytes, deletedBytes int
}

type checkedKey struct {
	position int
	key      string
}

// The JSON around a check and around a key.
const (
	checkOverheadBytes = 64
	keyOverheadBytes   = 3
)

// AddCheck records a decision. key is empty for an action on a bucket or on the cluster.
func (r *Record) AddCheck(d Decision, key string) {
	if r.details.positions == nil {
		r.details.positions = map[Decision]int{}
		r.details.keys = map[checkedKey]bool{}
	}
	size := len(key) + keyOverheadBytes
	position, known := r.details.positions[d]
	if !known {
		position = len(r.Checks)
		size += len(d.Action) + len(d.Bucket) + len(d.By) + checkOverheadBytes
	}
	if r.details.keys[checkedKey{position, key}] {
		return
	}
	used := &r.details.deniedBytes
	if d.Allowed {
		used = &r.details.allowedBytes
	}
	if *used+size > DetailBytesMax/2 {
		r.OmittedChecks++
		return
	}
	*used += size
	if !known {
		r.details.positions[d] = position
		r.Checks = append(r.Checks, Check{Decision: d})
	}
	r.details.keys[checkedKey{position, key}] = true
	if key != "" {
		r.Checks[position].Keys = append(r.Checks[position].Keys, key)
	}
}

// AddDelete records the outcome for one key of a request that deletes many.
func (r *Record) AddDelete(key string, deleted bool) {
	r.details.deletedBytes += len(key)
	switch {
	case r.details.deletedBytes > DetailBytesMax:
		r.OmittedKeys++
	case deleted:
		r.Deleted = append(r.Deleted, key)
	default:
		r.NotDeleted = append(r.NotDeleted, key)
	}
}

// report is what the node that serves a forwarded request tells the node that logs it.
type report struct {
	Sender
	Checks  []Check `json:"checks,omitempty"`
	Omitted int     `json:"omitted,omitempty"`
}

// Report returns the sender and the checks as one line for Merge. It leaves out checks that exceed a size.
func (r *Record) Report(bytesMax int) []byte {
	out := report{Sender: r.Sender, Checks: r.Checks, Omitted: r.OmittedChecks}
	for {
		line, err := Line(out)
		if err != nil {
			return nil
		}
		if len(line) <= bytesMax || len(out.Checks) == 0 {
			return line[:len(line)-1]
		}
		half := len(out.Checks) / 2
		for _, c := range out.Checks[half:] {
			out.Omitted += max(1, len(c.Keys))
		}
		out.Checks = out.Checks[:half]
	}
}

// Merge adds the Report of another node. A node of an older release sends none.
func (r *Record) Merge(line []byte) {
	var in report
	if json.Unmarshal(line, &in) != nil {
		return
	}
	if in.Auth != "" {
		r.Sender = in.Sender
	}
	r.OmittedChecks += in.Omitted
	for _, c := range in.Checks {
		if len(c.Keys) == 0 {
			r.AddCheck(c.Decision, "")
		}
		for _, key := range c.Keys {
			r.AddCheck(c.Decision, key)
		}
	}
}
