package integration

import (
	"fmt"
	"net/http"
	"strconv"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cli/bench"
	"github.com/ais/ais/proxy/block/initiator"
)

// BenchmarkCostOfDisks compares the CPU time of an operation on a node with 12 disks and on a node with one.
func BenchmarkCostOfDisks(b *testing.B) {
	var nodes []*node
	for _, disks := range []int{1, 12} {
		var args []string
		for range disks {
			args = append(args, "--mountpath", b.TempDir())
		}
		n := startNode(b, append(args, "--allow-shared-filesystem")...)
		newRaw(n).want(b, http.StatusCreated, bench.Default().Bucket, `POST /v1/buckets {"name": "@", "policy": "copies=1"}`)
		nodes = append(nodes, n)
	}
	for _, row := range []struct {
		op         bench.Operation
		size, keys int64
		conns      int
	}{
		{bench.List, 16, 5_000, 64}, {bench.List, 16, 50_000, 64},
		{bench.Put, 4 << 10, 2000, 16}, {bench.Get, 4 << 10, 2000, 16},
		{bench.Put, 1 << 20, 50, 16}, {bench.Get, 1 << 20, 50, 16},
		{bench.Put, 64 << 20, 4, 2}, {bench.Get, 64 << 20, 4, 2},
	} {
		b.Run(fmt.Sprintf("%s/size=%d/keys=%d", row.op, row.size, row.keys), func(b *testing.B) {
			var micros [2]float64
			for round := 0; b.Loop(); round++ {
				for _, i := range []int{round % 2, 1 - round%2} {
					p := benchPlan(nodes[i])
					p.Op, p.Size, p.Keys, p.Conns, p.Duration = row.op, row.size, row.keys, row.conns, time.Second
					p.Prefix, p.Prepare = fmt.Sprint(row.size, "-"), round == 0 && row.op != bench.Put
					micros[i] += runBench(b, p).ServerCPUPerOp
				}
			}
			b.ReportMetric(micros[0]/float64(b.N), "µs-with-1-disk")
			if b.ReportMetric(micros[1]/micros[0], "ratio"); row.op == bench.List && micros[1] > 2*micros[0] {
				b.Errorf("12 disks take %.2f times the CPU of one, want at most 2", micros[1]/micros[0])
			}
		})
	}
}

// BenchmarkCostOfSelfCopy counts the bytes that a node writes for a new version with other metadata.
func BenchmarkCostOfSelfCopy(b *testing.B) {
	n := startNode(b)
	c := newRaw(n)
	c.want(b, http.StatusOK, "versioned", "PUT /@", "x-amz-bucket-object-lock-enabled", "true")
	written := func() float64 {
		bytes, err := strconv.ParseFloat(between(sourceText(b, fmt.Sprintf("/proc/%d/io", n.cmd.Process.Pid)), "\nwrite_bytes: ", "\n"), 64)
		if err != nil {
			b.Fatal(err)
		}
		return bytes
	}
	for _, size := range []int{16 << 20, 160 << 20} {
		b.Run(fmt.Sprint(size>>20, "MiB"), func(b *testing.B) {
			c.put(b, "versioned", "k", make([]byte, size))
			before := written()
			for b.Loop() {
				c.want(b, http.StatusOK, "versioned", "PUT /@/k", "x-amz-copy-source", "versioned/k", "x-amz-metadata-directive", "REPLACE")
			}
			each := (written() - before) / float64(b.N)
			if b.ReportMetric(each, "bytes-written"); each > float64(size)/100 {
				b.Errorf("a copy writes %.0f bytes, want at most 1 %% of the object", each)
			}
		})
	}
}

// BenchmarkCostOfDevices clones and rolls back devices whose written chunks are spread evenly.
func BenchmarkCostOfDevices(b *testing.B) {
	c := startISCSICluster(b, 1)
	cpuMillis := func() float64 {
		var t unix.Timespec
		if err := unix.ClockGettime(int32(^c.nodes[0].cmd.Process.Pid<<3|2), &t); err != nil { // the CPU clock of that process
			b.Fatal(err)
		}
		return float64(t.Nano()) / 1e6
	}
	for _, row := range []struct{ size, chunks int64 }{{1 << 40, 256}, {10 << 40, 256}, {1 << 40, 2560}} {
		name := fmt.Sprintf("%dtib-%d-chunks", row.size>>40, row.chunks)
		d := c.create(api.DeviceCreate{Name: name, Size: row.size})
		conn, err := initiator.Dial(b.Context(), initiator.Config{Portal: c.portal, Target: d.Target, Name: "iqn.2026-01.com.example:test"})
		for i, chunk := int64(0), int64(d.ChunkSize); i < row.chunks && err == nil; i++ {
			err = conn.Write(b.Context(), row.size/chunk/row.chunks*i*chunk, make([]byte, chunk))
		}
		if err != nil {
			b.Fatal(err)
		}
		_ = conn.Close()
		c.call("POST", "/"+name+"/snapshots", api.DeviceSnapshotCreate{Name: "s"})
		b.Run(name, func(b *testing.B) {
			millis := map[string]float64{}
			for b.Loop() {
				for _, command := range [][2]string{{"clone", fmt.Sprint(name, "-", time.Now().UnixMilli())}, {"rollback", "--force"}} {
					before := cpuMillis()
					if _, err := runAIS(b.Context(), c.nodes[0], nil, "block", command[0], name+"@s", command[1]); err != nil {
						b.Fatal(err)
					}
					millis[command[0]] += cpuMillis() - before
				}
			}
			for command, sum := range millis {
				b.ReportMetric(sum/float64(b.N), "cpu-ms/"+command)
			}
		})
	}
}
