//go:build linux

package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ais/ais/cli/controlsim"
	"github.com/ais/ais/cli/jobsim"
)

func newSim(s Surroundings) *cobra.Command {
	o := controlsim.Options{Seed: 1}
	var jobs jobsim.Options
	c := &cobra.Command{
		Use:   "sim",
		Short: "Simulate a cluster under faults and check its invariants",
		Long: `Simulate the control plane of a cluster under faults, in this process and with a simulated clock. With the same
version of ais, the same seed gives the same run. If an invariant is violated, every event of the run is printed.

These scenarios simulate jobs: ` + strings.Join(jobsim.Scenarios(), ", ") + `.
They take --workers, --volumes and --fault KIND[@PERCENT%][*PROBABILITY][/DURATION], which injects a fault when a
job has reached PERCENT. KIND is lose (its node fails), hang (it pauses), stall (its work stops while the node
lives), fail (it runs out of space) or primary (the primary fails).`,
		Example: `  ais sim --seed 7
  ais sim --scenario pause
  ais sim --scenario runner-hung --seed 3
  ais sim --scenario vacuum --workers 8 --volumes 200 --fault 'lose*0.1/30s' --fault primary@50%`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if slices.Contains(jobsim.Scenarios(), o.Scenario) {
				jobs.Seed, jobs.Scenario = o.Seed, o.Scenario
				return jobsim.Run(c.Context(), jobs, s.Stdout)
			}
			if jobs.Workers != 0 || jobs.Volumes != 0 || len(jobs.Faults) > 0 {
				return usagef("--workers, --volumes and --fault are for the scenarios %s", strings.Join(jobsim.Scenarios(), ", "))
			}
			return controlsim.Run(c.Context(), o, s.Stdout)
		},
	}
	c.Flags().Uint64Var(&o.Seed, "seed", o.Seed, "random seed")
	c.Flags().StringVar(&o.Scenario, "scenario", "", "run a scenario instead of random faults: "+strings.Join(append(controlsim.Scenarios(), jobsim.Scenarios()...), ", "))
	c.Flags().IntVar(&jobs.Workers, "workers", 0, "number of nodes that run jobs")
	c.Flags().IntVar(&jobs.Volumes, "volumes", 0, "number of volumes to vacuum")
	c.Flags().StringArrayVar(&jobs.Faults, "fault", nil, "fault to inject instead of the scenario's own; may be repeated")
	c.Flags().BoolVar(&o.Trace, "trace", false, "print every event even if the run passes")
	return c
}
