package integration

import (
	"testing"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/proxy/block/initiator"
)

// cpuLoad is a load on a device of each build.
type cpuLoad struct {
	diskLoad
	disks    []*benchDisk // of the base, and of this build
	commands int64        // in one turn
}

// BenchmarkISCSICPU compares the CPU time of three nodes for each command with that of the last release, or another
// baseProgram. Both clusters run all the time, and get the same commands in alternating turns. Writes fill a thin device,
// because the work of vacuum differs too much between runs.
func BenchmarkISCSICPU(b *testing.B) {
	const filledSize, thinSize, turns = 128 << 20, 1 << 40, 4
	const ratioMax = 1.15
	var clusters []*iscsiCluster
	var filled, thin []*benchDisk
	for _, bin := range []string{baseProgram(b, previousRelease(b)), realProgram} {
		c := startISCSIClusterOf(b, bin, 3)
		create := func(name string, size int64) initiator.Config {
			_, config := createBenchDevice(c, api.DeviceCreate{Name: name, Size: size})
			return config
		}
		clusters = append(clusters, c)
		thin = append(thin, openDisk(b, create("thin", thinSize), thinSize))
		filled = append(filled, openFilled(b, create("filled", filledSize), filledSize))
	}
	spent := func(i int) float64 { return moveCluster{clusters[i].fleet}.cpuSeconds() }
	for _, load := range []cpuLoad{
		{diskLoad{name: "random-read-4KiB", size: 4 << 10, random: true}, filled, 8192},
		{diskLoad{name: "sequential-read-1MiB", size: 1 << 20}, filled, 256},
		{diskLoad{name: "sequential-write-1MiB", size: 1 << 20, write: true}, thin, 64},
	} {
		b.Run(load.name, func(b *testing.B) {
			turn := func(i int) float64 {
				return float64(load.run(b, load.disks[i], func(issued int64) bool { return issued >= load.commands*int64(load.size) }))
			}
			turn(0) // to warm up
			turn(1)
			before := [2]float64{spent(0), spent(1)}
			var commands [2]float64
			for b.Loop() {
				for n := range 2 * turns {
					i := (n + 1) / 2 % 2 // 0, 1, 1, 0, and again
					commands[i] += turn(i)
				}
			}
			base := (spent(0) - before[0]) / commands[0]
			ours := (spent(1) - before[1]) / commands[1]
			b.ReportMetric(ours/base, "cpu-ratio")
			b.Logf("%.0f µs of CPU for each command, and %.0f in the base: ratio %.2f", 1e6*ours, 1e6*base, ours/base)
			if ours/base > ratioMax {
				b.Errorf("want a ratio of at most %.2f", ratioMax)
			}
		})
	}
}
