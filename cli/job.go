package cli

import (
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/plural"
)

func newShowJob(s Surroundings, g *globals) *cobra.Command {
	var follow, candidates, every bool
	c := &cobra.Command{
		Use:   "job [xaction] [KIND|ID]",
		Short: "Show running and recently finished jobs",
		Long: `Show the unfinished jobs, then those that have failed, and then the newest of the others, as far as they
fit a screen. With a kind or an ID, --all, --no-headers or --json, the list is complete and in the order of the job table.`,
		Args: cobra.MaximumNArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) > 0 && args[0] == "xaction" {
				args = args[1:]
			}
			if len(args) > 1 {
				return usagef("unexpected argument %q: give one job kind or ID", args[1])
			}
			r, err := g.connect()
			if err != nil {
				return err
			}
			if follow {
				if len(args) == 0 {
					return usagef("--progress needs a job kind or ID")
				}
				if _, _, err := waitJobs(c.Context(), s, g, r, args[0]); err != nil {
					return err
				}
			}
			register, err := r.Register(c.Context(), api.XactionQuery{Candidates: candidates})
			if err != nil {
				return err
			}
			if candidates {
				r.learnHosts(c.Context())
				return printCandidates(s, g, register.Candidates)
			}
			jobs := register.Xactions
			if len(args) == 1 {
				all := len(jobs)
				jobs = slices.DeleteFunc(jobs, func(x api.Xaction) bool { return x.ID != args[0] && x.Kind != args[0] })
				if len(jobs) == 0 {
					return ais.Errorf(ais.NotFound, "none of %d jobs has the ID or kind %q%s", all, args[0], jobHint(args[0]))
				}
			}
			if g.json {
				return printJSON(s.Stdout, append([]api.Xaction{}, jobs...)) // [] where there is none, not null
			}
			if len(args) == 0 && !every && !g.noHeaders {
				return printJobOverview(s, g, jobs)
			}
			return printJobs(s, g, jobs)
		},
		ValidArgsFunction: completeArgs(g, completeJob, completeJob),
	}
	c.Flags().BoolVar(&follow, "progress", false, "wait for the job to end, with a progress bar on a terminal")
	c.Flags().BoolVar(&every, "all", false, "list every job, with a row for each node's part")
	c.Flags().BoolVar(&candidates, "candidates", false, "show detected work that has no job yet")
	return c
}

// printCandidates prints what waits, the most urgent first.
func printCandidates(s Surroundings, g *globals, all []api.Candidate) error {
	if g.json {
		return printJSON(s.Stdout, append([]api.Candidate{}, all...))
	}
	t := table{headers: []string{"PRIORITY", "KIND", "BUCKET", "NODE", "VOLUME", "SINCE", "REASON"}}
	for _, c := range all {
		t.add(strconv.FormatInt(c.Priority, 10), c.Kind, orDash(c.Bucket), orDash(c.Target), orDash(c.Volume), shortMoment(&c.Detected), c.Reason)
	}
	g.addHosts(&t, "NODE")
	return t.print(s.Stdout, !g.noHeaders)
}

// The layout of the table of jobs is fixed: scripts cut it by columns.
func jobTable() table {
	return table{headers: []string{"NODE", "ID", "KIND", "BUCKET", "OBJECTS", "BYTES", "START", "END", "STATE"},
		width: []int{17, 8, 16, 8, 16, 16, 16, 8}, gap: 1}
}

