package ais

import (
	"strconv"
	"strings"
)

// Limits of a policy. A coded set has at most ShardsMax shards (32 is fixed by the disk format).
const (
	CopiesMax = 16
	ShardsMax = 32
)

// PolicyAuto is the policy that survives what copies=3 does, in the least space that the cluster's hardware allows.
const PolicyAuto = "auto"

// Policy says how a bucket's objects are protected: whole copies, or data and parity shards.
type Policy struct {
	Copies int // whole copies; of an "ec" policy those of hot data, Parity + 1 unless it says otherwise
	Data   int // k, 0 without erasure coding
	Parity int // m
	// Auto marks PolicyAuto. ParsePolicy gives it three copies, and only the control state knows its code.
	Auto bool
}

// WriteMinimum returns on how many disks a write must be before it is acknowledged, if the bucket has so many copies.
// That is its min_copies, or else all but one and at least two.
func (b *Bucket) WriteMinimum(copies int) int {
	if b.MinCopies > 0 {
		return min(b.MinCopies, copies)
	}
	return min(copies, max(2, copies-1))
}

// ParsePolicy reads "auto", "copies=2", "ec=4+2", or "ec=4+2,copies=2".
func ParsePolicy(s string) (Policy, error) {
	bad := func(why string) (Policy, error) {
		return Policy{}, Errorf(Invalid, "policy %q: %s", s, why)
	}
	if s == PolicyAuto {
		return Policy{Copies: 3, Auto: true}, nil
	}
	main, hot, said := strings.Cut(s, ",copies=")
	kind, value, _ := strings.Cut(main, "=")
	switch kind {
	case "copies":
		n, ok := smallNumber(value)
		if !ok || said || n < 1 || n > CopiesMax {
			return bad("want copies=N, N from 1 to " + strconv.Itoa(CopiesMax))
		}
		return Policy{Copies: n}, nil
	case "ec":
		data, parity, _ := strings.Cut(value, "+")
		k, okData := smallNumber(data)
		m, okParity := smallNumber(parity)
		if !okData || !okParity || k < 1 || m < 1 || k+m > ShardsMax || m >= CopiesMax {
			return bad("want ec=K+M, K and M at least 1, M below " + strconv.Itoa(CopiesMax) +
				", together at most " + strconv.Itoa(ShardsMax))
		}
		p := Policy{Copies: m + 1, Data: k, Parity: m}
		if said {
			n, ok := smallNumber(hot)
			if !ok || n < 1 || n > CopiesMax || n == p.Copies {
				return bad("want ec=K+M,copies=N, N from 1 to " + strconv.Itoa(CopiesMax) + ", and left out if it is M+1")
			}
			p.Copies = n
		}
		return p, nil
	}
	return bad("want auto, copies=N or ec=K+M")
}

// smallNumber reads one or two decimal digits without a leading zero, so that every policy has one spelling.
func smallNumber(s string) (n int, ok bool) {
	if s == "" || len(s) > 2 || s[0] == '0' {
		return 0, false
	}
	for i := range len(s) {
		if s[i] < '0' || s[i] > '9' {
			return 0, false
		}
		n = 10*n + int(s[i]-'0')
	}
	return n, true
}

// IsZero reports whether the policy is not set, which means the cluster's default.
func (p Policy) IsZero() bool { return p == Policy{} }

// Explicit returns the policy that names what this one means now.
func (p Policy) Explicit() Policy {
	p.Auto = false
	return p
}

// String is the spelling that ParsePolicy reads; "" for the zero value.
func (p Policy) String() string {
	switch {
	case p.IsZero():
		return ""
	case p.Auto:
		return PolicyAuto
	case p.Data > 0:
		s := "ec=" + strconv.Itoa(p.Data) + "+" + strconv.Itoa(p.Parity)
		if p.Copies != p.Parity+1 {
			s += ",copies=" + strconv.Itoa(p.Copies)
		}
		return s
	}
	return "copies=" + strconv.Itoa(p.Copies)
}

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
