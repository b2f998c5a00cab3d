//go:build linux

package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	"github.com/ais/ais/thrash"
)

func newThrash(s Surroundings, g *globals) *cobra.Command {
	o := thrash.Default()
	nemeses := strings.Join(o.Nemeses, ",")
	c := &cobra.Command{
		Use:   "thrash",
		Short: "Run a real cluster under load and faults, and hold every answer to what was written",
		Long: `Run a cluster of real processes on this machine, let clients work on it while nodes are killed,
stopped, cut off and filled up, and check every answer: each byte, each key's history, each listing. At
the end all faults are healed, everything is read from every node, and ais audit has its say. The seed
decides what is done; when it happens is this machine's own. Exit code 1 if anything is wrong.

A line every ten seconds goes to stderr, the table to stdout.`,
		Example: `  ais thrash --seed 7
  ais thrash --seed 7 --duration 2h --nemeses kill,partition --dir /data/thrash --keep`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			o.Progress = s.Stderr
			o.Nemeses = strings.FieldsFunc(nemeses, func(r rune) bool { return r == ',' || r == ' ' })
			if err := thisProgram(&o.Program); err != nil {
				return err
			}
			if err := o.Validate(); err != nil {
				return usageError{err}
			}
			r, err := thrash.Run(c.Context(), o)
			if r == nil {
				return err
			}
			if g.json {
				err = joinErrors(err, json.NewEncoder(s.Stdout).Encode(r))
			} else {
				err = joinErrors(err, r.Print(s.Stdout))
			}
			if err == nil && r.Failed() {
				err = ais.Errorf(ais.Corrupt, "seed %d: %s", o.Seed, r.Summary())
			}
			return err
		},
	}
	f := c.Flags()
	f.DurationVar(&o.Think, "think", 0, "pause of each client between requests, to limit the load of a long run")
	f.IntVar(&o.Faults, "faults", 0, "go on after the duration until so many faults have fired")
	f.DurationVar(&o.Gap, "gap", 0, "longest pause between two attempts at a fault (default 6s)")
	f.DurationVar(&o.Settle, "settle", 0, "once no map has settled for so long, pause the faults until one does (default: never)")
	f.IntVar(&o.Port, "port", 0, "first of the 120 ports that the nodes use (default: any free range)")
	f.Uint64Var(&o.Seed, "seed", o.Seed, "which run: keys, sizes, requests and faults follow from it")
	f.DurationVar(&o.Duration, "duration", o.Duration, "how long clients work and faults come; healing and the last checks are not in it")
	f.IntVar(&o.Nodes, "nodes", o.Nodes, "nodes to begin with")
	f.IntVar(&o.Clients, "clients", o.Clients, "clients, each with one request under way")
	f.IntVar(&o.Disks, "mountpaths", 0, "mountpaths of each node (default: as many as the faults need)")
	f.StringVar(&nemeses, "nemeses", nemeses, "faults, with commas: "+strings.Join(thrash.Nemeses(), ", ")+", all; \"\" is none")
	f.StringVar(&o.Dir, "dir", "", "where the nodes keep data and logs, kept after the run (default: a temporary folder, kept if anything is wrong)")
	f.BoolVar(&o.Keep, "keep", false, "keep the temporary folder in any case")
	f.StringVar(&o.Program, "ais", "", "the program that runs as node (default: this one)")
	return c
}

// thisProgram makes the program that runs the nodes this one, unless another was named.
func thisProgram(program *string) (err error) {
	if *program == "" {
		*program, err = os.Executable()
	}
	return err
}

// joinErrors is the first error.
func joinErrors(first, second error) error {
	if first != nil {
		return first
	}
	if second != nil {
		return fmt.Errorf("print the report: %w", second)
	}
	return nil
}
