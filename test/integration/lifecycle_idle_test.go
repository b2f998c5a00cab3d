package integration

import (
	"bytes"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// BenchmarkIdleWithLifecycleBuckets measures three idle nodes once 10,000 buckets with lifecycle rules have had their pass.
func BenchmarkIdleWithLifecycleBuckets(b *testing.B) {
	const buckets, window, percentMax = 10_000, 30 * time.Second, 2.0
	f := startFleet(b, 3)
	f.awaitSettled(hangMax)
	createLifecycleBuckets(b, f.nodes[0], buckets)
	gauge := func(n *node, name string) float64 {
		match := regexp.MustCompile("(?m)^" + regexp.QuoteMeta(name) + ` (\S+)$`).FindStringSubmatch(n.metrics())
		if match == nil {
			b.Fatalf("no metric %s", name)
		}
		value, err := strconv.ParseFloat(match[1], 64)
		if err != nil {
			b.Fatal(err)
		}
		return value
	}
	// A scrape with this many buckets costs more than the idle node does, so CPU time comes from /proc.
	idleFor := func(d time.Duration) (entries, percent float64) {
		index := gauge(f.nodes[0], "ais_control_index")
		var before []float64
		for _, n := range f.nodes {
			before = append(before, cpuSeconds(b, n))
		}
		<-time.After(d)
		for i, n := range f.nodes {
			percent = max(percent, 100*(cpuSeconds(b, n)-before[i])/d.Seconds())
		}
		return gauge(f.nodes[0], "ais_control_index") - index, percent
	}
	eventually(b, jobWait, "the passes have ended", func() error {
		if entries, _ := idleFor(10 * time.Second); entries > 0 || gauge(f.nodes[0], `ais_jobs_in_sync{kind="expire"}`) == 0 {
			return fmt.Errorf("a pass runs, or there were %.0f Raft entries", entries)
		}
		return nil
	})
	if gauge(f.nodes[0], `ais_jobs_last_completed_timestamp_seconds{kind="expire"}`) == 0 {
		b.Fatal("no lifecycle pass has completed")
	}
	for b.Loop() {
		entries, percent := idleFor(window)
		b.ReportMetric(entries, "raft-entries")
		if b.ReportMetric(percent, "%cpu/node"); entries > 0 || percent >= percentMax {
			b.Errorf("%.0f Raft entries and %.1f %% of a core, want none and less than %.0f %%", entries, percent, percentMax)
		}
	}
}

func createLifecycleBuckets(t testing.TB, through *node, count int) {
	const clients = 16
	rules := []byte("<LifecycleConfiguration><Rule><ID>old</ID><Status>Enabled</Status><Filter><Prefix></Prefix></Filter>" +
		"<Expiration><Days>365</Days></Expiration></Rule></LifecycleConfiguration>")
	var creating sync.WaitGroup
	for client := range clients {
		creating.Go(func() {
			c := newRaw(through)
			for i := client; i < count; i += clients {
				name := fmt.Sprintf("bucket-%05d", i)
				if err := makeBucket(t.Context(), c, name); err != nil {
					t.Error(err)
					return
				}
				r, err := c.do(t.Context(), call{method: "PUT", path: "/" + name, query: url.Values{"lifecycle": {""}}, body: rules})
				if err != nil || r.status != http.StatusOK {
					t.Errorf("rules of %s: %v, %v", name, r, err)
					return
				}
			}
		})
	}
	creating.Wait()
}

// cpuSeconds returns the CPU time that a running node has used.
func cpuSeconds(t testing.TB, n *node) float64 {
	const ticksPerSecond, userTimeField = 100, 11 // the fields are counted after the command's name
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", n.cmd.Process.Pid))
	if err != nil {
		t.Fatal(err)
	}
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	var user, system float64
	if _, err := fmt.Sscan(fields[userTimeField]+" "+fields[userTimeField+1], &user, &system); err != nil {
		t.Fatal(err)
	}
	return (user + system) / ticksPerSecond
}
