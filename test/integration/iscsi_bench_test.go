package integration

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/proxy/block/initiator"
	"github.com/ais/ais/test/prereq"
	"github.com/ais/ais/test/testport"
)

const (
	benchDeviceSize = 1 << 30
	benchQueueDepth = 32
	// benchVolumeSize spreads the device over many volumes, as a large device is at the default size. With few
	// volumes, vacuum would find them mostly dead and have little to copy.
	benchVolumeSize = "64MiB"
)

// diskLoad is a pattern of I/O.
type diskLoad struct {
	name          string
	size          int
	write, random bool
	duration      time.Duration // ten times as long with AIS_LONG
	// The least ratios on one node to tgt and to the last release; 0 for none.
	ofTgt, ofRelease float64
}

var (
	randomWrites = diskLoad{"random-write-IOPS", 4 << 10, true, true, 12 * time.Second, 0, 0}
	diskLoads    = []diskLoad{
		randomWrites,
		{"random-read-IOPS", 4 << 10, false, true, 3 * time.Second, 0.5, 0},
		{"sequential-write-MiB/s", 1 << 20, true, false, 5 * time.Second, 0, 0},
		{"sequential-read-MiB/s", 1 << 20, false, false, 3 * time.Second, 0, 0.7},
	}
)

// run keeps the queue full until done, which is asked with the bytes issued so far. It returns the number of commands.
func (l diskLoad) run(b *testing.B, conn *benchDisk, done func(issued int64) bool) int64 {
	var issued, commands atomic.Int64
	var workers sync.WaitGroup
	for i := range benchQueueDepth {
		workers.Go(func() {
			random, data := rand.NewChaCha8([32]byte{byte(i), byte(time.Now().UnixNano())}), make([]byte, l.size)
			_, _ = random.Read(data) // it never fails
			transfer := conn.Read
			if l.write {
				transfer = conn.Write
			}
			for {
				offset := issued.Add(int64(l.size)) - int64(l.size)
				if done(offset) {
					return
				}
				if offset += conn.next; l.random {
					offset = int64(random.Uint64()>>32) * int64(l.size)
				}
				if err := transfer(b.Context(), offset%conn.size, data); err != nil {
					b.Errorf("%s: %v", l.name, err)
					return
				}
				commands.Add(1)
			}
		})
	}
	workers.Wait()
	if b.Failed() {
		b.FailNow()
	}
	if !l.random {
		conn.next += commands.Load() * int64(l.size)
	}
	return commands.Load()
}

// measure returns the rate in the unit of the load's name, and the bytes transferred.
func (l diskLoad) measure(b *testing.B, conn *benchDisk) (rate, bytes float64) {
	if long() {
		l.duration *= 10
	}
	began := time.Now()
	commands := float64(l.run(b, conn, func(int64) bool { return time.Since(began) > l.duration }))
	rate = commands / time.Since(began).Seconds()
	if !l.random {
		rate *= float64(l.size) / (1 << 20)
	}
	return rate, commands * float64(l.size)
}

// benchDisk is a session with a device of some size.
type benchDisk struct {
	*initiator.Conn
	size int64
	next int64 // where a sequential load goes on
}

func openDisk(b *testing.B, config initiator.Config, size int64) *benchDisk {
	config.Name = "iqn.2026-01.com.example:bench"
	conn, err := initiator.Dial(b.Context(), config)
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = conn.Close() })
	return &benchDisk{Conn: conn, size: size}
}

// openFilled logs in and writes the whole device.
func openFilled(b *testing.B, config initiator.Config, size int64) *benchDisk {
	filled := openDisk(b, config, size)
	diskLoad{name: "fill", size: 1 << 20, write: true}.run(b, filled, func(issued int64) bool { return issued >= size })
	return filled
}

// createBenchDevice makes a device with CHAP, which every release is asked for in the same way.
func createBenchDevice(c *iscsiCluster, create api.DeviceCreate) (api.Device, initiator.Config) {
	create.CHAPUser, create.CHAPSecret = compatCHAPUser, compatCHAPSecret
	d := c.create(create)
	return d, initiator.Config{Portal: c.portal, Target: d.Target, User: compatCHAPUser, Secret: compatCHAPSecret}
}