// printJobs gives a row to each job, or to each target's part of it.
func printJobs(s Surroundings, g *globals, jobs []api.Xaction) error {
	t := jobTable()
	for i := range jobs {
		x := &jobs[i]
		row := func(node, objects, bytes string, began, ended *time.Time, state string) {
			t.add(orDash(node), x.ID, x.Kind, orDash(x.Bucket), objects, bytes, shortMoment(began), shortMoment(ended), capital(state))
		}
		if len(x.Parts) == 0 {
			row(x.Node, strconv.FormatInt(x.Objects, 10), g.units.size(x.Bytes), x.Started, x.Ended, x.State)
		}
		for _, p := range x.Parts {
			if p.State == api.StateUnknown {
				row(p.Node, "-", "-", nil, nil, p.State)
				continue
			}
			row(p.Node, strconv.FormatInt(p.Objects+p.ObjectsReceived+p.ObjectsSent, 10), g.units.size(p.Bytes+p.BytesReceived+p.BytesSent), p.Started, p.Ended, p.State)
		}
	}
	if err := t.print(s.Stdout, !g.noHeaders); err != nil {
		return err
	}
	for i := range jobs {
		noteSilent(s, &jobs[i])
		noteWaits(s, &jobs[i])
		noteProgress(s, g, &jobs[i])
		if x := &jobs[i]; len(jobs) == 1 {
			noteJob(s, g, x)
		}
	}
	return nil
}

// noteWaits says what a job or its parts wait for, which parts were skipped, and of which job it is a duplicate.
func noteWaits(s Surroundings, x *api.Xaction) {
	switch {
	case x.Waiting != "":
		notice(s.Stderr, "%s: %s", x.ID, printable(x.Waiting))
	case x.DuplicateOf != "":
		notice(s.Stderr, "%s: duplicate of %s", x.ID, x.DuplicateOf)
	default:
		for _, p := range x.Parts {
			if p.Error != "" && p.State != api.StateUnknown {
				notice(s.Stderr, "%s: node %s: %s", x.ID, p.Node, printable(p.Error))
			}
		}
	}
}

// noteProgress gives the total and the estimate of an unfinished job.
func noteProgress(s Surroundings, g *globals, x *api.Xaction) {
	until := ""
	if x.EstimatedEnd != nil {
		until = ", until " + shortMoment(x.EstimatedEnd) + " at this rate"
	}
	switch {
	case ended(x):
	case goesByBytes(x):
		notice(s.Stderr, "%s: %s", x.ID, bytesLeft(g, x))
	case x.ObjectsTotal > 0:
		notice(s.Stderr, "%s: %d%% of %s, %d per second, %s per second%s", x.ID, x.Percent, plural.Of(x.ObjectsTotal, "object"),
			x.ObjectsPerSecond, g.units.size(x.BytesPerSecond), until)
	case until != "":
		notice(s.Stderr, "%s: %d%%%s", x.ID, x.Percent, until)
	}
}

// noteJob says what has no column.
func noteJob(s Surroundings, g *globals, x *api.Xaction) {
	if x.ObjectsTotal == 0 && x.BytesTotal == 0 && x.Objects > 0 && x.Node != "" && !ended(x) {
		notice(s.Stderr, "%s, %d per second, %s per second", plural.Of(x.Objects, "object"), x.ObjectsPerSecond, g.units.size(x.BytesPerSecond))
	}
	if x.Tries > 0 {
		notice(s.Stderr, "%s without progress; last error: %s", plural.Of(x.Tries, "run"), printable(x.Why))
	}
	if x.Error != "" {
		notice(s.Stderr, "%s is %s: %s", x.ID, x.State, printable(x.Error))
	}
}

// noteSilent says which targets could not be asked for their parts of a job.
func noteSilent(s Surroundings, x *api.Xaction) {
	for _, p := range x.Parts {
		if p.State == api.StateUnknown {
			notice(s.Stderr, "node %s did not report its part of %s: %s", p.Node, x.ID, printable(p.Error))
		}
	}
}

// shortMoment prints a time without its year, in the user's time zone.
func shortMoment(t *time.Time) string {
	if t == nil {
		return "-"
	}
	return t.Local().Format("01-02 15:04:05")
}

// capital is a word of ASCII with its first letter large.
func capital(word string) string {
	if word == "" || word[0] < 'a' || word[0] > 'z' {
		return word
	}
	return string(word[0]-'a'+'A') + word[1:]
}
