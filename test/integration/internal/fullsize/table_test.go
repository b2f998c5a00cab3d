package fullsize

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

// row is one measurement at two sizes. A row without a limit only informs.
type row struct {
	name  string
	limit float64 // of the ratio
	most  float64 // of the second figure
	floor float64 // a smaller figure is noise, and counts as this in the ratio
}

// column has the rounds of all rows at one size.
type column struct {
	title   string
	rows    []row
	samples map[row][]float64
}

func newColumn(title string) *column { return &column{title: title, samples: map[row][]float64{}} }

func (c *column) add(r row, value float64) {
	if c.samples[r] == nil {
		c.rows = append(c.rows, r)
	}
	c.samples[r] = append(c.samples[r], value)
}

// log shows the figures at once, since the other size can take long, or fail.
func (c *column) log(t testing.TB) {
	var all []string
	for _, r := range c.rows {
		all = append(all, r.name+": "+figure(median(c.samples[r])))
	}
	progress(t, "%s: %s", c.title, strings.Join(all, "; "))
}

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

func (r row) ratio(first, second float64) float64 {
	if first == second {
		return 1
	}
	return max(second, r.floor) / max(first, r.floor)
}

// judge returns the limit as text, and whether the figures meet it.
func (r row) judge(first, second float64) (limit string, met bool) {
	switch {
	case r.limit > 0:
		return fmt.Sprintf("%gx", r.limit), r.ratio(first, second) <= r.limit
	case r.most > 0:
		return fmt.Sprint(r.most), second <= r.most
	}
	return "", true
}

func printHeading(t testing.TB) {
	printLine(t, fmt.Sprint("medians; rounds: ", *rounds), "", "", "ratio", "limit", "")
	printLine(t, "---", "--:", "--:", "--:", "--:", "---")
}

// printJudged prints a part of the table, and fails if a row misses its limit.
func printJudged(t testing.TB, title string, first, second *column) {
	missed := printPart(t, title, first, second, row.judge)
	if len(missed) > 0 {
		t.Errorf("missed limits: %s", strings.Join(missed, "; "))
	}
}

// printCompared prints a part of the table without limits.
func printCompared(t testing.TB, title string, first, second *column) {
	printPart(t, title, first, second, func(row, float64, float64) (string, bool) { return "", true })
}

func printPart(t testing.TB, title string, first, second *column, judge func(row, float64, float64) (string, bool)) (missed []string) {
	printLine(t, "**"+title+"**", first.title, second.title, "", "", "")
	for _, r := range first.rows {
		a := median(first.samples[r])
		b := median(second.samples[r])
		limit, met := judge(r, a, b)
		verdict := ""
		if !met {
			verdict = "MISSED"
			missed = append(missed, r.name)
		}
		printLine(t, r.name, figure(a), figure(b), fmt.Sprintf("%.2f", r.ratio(a, b)), limit, verdict)
	}
	return missed
}

// figure keeps at least three digits.
func figure(value float64) string {
	if value >= 100 {
		return fmt.Sprintf("%.0f", value)
	}
	return fmt.Sprintf("%.3g", value)
}

func printLine(t testing.TB, cells ...any) {
	_, err := fmt.Fprintf(os.Stdout, "| %-56s | %12s | %12s | %6s | %5s | %-6s |\n", cells...)
	must(t, err)
}
