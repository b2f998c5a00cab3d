package compare

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ais/ais/cli/bench"
	"github.com/ais/ais/internal/plural"
)

// Result is all that a comparison measured.
type Result struct {
	Cores           int       `json:"cores"`
	Rounds          int       `json:"rounds"`
	Seconds         float64   `json:"seconds"`            // of each row
	DiskMBPerSecond []float64 `json:"disk_mb_per_second"` // synced writes, one figure per round
	Samples         []Sample  `json:"samples"`

	systems []system
	rows    []row
}

// Sample is one row of one system in one round.
type Sample struct {
	System string `json:"system"`
	Row    string `json:"row"`
	*bench.Report
}

// figures are medians over the rounds. All are zero for a row that was not measured.
type figures struct {
	rate, slowest, fastest float64 // operations per second
	p99, cpu               float64 // microseconds
	failed                 int64   // in all rounds
}

func (r *Result) figures(s system, of row) (f figures) {
	var rates, p99s, cpus []float64
	for _, x := range r.Samples {
		if x.System == s.String() && x.Row == of.name {
			rates, p99s, cpus = append(rates, x.OpsPerSecond), append(p99s, x.Latency.P99), append(cpus, x.ServerCPUPerOp)
			f.failed += x.Failed
		}
	}
	if len(rates) > 0 {
		f.rate, f.slowest, f.fastest, f.p99, f.cpu = median(rates), slices.Min(rates), slices.Max(rates), median(p99s), median(cpus)
	}
	return f
}

func median(values []float64) float64 {
	v := slices.Sorted(slices.Values(values))
	return (v[(len(v)-1)/2] + v[len(v)/2]) / 2
}

// bestPeer returns the fastest other product on the same hardware.
func (r *Result) bestPeer(on shape, of row) (name string, best figures) {
	for _, s := range r.systems {
		if f := r.figures(s, of); s.isPeer() && !s.usesTLS() && s.shape == on && f.rate > best.rate {
			name, best = products[s.product], f
		}
	}
	return name, best
}

// Markdown returns the tables of the result.
func (r *Result) Markdown() string {
	out := fmt.Sprintf("Medians of %s of %g s per row, on %s shared by the client and all servers. The disk took %s MB/s of synced writes (%s to %s).\n",
		plural.Of(r.Rounds, "round"), r.Seconds, plural.Of(r.Cores, "core"),
		number(median(r.DiskMBPerSecond)), number(slices.Min(r.DiskMBPerSecond)), number(slices.Max(r.DiskMBPerSecond)))
	for _, s := range r.systems {
		if s.survivesTwo() {
			out += r.shapeTables(s)
			continue
		}
		switch s.product {
		case "ais", "aisdefault", "aisplain":
			out += r.againstPeers(s) + r.againstDisk(s)
		case "aisec":
			out += r.againstMinIO(s, s.as("miniod")) + r.againstCopies(s)
		case "aisecplain":
			out += r.againstMinIO(s, s.as("miniod"))
		case "aisectls":
			out += r.againstMinIO(s, s.as("miniodtls"))
		case "bare":
			out += r.againstFloor(s) + r.againstDisk(s)
		case "barec":
			out += r.codedFloor(s)
		}
	}
	return out + r.allFigures()
}

// title begins the heading of a table about ais.
func (s system) title() string {
	if s.isPlain() {
		return plural.Of(s.nodes, "node") + ", plain data"
	}
	if s.copies() == 3 {
		return plural.Of(s.nodes, "node") + ", the default `copies=3`"
	}
	return plural.Of(s.nodes, "node")
}

func (r *Result) againstPeers(s system) string {
	header := []string{"operation", "ais ops/s", "best peer ops/s", "ratio", "ais p99", "peer p99", "ais CPU per op", "peer CPU per op"}
	single := onNodes("ais", 1)
	scaled := s != single && slices.Contains(r.systems, single)
	if scaled {
		header = append(header, fmt.Sprintf("CPU per op, %s / %s", s, single))
	}
	var lines [][]string
	for _, of := range r.rows {
		f := r.figures(s, of)
		name, peer := r.bestPeer(s.shape, of)
		lead := ratio(f.rate, peer.rate)
		if f.rate > 0 && f.rate < peer.rate {
			lead = "**" + lead + "** (slower)"
		}
		line := []string{of.title(), number(f.rate), strings.TrimSpace(number(peer.rate) + " " + name), lead,
			duration(f.p99), duration(peer.p99), duration(f.cpu), duration(peer.cpu)}
		if scaled {
			line = append(line, ratio(f.cpu, r.figures(single, of).cpu))
		}
		lines = append(lines, line)
	}
	return table(s.title(), header, lines)
}

