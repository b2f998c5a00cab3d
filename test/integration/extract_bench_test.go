package integration

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

// BenchmarkExtract writes all objects of a server to a folder, with `ais get` and then, once the server has stopped, with
// `ais extract`. The CPU time of the first includes the server's. It fails if the second takes more than twice as long.
func BenchmarkExtract(b *testing.B) {
	for _, c := range []struct{ objects, size int }{{10_000, 4 << 10}, {16, 32 << 20}} {
		b.Run(fmt.Sprint(c.size>>10, "KiB"), func(b *testing.B) {
			f := &fleet{t: b, whole: b, bin: realProgram}
			n := f.layOut()
			n.start()
			client, body := newRaw(n), numbered("x", c.size)
			client.makeBucket(b, "files")
			dir := b.TempDir()
			for i := range c.objects {
				importOK(b, os.WriteFile(filepath.Join(dir, fmt.Sprint(i)), body, 0o600))
			}
			_, err := runAIS(b.Context(), n, nil, "put", dir, "files/all/")
			importOK(b, err)
			importOK(b, os.RemoveAll(dir))

			// Each run removes its files, so that the next has the same page cache.
			timed := func(m *moved, args ...string) {
				cmd := exec.CommandContext(b.Context(), n.cli(), append(args, dir)...)
				cmd.Env = append(environment(), "AIS_ENDPOINT="+n.url(), "AIS_ACCESS_KEY="+rootKey, "AIS_SECRET_KEY="+rootSecret)
				began := time.Now()
				if out, err := cmd.CombinedOutput(); err != nil {
					b.Fatalf("%v: %s", err, out)
				}
				m.add(c.objects, time.Since(began), cmd.ProcessState.UserTime()+cmd.ProcessState.SystemTime())
				importOK(b, os.RemoveAll(dir))
			}
			var get, extract moved
			for b.Loop() {
				get.cpu -= importCPU(b, n.cmd.Process.Pid)
				timed(&get, "get", "files/all/")
				get.cpu += importCPU(b, n.cmd.Process.Pid)
				n.stop()
				timed(&extract, "extract", filepath.Join(n.dir, "data"), "--to")
				n.start()
			}
			get.report(b, "get")
			extract.report(b, "extract")
			b.ReportMetric(get.rate()/extract.rate(), "extract/get-time")
			b.ReportMetric(extract.cpuEach()/get.cpuEach(), "extract/get-cpu")
			if extract.wall > 2*get.wall {
				b.Errorf("ais extract took %v, and ais get %v", extract.wall, get.wall)
			}
		})
	}
}
