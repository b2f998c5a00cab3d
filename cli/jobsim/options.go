package jobsim

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/userinput"
)

// Options says what to run.
type Options struct {
	Seed     uint64
	Scenario string // one of Scenarios
	// The rest, where it is not zero, takes the place of what the scenario says.
	Workers int      // nodes that do jobs; each holds data, too
	Volumes int      // that are to be vacuumed
	Faults  []string // see ParseFault
}

// scenario is a run without a seed.
type scenario struct {
	workers, volumes int
	clients          int // who ask for the same job
	faults           []string
	encode           bool // the clients ask for an ec job, which only workers may run; else for delete-prefix
}

func scenarios() map[string]scenario {
	return map[string]scenario{
		"runner-lost":  {workers: 3, clients: 1, faults: []string{"lose@50%"}},
		"runner-hung":  {workers: 3, clients: 1, faults: []string{"hang@75%/30s"}},
		"worker-lost":  {workers: 3, clients: 1, encode: true, faults: []string{"lose@50%"}},
		"vacuum-stuck": {workers: 3, volumes: 24, faults: []string{"stall@75%"}},
		"disk-full":    {workers: 3, clients: 1, faults: []string{"fail@40%"}},
		"same-job":     {workers: 3, clients: 5},
		"primary-lost": {workers: 3, clients: 1, faults: []string{"primary@10%", "primary@30%", "primary@50%", "primary@70%", "primary@90%"}},
		"vacuum":       {workers: 4, volumes: 20, clients: 1, faults: []string{"lose*0.05/20s", "hang*0.05/20s"}},
		"bad-day":      {workers: 5, volumes: 10, clients: 3, faults: []string{"lose*0.3/20s", "hang*0.3/15s", "fail*0.3", "primary*0.3", "lose*0.2/1s"}},
	}
}

// Scenarios are the names of the runs there are.
func Scenarios() []string { return slices.Sorted(maps.Keys(scenarios())) }

// Fault is something that happens to a job.
type Fault struct {
	Kind        string        // "lose": its node falls; "hang": it stops, and goes on later; "stall": its work stops while its node lives; "fail": it has no room; "primary": the primary is lost
	At          float64       // part of the job that is done then, of 1; below 0: at any time
	Probability float64       // for each job
	For         time.Duration // until the node is back
}

// faultFor is how long a fault lasts that does not say so.
const faultFor = time.Minute

// ParseFault reads KIND[@PERCENT%][*PROBABILITY][/DURATION], such as hang@75%*0.5/30s.
func ParseFault(text string) (f Fault, err error) {
	bad := func() (Fault, error) {
		return Fault{}, ais.Errorf(ais.Invalid, "fault %q: want KIND[@PERCENT%%][*PROBABILITY][/DURATION], KIND one of lose, hang, stall, fail, primary", text)
	}
	f = Fault{At: -1, Probability: 1, For: faultFor}
	rest, lasting, ok := strings.Cut(text, "/")
	if ok {
		if f.For, err = userinput.Duration(lasting); err != nil || f.For <= 0 {
			return bad()
		}
	}
	rest, probability, ok := strings.Cut(rest, "*")
	if ok {
		if f.Probability, err = strconv.ParseFloat(probability, 64); err != nil || f.Probability < 0 || f.Probability > 1 {
			return bad()
		}
	}
	kind, at, ok := strings.Cut(rest, "@")
	if ok {
		percent, isPercent := strings.CutSuffix(at, "%")
		n, err := strconv.ParseFloat(percent, 64)
		if err != nil || !isPercent || n < 0 || n >= 100 {
			return bad()
		}
		f.At = n / 100
	}
	if f.Kind = kind; !slices.Contains([]string{"lose", "hang", "stall", "fail", "primary"}, kind) {
		return bad()
	}
	return f, nil
}

// resolve puts a scenario and what was given beside it together.
func (o *Options) resolve() (scenario, []Fault, error) {
	s, ok := scenarios()[o.Scenario]
	if !ok {
		return s, nil, ais.Errorf(ais.NotFound, "unknown scenario %q; the scenarios are %s", o.Scenario, strings.Join(Scenarios(), ", "))
	}
	if o.Workers != 0 {
		s.workers = o.Workers
	}
	if o.Volumes != 0 {
		s.volumes = o.Volumes
	}
	if len(o.Faults) > 0 {
		s.faults = o.Faults
	}
	if s.workers < 2 || s.workers > 1000 || s.volumes < 0 || s.volumes > 10000 {
		return s, nil, ais.Errorf(ais.Invalid, "%d workers and %d volumes: want 2 to 1000, and at most 10000", s.workers, s.volumes)
	}
	faults := make([]Fault, len(s.faults))
	for i, text := range s.faults {
		var err error
		if faults[i], err = ParseFault(text); err != nil {
			return s, nil, err
		}
	}
	return s, faults, nil
}
