package cli

import (
	"cmp"
	"slices"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/plural"
)

// overviewRows is how many rows 'ais show job' prints, unless more jobs than that are unfinished.
const overviewRows = 15

// printJobOverview prints the unfinished jobs, then the failed ones, and then the newest of the others.
func printJobOverview(s Surroundings, g *globals, jobs []api.Xaction) error {
	rank := func(x *api.Xaction) int {
		switch {
		case !ended(x):
			return 0
		case x.State == "failed":
			return 1
		}
		return 2
	}
	jobs = slices.Clone(jobs)
	slices.SortStableFunc(jobs, func(a, b api.Xaction) int {
		return cmp.Or(cmp.Compare(rank(&a), rank(&b)), b.Created.Compare(a.Created))
	})
	shown, rows := 0, 0
	for i := range jobs {
		x := &jobs[i]
		if ended(x) && rows >= overviewRows {
			break
		}
		if len(x.Parts) > 1 && (ended(x) || rows+len(x.Parts) > overviewRows) {
			x.Parts = nil // one row for the whole job
		}
		rows += max(len(x.Parts), 1)
		shown++
	}
	if err := printJobs(s, g, jobs[:shown]); err != nil {
		return err
	}
	for _, x := range jobs[:shown] {
		if x.State == "failed" && shown > 1 { // printJobs explains a single job
			notice(s.Stderr, "%s is failed: %s", x.ID, printable(x.Error))
		}
	}
	if hidden := len(jobs) - shown; hidden > 0 {
		notice(s.Stderr, "%s not shown; --all lists every job, with its parts", plural.Of(hidden, "older job"))
	}
	return nil
}
