package compat

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Inventory is a set of facts, such as "ais audit --deep".
type Inventory map[string]bool

// Addf adds one fact.
func (in Inventory) Addf(format string, args ...any) { in[fmt.Sprintf(format, args...)] = true }

// Check returns an error that lists, one per line, the released facts that current lacks.
// An empty released inventory is an error too, because every build would pass against it.
func Check(released, current Inventory) error {
	if len(released) == 0 {
		return errors.New("the inventory of the release is empty")
	}
	var missing []string
	for fact := range released {
		if !current[fact] {
			missing = append(missing, fact)
		}
	}
	return report("removed or changed since the release", missing)
}

func report(problem string, facts []string) error {
	if len(facts) == 0 {
		return nil
	}
	slices.Sort(facts)
	return fmt.Errorf("%s:\n%s", problem, strings.Join(facts, "\n"))
}
