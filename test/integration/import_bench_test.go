package integration

import (
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/ais/ais/test/miniotest"
)

// BenchmarkImport copies one MinIO bucket into one node by an import and by `rclone sync`, which gets 16
// transfers instead of its default of 4. CPU time is that of MinIO, the node and the command together. It fails if the import is slower.
func BenchmarkImport(b *testing.B) {
	rclone := requireProgram(b, "rclone")
	for _, c := range []struct {
		name        string
		count, size int
	}{{"small", 5000, 4 << 10}, {"large", 16, 64 << 20}} {
		b.Run(c.name, func(b *testing.B) {
			source, f := miniotest.Start(b), startFleet(b, 1)
			r := newImportRig(b, f, f.nodes[0])
			r.addRemote("old", source.URL, source.AccessKey, source.SecretKey)
			fillImportSource(b, source, c.count, c.size)
			viaRclone := func(bucket string) time.Duration {
				const remote = ":s3,provider=%s,endpoint='%s',access_key_id=%s,secret_access_key='%s':%s"
				cmd := exec.CommandContext(b.Context(), rclone, "sync", "--transfers=16", "--checkers=16", "--fast-list",
					fmt.Sprintf(remote, "Minio", source.URL, source.AccessKey, source.SecretKey, "source"), fmt.Sprintf(remote, "Other", r.asked.url(), rootKey, rootSecret, bucket))
				cmd.Env = environment()
				if out, err := cmd.CombinedOutput(); err != nil {
					b.Fatalf("rclone: %v\n%s", err, out)
				}
				return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
			}
			job := func(bucket string) time.Duration { // the node does the work
				r.finish(r.start("old/source", bucket, "--final"), "")
				return 0
			}
			var wall, cpu [2]time.Duration
			for round := 0; b.Loop(); round++ {
				for _, i := range [2]int{round % 2, 1 - round%2} {
					bucket := fmt.Sprintf("copy-%d-%d", round, i)
					r.ais("bucket", "create", bucket)
					began, used := time.Now(), importCPU(b, source.Pid(), r.asked.cmd.Process.Pid)
					cpu[i] += [2]func(string) time.Duration{job, viaRclone}[i](bucket)
					wall[i], cpu[i] = wall[i]+time.Since(began), cpu[i]+importCPU(b, source.Pid(), r.asked.cmd.Process.Pid)-used
					wantKeyCount(b, r.asked, bucket, c.count)
				}
			}
			for i, name := range [2]string{"import", "rclone"} {
				b.ReportMetric(wall[i].Seconds()/float64(b.N), name+"-s")
				b.ReportMetric(cpu[i].Seconds()/float64(b.N), name+"-cpu-s")
			}
			if wall[0] > wall[1] || cpu[0] > cpu[1] {
				b.Errorf("the import took %v and %v of CPU, rclone %v and %v", wall[0], cpu[0], wall[1], cpu[1])
			}
		})
	}
}

func fillImportSource(b *testing.B, source *miniotest.Server, count, size int) {
	source.Bucket("source", false)
	random := make([]byte, size)
	_, _ = rand.Read(random) // it never fails
	body := string(random)
	const writers = 8
	var all sync.WaitGroup
	for first := range writers {
		all.Go(func() {
			for i := first; i < count; i += writers {
				if _, err := source.Client.PutObject(b.Context(), "source", fmt.Sprintf("%02d/%06d", i%50, i), strings.NewReader(body), int64(size),
					minio.PutObjectOptions{DisableContentSha256: true}); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	all.Wait()
}

// importCPU returns the CPU time that running processes have used.
func importCPU(t testing.TB, pids ...int) (sum time.Duration) {
	for _, pid := range pids {
		stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
		importOK(t, err)
		for _, field := range strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+1:]))[11:13] { // utime and stime
			ticks, err := strconv.Atoi(field)
			importOK(t, err)
			sum += time.Duration(ticks) * 10 * time.Millisecond
		}
	}
	return sum
}
