package ais

// CopyEra is a range of cluster map versions in which a bucket's records are written with one copy count.
type CopyEra struct {
	Copies int        `json:"copies"`
	Since  MapVersion `json:"since"`
	// Done is the map version by which all records of earlier eras had been rewritten, or 0 if some may be left.
	Done MapVersion `json:"done,omitempty"`
}

// CopyHistory describes a bucket whose policy has changed. The map version in a record's stamp selects its era, so
// all nodes agree on the record's copy count, also when they rebuild an index. Values are immutable.
type CopyHistory struct {
	// Eras is never empty, and is sorted by age. No era before the first has live records.
	Eras []CopyEra `json:"eras"`
	// Wanted is the copy count of the current policy. The convert job starts an era for it.
	Wanted int `json:"wanted"`
	// Pending is the control index of the policy change that the convert job has yet to finish, or 0.
	Pending ControlIndex `json:"pending,omitempty"`
	// Recode is set if the pending change started from erasure coding.
	Recode bool `json:"recode,omitempty"`
}

// Last returns the era of new records.
func (h *CopyHistory) Last() CopyEra { return h.Eras[len(h.Eras)-1] }

// At returns the copy count of records stamped under a map version.
func (h *CopyHistory) At(v MapVersion) int {
	i := len(h.Eras) - 1
	for i > 0 && h.Eras[i].Since > v {
		i--
	}
	return h.Eras[i].Copies
}

// Live returns the eras that may have had live records at map version v, and all later eras.
func (h *CopyHistory) Live(v MapVersion) []CopyEra {
	i := len(h.Eras) - 1
	for i > 0 && (h.Eras[i].Done == 0 || h.Eras[i].Done > v) {
		i--
	}
	return h.Eras[i:]
}

// Rewriting reports whether some records do not have the wanted copy count yet.
func (h *CopyHistory) Rewriting() bool {
	return h.Last().Copies != h.Wanted || len(h.Live(^MapVersion(0))) > 1
}

// Least returns the number of replicas that hold every record of the bucket. Only those replicas may serve reads.
func (h *CopyHistory) Least() int {
	least := h.Wanted
	for _, era := range h.Live(^MapVersion(0)) {
		least = min(least, era.Copies)
	}
	return least
}
