package aistore

import (
	"github.com/ais/ais"
	"github.com/ais/ais/proxy/gate"
)

// hasCopy reports whether the cluster stores an object that the caller has just inspected.
func (r *request) hasCopy(on gate.Resource) (bool, error) {
	present, err := r.caller.Present(on)
	if ais.IsKind(err, ais.Denied) { // the gate's answer for "no" to a caller that may not list the whole bucket
		return false, nil
	}
	return present, err
}

// withoutCopies returns those keys of a backend's page that have no copy in the cluster. q has listed the page.
func (r *request) withoutCopies(q ais.ListRequest, entries []ais.ListEntry) (map[string]bool, error) {
	if !q.Bucket.Cached() || q.CopiesOnly || len(entries) == 0 {
		return nil, nil
	}
	absent := map[string]bool{}
	for i := range entries {
		absent[entries[i].Name] = true
	}
	for q.CopiesOnly = true; q.After < entries[len(entries)-1].Name; {
		copies, err := r.list(&q)
		if err != nil {
			return nil, err
		}
		for i := range copies.Entries {
			delete(absent, copies.Entries[i].Name)
		}
		if q.After = copies.Next; !copies.Truncated {
			break
		}
	}
	return absent, nil
}
