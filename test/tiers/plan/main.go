// Command plan answers the questions of the scripts in .ci. It runs in the root of the repository.
//
//	plan suites                     the names of all suites
//	plan tests SUITE...             their tests, as lines of FOLDER NAME, unless a command runs them
//	plan tools SUITE...             the groups of .ci/tools that they need
//	plan commands SUITE...          their commands
//	plan base SINCE                 the commit after which everything counts as changed; SINCE may be empty
//	plan choose BASE                the suites that the changes select
//	plan fuzz BASE FOLDER...        those of the folders whose fuzz targets are to run
//
// The last three give their reasons on the standard error.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"strings"

	"github.com/ais/ais/test/tiers"
)

const repository = tiers.Repository(".")

func main() {
	lines, err := answer(context.Background(), os.Args[1:])
	if err != nil {
		explain("plan: %v", err)
		os.Exit(1)
	}
	for _, line := range lines {
		fmt.Println(line)
	}
}

func answer(ctx context.Context, args []string) ([]string, error) {
	table, err := tiers.Load(os.DirFS(string(repository)))
	if err != nil {
		return nil, err
	}
	switch {
	case len(args) == 1 && args[0] == "suites":
		return names(table), nil
	case len(args) >= 1 && (args[0] == "tests" || args[0] == "tools" || args[0] == "commands"):
		return describe(table, args[0], args[1:])
	case len(args) == 2 && args[0] == "base":
		return base(ctx, args[1])
	case len(args) == 2 && args[0] == "choose":
		return choose(ctx, table, args[1])
	case len(args) >= 2 && args[0] == "fuzz":
		return fuzz(ctx, args[1], args[2:])
	}
	return nil, errors.New("unknown question; see go doc ./test/tiers/plan")
}

func names(table *tiers.Table) (lines []string) {
	for _, s := range table.Suites {
		lines = append(lines, s.Name)
	}
	return lines
}

func describe(table *tiers.Table, part string, suites []string) (lines []string, err error) {
	for _, name := range suites {
		s := table.Suite(name)
		switch {
		case s == nil:
			return nil, fmt.Errorf("no suite %q; there are: %s", name, strings.Join(names(table), " "))
		case part == "tools":
			lines = append(lines, s.Tools...)
		case part == "commands" && s.Command != "":
			lines = append(lines, s.Command)
		case part == "tests" && s.Command == "":
			for _, test := range s.Tests {
				lines = append(lines, path.Dir(test.File)+" "+test.Name)
			}
		}
	}
	return lines, nil
}

func base(ctx context.Context, since string) ([]string, error) {
	base, err := repository.Base(ctx, since)
	if err != nil {
		return nil, err
	}
	explain("Changes count from %.8s, %s.", base.Commit, base.Why)
	return []string{base.Commit}, nil
}

func choose(ctx context.Context, table *tiers.Table, base string) (run []string, err error) {
	changed, err := repository.Changes(ctx, base)
	if err != nil {
		return nil, err
	}
	var left []string
	explain("Suites for %d changed files:", len(changed))
	for _, s := range table.Suites {
		why := table.Why(s, changed)
		if why == "" {
			left = append(left, s.Name)
			continue
		}
		run = append(run, s.Name)
		explain("  %-12s %s", s.Name, why)
	}
	explain("Suites left to make release-check: %s", strings.Join(left, " "))
	return run, nil
}

func fuzz(ctx context.Context, base string, folders []string) ([]string, error) {
	changed, err := repository.Changes(ctx, base)
	if err != nil {
		return nil, err
	}
	reach, err := repository.Reach(ctx, changed)
	if err != nil {
		return nil, err
	}
	const packagesMax = 5 // each costs the link of a test binary, and a few seconds for its targets
	run, left := tiers.Nearest(folders, reach.Package, packagesMax)
	explain("Fuzz targets:")
	for _, folder := range run {
		explain("  %-26s %s", folder, reach.Package(folder))
	}
	explain("Fuzz targets left to make release-check: %s", strings.Join(left, " "))
	return run, nil
}

func explain(format string, args ...any) {
	fmt.Fprintf(os.Stderr, format+"\n", args...)
}