// againstDisk relates large writes to the disk, which takes all copies.
func (r *Result) againstDisk(s system) string {
	copies := min(s.nodes, s.copies())
	var lines [][]string
	for _, of := range r.rows {
		if f := r.figures(s, of); of.op == bench.Put && of.size >= 1<<20 && f.rate > 0 {
			payload := f.rate * float64(of.size) / 1e6
			written := payload * float64(copies)
			lines = append(lines, []string{of.title(), number(payload), number(written), fmt.Sprintf("%.0f %%", 100*written/median(r.DiskMBPerSecond))})
		}
	}
	return table(plural.Of(s.nodes, "node")+", "+products[s.product]+" against the disk", []string{"operation", "MB/s from clients", "MB/s to the disk", "of its synced write rate"}, lines)
}

// againstMinIO compares two clusters that erasure-code.
func (r *Result) againstMinIO(s, minio system) string {
	return r.against(s.title()+", `ec=2+1` against a "+products[minio.product], s, minio, "MinIO")
}

// against compares ais with one other system, whose columns have a name.
func (r *Result) against(title string, s, other system, name string) string {
	var lines [][]string
	for _, of := range r.rows {
		if f, peer := r.figures(s, of), r.figures(other, of); peer.rate > 0 {
			lines = append(lines, []string{of.title(), number(f.rate), number(peer.rate), ratio(f.rate, peer.rate), duration(f.cpu), duration(peer.cpu)})
		}
	}
	return table(title, []string{"operation", "ais ops/s", name + " ops/s", "ratio", "ais CPU per op", name + " CPU per op"}, lines)
}

func (r *Result) againstCopies(s system) string {
	var lines [][]string
	for _, of := range r.rows {
		coded, copied := r.figures(s, of), r.figures(s.as("ais"), of)
		if of.op == bench.Get && copied.rate > 0 {
			lines = append(lines, []string{of.title(), number(coded.rate), number(copied.rate), duration(coded.cpu), duration(copied.cpu), ratio(coded.cpu, copied.cpu)})
		}
	}
	return table(plural.Of(s.nodes, "node")+", erasure-coded against copies",
		[]string{"operation", "`ec=2+1` ops/s", "`copies=2` ops/s", "`ec=2+1` CPU per op", "`copies=2` CPU per op", "CPU ratio"}, lines)
}

func (r *Result) allFigures() string {
	var lines [][]string
	for _, of := range r.rows {
		for _, s := range r.systems {
			if !s.serves(of) {
				continue
			}
			f := r.figures(s, of)
			line := []string{of.title(), s.String(), number(f.rate), number(f.slowest) + " to " + number(f.fastest), duration(f.p99), duration(f.cpu), strconv.FormatInt(f.failed, 10)}
			if f.rate == 0 {
				line[3], line[6] = none, "the run"
			}
			lines = append(lines, line)
		}
	}
	return table("All figures", []string{"operation", "system", "ops/s", "range over rounds", "p99", "CPU per op", "failed"}, lines)
}

// table returns "" if there are no lines.
func table(title string, header []string, lines [][]string) string {
	if len(lines) == 0 {
		return ""
	}
	out := fmt.Sprintf("\n### %s\n\n| %s |\n|%s\n", title, strings.Join(header, " | "), strings.Repeat("---|", len(header)))
	for _, line := range lines {
		out += "| " + strings.Join(line, " | ") + " |\n"
	}
	return out
}

// none stands for a figure that was not measured.
const none = "–"

func number(x float64) string {
	switch {
	case x == 0:
		return none
	case x < 99.95:
		return fmt.Sprintf("%.1f", x)
	}
	digits := fmt.Sprintf("%.0f", x)
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits
}

func duration(micros float64) string {
	switch {
	case micros == 0:
		return none
	case micros < 1000:
		return fmt.Sprintf("%.0f µs", micros)
	}
	return number(micros/1000) + " ms"
}

func ratio(a, b float64) string {
	if a == 0 || b == 0 {
		return none
	}
	return fmt.Sprintf("%.2f", a/b)
}
