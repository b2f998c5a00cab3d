package harddisk

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais/test/hdd"
)

// cost is what some work took.
type cost struct {
	hdd.Counts // summed over the disks
	elapsed    time.Duration
	units      float64 // how much work it was, in requests or MiB
}

func (c cost) seeks() float64      { return float64(c.Seeks) / c.units }
func (c cost) flushes() float64    { return float64(c.Flushes) / c.units }
func (c cost) headMillis() float64 { return 1000 * c.Head.Seconds() / c.units }
func (c cost) perSecond() float64  { return c.units / c.elapsed.Seconds() }

type figure struct {
	format string
	value  float64
}

// sample is one round of a row.
type sample struct {
	cost
	figures []figure
}

// row collects the rounds of one measurement. Each must have the same figures.
type row struct {
	name, unit string
	samples    []sample
}

// add records a round, and prints the row after the last one.
func (r *row) add(t testing.TB, c cost, figures ...figure) {
	r.samples = append(r.samples, sample{c, figures})
	if len(r.samples) < *rounds {
		return
	}
	var results []string
	for i, f := range figures {
		results = append(results, r.median(f.format, func(s sample) float64 { return s.figures[i].value }))
	}
	printLine(t, r.name, r.unit, r.median("%.2f", sample.seeks), r.median("%.2f", sample.flushes),
		r.median("%.1f", sample.headMillis), strings.Join(results, "; "))
}

func (r *row) median(format string, of func(sample) float64) string {
	var values []float64
	for _, s := range r.samples {
		values = append(values, of(s))
	}
	slices.Sort(values)
	return fmt.Sprintf(format, (values[(len(values)-1)/2]+values[len(values)/2])/2)
}

func printHeading(t testing.TB) {
	printLine(t, fmt.Sprint("medians; rounds: ", *rounds), "for each", "seeks", "flushes", "head ms", "result")
	printLine(t, "---", "---", "--:", "--:", "--:", "---")
}

func printLine(t testing.TB, cells ...any) {
	_, err := fmt.Fprintf(os.Stdout, "| %-40s | %-8s | %7s | %7s | %7s | %s |\n", cells...)
	must(t, err)
}
