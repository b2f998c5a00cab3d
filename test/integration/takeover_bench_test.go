package integration

import (
	"context"
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/ais/ais/test/miniotest"
)

const takeoverBudget = 1 << 30

var takeoverObjects = flag.Int("takeover.objects", 20_000, "how many objects BenchmarkTakeover moves")

// BenchmarkTakeover moves one folder of objects of 4 KiB by a takeover, which includes its survey and both starts of its
// node. `mc mirror` then gets the same time to copy them into a running server. It fails if the takeover is slower, uses more
// CPU for each object, or exceeds its budget.
func BenchmarkTakeover(b *testing.B) {
	var takeover, mirror moved
	var peak int64
	for b.Loop() {
		source := miniotest.StartWith(b, miniotest.Options{NoKMS: true})
		source.Bucket("source", false)
		importPut(b, source.Client, "source", "0", strings.Repeat("x", 4<<10), minio.PutObjectOptions{})
		source.Kill()
		copyKeys(b, filepath.Join(source.Drive(), "source"), *takeoverObjects)

		began := time.Now()
		n := startServerOn(b, source, source.Drive())
		took := time.Since(began)
		takeover.add(*takeoverObjects, took, importCPU(b, n.cmd.Process.Pid))
		peak = max(peak, n.peakMemory())
		wantKeyCount(b, n, "source", *takeoverObjects)
		n.kill()
		b.Logf("the takeover took %v and %d MiB", took.Round(time.Second), peak>>20)

		source.Restart()
		mirror.add(mirrorFor(b, source, took))
	}
	takeover.report(b, "takeover")
	mirror.report(b, "mirror")
	b.ReportMetric(float64(peak>>20), "peak-MiB")
	if takeover.rate() < mirror.rate() || takeover.cpuEach() > mirror.cpuEach() || peak > takeoverBudget {
		b.Errorf("the takeover moved %+v with %d MiB; mc mirror copied %+v", takeover, peak>>20, mirror)
	}
}

// moved is the sum of the runs of one tool.
type moved struct {
	objects   int
	wall, cpu time.Duration
}

func (m *moved) add(objects int, wall, cpu time.Duration) {
	m.objects += objects
	m.wall += wall
	m.cpu += cpu
}

func (m *moved) rate() float64 { return float64(m.objects) / m.wall.Seconds() }

// cpuEach is in microseconds.
func (m *moved) cpuEach() float64 { return float64(m.cpu.Microseconds()) / float64(m.objects) }

func (m *moved) report(b *testing.B, name string) {
	b.ReportMetric(m.rate(), name+"-objects/s")
	b.ReportMetric(m.cpuEach(), name+"-cpu-us/object")
}

// startServerOn runs `ais server` with MinIO's root key, and waits until it is ready.
func startServerOn(b *testing.B, source *miniotest.Server, dir string) *node {
	_, n := layOutTakeover(b, source)
	n.command[1] = dir
	n.env = append(serverVariables(n, rootKey, rootSecret), fmt.Sprint("AIS_MEMORY=", takeoverBudget), "MINIO_DEFAULT_BUCKETS=source")
	n.bin = realProgram
	n.launch()
	eventually(b, 24*time.Hour, "the server is ready", func() error {
		if !n.running() {
			b.Fatalf("the server has ended:\n%s", n.logTail(40))
		}
		if r, err := unsigned(b, "GET", n.url()+"/minio/health/ready"); err != nil || r.status != 200 {
			return errUnlike
		}
		return nil
	})
	return n
}

// mirrorFor runs `mc mirror` into a new server for at most limit. cpu is that of all three processes.
func mirrorFor(b *testing.B, source *miniotest.Server, limit time.Duration) (objects int, wall, cpu time.Duration) {
	n := startServerOn(b, source, b.TempDir())
	defer n.kill()
	ctx, cancel := context.WithTimeout(b.Context(), limit)
	defer cancel()
	mc := exec.CommandContext(ctx, miniotest.Program(b, "mc"), "mirror", "--quiet", "old/source", "new/source")
	mc.Env = []string{"HOME=" + b.TempDir(), "MC_CONFIG_DIR=" + b.TempDir(),
		fmt.Sprintf("MC_HOST_new=http://%s:%s@%s", rootKey, rootSecret, n.address()),
		fmt.Sprintf("MC_HOST_old=http://%s:%s@%s", source.AccessKey, source.SecretKey, source.Client.EndpointURL().Host)}
	began := time.Now()
	before := importCPU(b, source.Pid(), n.cmd.Process.Pid)
	if err := mc.Run(); ctx.Err() == nil {
		importOK(b, err)
	}
	wall = time.Since(began)
	cpu = importCPU(b, source.Pid(), n.cmd.Process.Pid) - before + mc.ProcessState.UserTime() + mc.ProcessState.SystemTime()
	objects, err := namesIn(b.Context(), n, "source")
	importOK(b, err)
	return objects, wall, cpu
}
