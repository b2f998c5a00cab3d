//go:build linux

package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ais/ais/drill"
	"github.com/ais/ais/sim"
)

func newSim(s Surroundings) *cobra.Command {
	o := sim.Options{Seed: 1}
	var jobs drill.Options
	c := &cobra.Command{
		Use:   "sim",
		Short: "Simulate a cluster under faults and hold it to its rules",
		Long: `Simulate a cluster under faults, in this process, with a clock of its own: nothing outside is
touched. A seed is a run: the same seed gives the same run with the same ais. If a rule is violated the
run is told event by event.

These scenarios are about jobs: ` + strings.Join(drill.Scenarios(), ", ") + `.
For them there are --workers, --volumes and --fault KIND[@PERCENT%][*PROBABILITY][/DURATION]: what happens to a job when
so much of it is done. KIND is lose (its node falls), hang (it stops, and goes on later), fail (it has no room) or primary (the
primary is lost).`,
		Example: `  ais sim --seed 7
  ais sim --scenario pause
  ais sim --scenario runner-hung --seed 3
  ais sim --scenario vacuum --workers 8 --volumes 200 --fault 'lose*0.1/30s' --fault primary@50%`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if slices.Contains(drill.Scenarios(), o.Scenario) {
				jobs.Seed, jobs.Scenario = o.Seed, o.Scenario
				return drill.Run(c.Context(), jobs, s.Stdout)
			}
			if jobs.Workers != 0 || jobs.Volumes != 0 || len(jobs.Faults) > 0 {
				return usagef("--workers, --volumes and --fault are for the scenarios %s", strings.Join(drill.Scenarios(), ", "))
			}
			return sim.Run(c.Context(), o, s.Stdout)
		},
	}
	c.Flags().Uint64Var(&o.Seed, "seed", o.Seed, "which run")
	c.Flags().StringVar(&o.Scenario, "scenario", "", "a story in place of random faults: "+strings.Join(append(sim.Scenarios(), drill.Scenarios()...), ", "))
	c.Flags().IntVar(&jobs.Workers, "workers", 0, "nodes that do jobs")
	c.Flags().IntVar(&jobs.Volumes, "volumes", 0, "volumes that are to be vacuumed")
	c.Flags().StringArrayVar(&jobs.Faults, "fault", nil, "in place of the scenario's; may be given several times")
	c.Flags().BoolVar(&o.Trace, "trace", false, "tell every event of a run in which nothing is wrong, too")
	return c
}