// measureDevice runs all loads on a full device while vacuum runs, and returns their rates.
func measureDevice(b *testing.B, bin string, nodes int) (rates []float64) {
	c := startISCSIClusterOf(b, bin, nodes)
	c.set(map[string]string{"volume.size": benchVolumeSize})
	if bin == realProgram { // the release always does
		c.freeAtOnce()
	}
	chunkKiB, err := strconv.Atoi(cmp.Or(os.Getenv("AIS_CHUNK_KIB"), "0")) // 0 is the default size
	if err != nil {
		b.Fatal(err)
	}
	d, config := createBenchDevice(c, api.DeviceCreate{Name: "bench", Size: benchDeviceSize, ChunkSize: chunkKiB << 10})
	conn := openFilled(b, config, benchDeviceSize)
	// Overwrite until vacuum has begun, and as many chunks as make half of the device.
	vacuumed := func() float64 { return sumSeries(c.nodes, "ais_store_vacuumed_total") }
	for written := int64(0); vacuumed() == 0 || written*int64(d.ChunkSize) < benchDeviceSize/2; {
		written += randomWrites.run(b, conn, func(issued int64) bool { return issued >= 16<<20 })
		if written*int64(d.ChunkSize) > 8*benchDeviceSize {
			b.Fatal("vacuum does not start")
		}
	}
	for _, load := range diskLoads {
		stored, volumes := storedBytes(b, c.nodes), vacuumed()
		rate, bytes := load.measure(b, conn)
		rates = append(rates, rate)
		line := fmt.Sprintf("%s: %.0f", load.name, rate)
		if load.write {
			line += fmt.Sprintf(", write amplification %.1f, %.0f volumes vacuumed, the volumes hold %.1f times the device",
				(storedBytes(b, c.nodes)-stored)/bytes, vacuumed()-volumes, volumeBytes(b, c.nodes)/benchDeviceSize)
		}
		b.Log(line) // metrics are not printed if the benchmark misses a goal
	}
	for _, n := range c.nodes {
		b.Logf("peak memory of node %s: %d MiB", c.id(n), n.peakMemory()>>20)
		n.kill()       // its vacuum must not slow down what is measured next
		n.forgetData() // nor its files fill the page cache
	}
	b.ReportMetric(0, "ns/op")
	return rates
}

// storedBytes returns what the nodes have written to disks, by the kernel's count.
func storedBytes(b *testing.B, nodes []*node) (sum float64) {
	for _, n := range nodes {
		bytes, err := strconv.ParseFloat(between(sourceText(b, fmt.Sprintf("/proc/%d/io", n.cmd.Process.Pid)), "\nwrite_bytes: ", "\n"), 64)
		if err != nil {
			b.Fatal(err)
		}
		sum += bytes
	}
	return sum
}

func volumeBytes(b *testing.B, nodes []*node) (sum float64) {
	for _, n := range nodes {
		names, err := filepath.Glob(filepath.Join(n.mountpath(), ".ais", "volumes", "*.vol"))
		if err != nil {
			b.Fatal(err)
		}
		for _, name := range names {
			if info, err := os.Stat(name); err == nil { // or else it has just been vacuumed
				sum += float64(info.Size())
			}
		}
	}
	return sum
}

// appendRate returns the bytes per second of a loop that does nothing but append a batch to a preallocated file and sync it.
func appendRate(b *testing.B, batch int) float64 {
	name := filepath.Join(b.TempDir(), "log")
	f, err := disk.OS().OpenFile(name, disk.Create)
	if err == nil {
		err = f.Preallocate(0, benchDeviceSize)
	}
	data, began := make([]byte, batch), time.Now()
	_, _ = rand.NewChaCha8([32]byte{}).Read(data) // it never fails
	for at := int64(0); at < benchDeviceSize && err == nil; at += int64(batch) {
		if _, err = f.WriteAt(data, at); err == nil {
			err = f.Sync()
		}
	}
	took := time.Since(began)
	if err != nil {
		b.Fatal(err)
	}
	if err := errors.Join(f.Close(), os.Remove(name)); err != nil {
		b.Fatal(err)
	}
	return benchDeviceSize / took.Seconds()
}

