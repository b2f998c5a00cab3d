//go:build simulation

package thrash

import (
	"cmp"
	"hash/fnv"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
)

const (
	// firstSeedInCI fixes all seeds and orders of a run without options, so that a change fails only for its own faults.
	firstSeedInCI = 65091627

	seedsInCI      = 4  // random scenarios that follow the stored ones
	storedOrders   = 2  // for each stored schedule: one with yields, and one without
	givenOrders    = 20 // for the schedule in AIS_SCHEDULE
	shortenSeconds = 600
)

// options are what `make scenarios` has asked for.
type options struct {
	seed     uint64 // the first one; it also selects the orders, unless they are given
	order    order  // the first one of each scenario; 0 if it is not given
	orders   int    // for each scenario; 0 if that is not given
	count    int    // of seeds; 0 if it is not given
	faults   int    // after which no further seed begins; 0 if that is not given
	schedule string // a file
	story    string
	traces   string // a directory for all logs
}

func readOptions(t *testing.T) options {
	o := options{
		seed:     uint64(number(t, "AIS_SEED", 0, firstSeedInCI)),
		order:    order(number(t, "AIS_ORDER", 1, 0)),
		orders:   number(t, "AIS_ORDERS", 1, 0),
		count:    number(t, "AIS_COUNT", 1, 0),
		faults:   number(t, "AIS_FAULTS", 1, 0),
		schedule: os.Getenv("AIS_SCHEDULE"),
		story:    os.Getenv("AIS_STORY"),
		traces:   os.Getenv("AIS_TRACE"),
	}
	if o.order > orderMax {
		t.Fatalf("AIS_ORDER is %d: want at most %d", o.order, orderMax)
	}
	return o
}

// number reads a variable that has to be at least least if it is set.
func number(t *testing.T, variable string, least, otherwise int) int {
	text := os.Getenv(variable)
	if text == "" {
		return otherwise
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < least {
		t.Fatalf("%s is %q: want a whole number from %d on", variable, text, least)
	}
	return n
}

// narrow reports whether only some scenarios are wanted, without the others that every run plays.
func (o options) narrow() bool { return o.count > 0 || o.schedule != "" || o.story != "" }

// firstOrder is the order from which those of all scenarios are counted.
func (o options) firstOrder() order { return order(1).after(int(o.seed)) }

// ordersFor returns the orders under which to play a scenario. They follow each other, so every second one yields.
func (o options) ordersFor(name string, usual int) (all []order) {
	first := o.order
	if first == 0 {
		hash := fnv.New32a()
		_, _ = hash.Write([]byte(name)) // cannot fail
		first = o.firstOrder().after(int(hash.Sum32()))
	} else {
		usual = 1
	}
	for i := range cmp.Or(o.orders, usual) {
		all = append(all, first.after(i))
	}
	return all
}

// fromRoot resolves a path as the user of make means it.
func fromRoot(path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join("../..", path)
}

func TestSimulationHasFixedOrdersUnlessASeedIsGiven(t *testing.T) {
	for _, variable := range []string{"AIS_SEED", "AIS_ORDER", "AIS_ORDERS"} {
		t.Setenv(variable, "")
	}
	fixed := []order{1393199477, 1393199478}
	got := readOptions(t).ordersFor("blackout", storedOrders)
	if !slices.Equal(got, fixed) {
		t.Errorf("without a seed: got the orders %v, want %v", got, fixed)
	}
	t.Setenv("AIS_SEED", "1000")
	got = readOptions(t).ordersFor("blackout", storedOrders)
	if slices.Equal(got, fixed) {
		t.Errorf("a search has the same orders as CI: %v", got)
	}
}