// startTgt serves a file on loopback with synchronous writes, a thread for each command, and large PDUs.
func startTgt(b *testing.B) initiator.Config {
	port, file := testport.Take(b, 1), filepath.Join(b.TempDir(), "disk")
	config := initiator.Config{Portal: fmt.Sprint("127.0.0.1:", port), Target: "iqn.2026-01.com.example:tgt", LUN: 1}
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		b.Fatal(err)
	}
	if err := os.Truncate(file, benchDeviceSize); err != nil {
		b.Fatal(err)
	}
	control := strconv.Itoa(port%32767 + 1) // the number of its control socket
	startDaemon(b, "tgtd", "--foreground", "--control-port", control, "--nr_iothreads", strconv.Itoa(benchQueueDepth), "--iscsi", "portal="+config.Portal)
	admin := func(args string, more ...string) []string {
		return append(strings.Fields("--control-port "+control+" --lld iscsi "+args), more...)
	}
	eventually(b, time.Minute, "tgtd answers", func() error { return iscsiProgram(b, "tgtadm", admin("--mode system --op show")...).Run() })
	runISCSIProgram(b, "tgtadm", admin("--mode target --op new --tid 1 --targetname", config.Target)...)
	runISCSIProgram(b, "tgtadm", admin("--mode logicalunit --op new --tid 1 --lun 1 --bsoflags sync --backing-store", file)...)
	for key, value := range map[string]string{"MaxRecvDataSegmentLength": "262144", "MaxXmitDataSegmentLength": "262144",
		"FirstBurstLength": "262144", "MaxBurstLength": "1048576"} {
		runISCSIProgram(b, "tgtadm", admin("--mode target --op update --tid 1 --name", key, "--value", value)...)
	}
	runISCSIProgram(b, "tgtadm", admin("--mode target --op bind --tid 1 --initiator-address 127.0.0.1")...)
	return config
}

// BenchmarkISCSIBesideTgt compares one node with tgt and with the last release, or another baseProgram, on the same file
// system. It fails if reads fall below their limits.
func BenchmarkISCSIBesideTgt(b *testing.B) {
	prereq.Root(b, "to run tgtd")
	base := baseProgram(b, previousRelease(b))
	tgt := startTgt(b)
	conn := openFilled(b, tgt, benchDeviceSize)
	var theirs []float64
	for _, load := range diskLoads {
		rate, _ := load.measure(b, conn)
		theirs = append(theirs, rate)
	}
	const chunk = 16 << 10
	b.Logf("a bare loop appends and syncs %.0f chunks/s in batches of %d, and %.0f MiB/s in batches of 8 MiB",
		appendRate(b, benchQueueDepth*chunk)/chunk, benchQueueDepth, appendRate(b, 8<<20)/(1<<20))
	b.Log("the release:")
	released := measureDevice(b, base, 1)
	b.Log("this build:")
	for i, ours := range measureDevice(b, realProgram, 1) {
		load := diskLoads[i]
		b.Logf("%s: ais %.0f; tgt %.0f, ratio %.2f; the release %.0f, ratio %.2f", load.name, ours, theirs[i], ours/theirs[i], released[i], ours/released[i])
		if least := max(load.ofTgt*theirs[i], load.ofRelease*released[i]); ours < least {
			b.Errorf("%s: want at least %.0f", load.name, least)
		}
	}
}

// BenchmarkISCSIThreeNodes measures a device with two copies.
func BenchmarkISCSIThreeNodes(b *testing.B) { measureDevice(b, realProgram, 3) }

// BenchmarkISCSIFailover times a write from QEMU that follows the death of the owner, with the default lease.
// The owner is the primary the second time, so that an election comes first.
func BenchmarkISCSIFailover(b *testing.B) {
	measure(b, func(t testing.TB) {
		c := startISCSICluster(t, 3)
		d := c.create(api.DeviceCreate{Name: "bench", Size: benchDeviceSize})
		write := startQEMUWriter(t, d.URL)
		for _, figure := range []string{"resume-s", "resume-primary-s"} {
			owner := c.byID(c.served(d.Name).Owner)
			if figure == "resume-s" {
				c.makePrimary(c.others(owner)[0])
			} else {
				c.makePrimary(owner)
			}
			write()
			timed(t, figure, func() {
				owner.kill()
				write()
			})
			owner.start()
			c.agree(agreeMax)
			c.awaitSettled(agreeMax)
		}
	}, atMost("resume-s", 6), atMost("resume-primary-s", 6))
}

// startQEMUWriter keeps a device open in qemu-io. The function writes 4 MiB, which touches chunks on every node.
func startQEMUWriter(t testing.TB, url string) (write func()) {
	cmd := iscsiProgram(t, "qemu-io", "-f", "raw", url)
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test has killed it
	lines := bufio.NewScanner(out)
	return func() {
		if _, err := fmt.Fprintln(in, "write 0 4M"); err != nil {
			t.Fatal(err)
		}
		for lines.Scan() && !strings.Contains(lines.Text(), "failed") {
			if strings.Contains(lines.Text(), "wrote ") {
				return
			}
		}
		t.Fatalf("qemu-io did not write: %q, %v", lines.Text(), lines.Err())
	}
}
