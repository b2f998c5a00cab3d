package integration

import (
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"time"
)

// TestOpenFileLimit opens more connections to each port than the node has descriptors.
func TestOpenFileLimit(t *testing.T) {
	t.Parallel()
	const files = 512
	n := startPatientFleet(t).nodes[0]
	n.stop()
	n.wrap = []string{"sh", "-c", fmt.Sprintf(`ulimit -n %d && exec "$@"`, files), "sh"}
	n.start()
	newRaw(n).makeBucket(t, "files")
	finish := beginUpload(t, n, "/files/key", 1<<20)
	for port := range 4 {
		for range files {
			conn, err := net.DialTimeout("tcp", n.portAddress(port), hangMax)
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = conn.Close() })
		}
	}
	eventually(t, hangMax, "the admin port answers", n.ready)
	if r := finish(make([]byte, 1<<20)); r.status != 200 {
		t.Errorf("the upload in flight: got %v, want 200", r)
	}
	if strings.Contains(n.logText(), "too many open files") {
		t.Error("the node ran out of descriptors")
	}
}

func TestExtremeSettingsKeepTheNodeUsable(t *testing.T) {
	t.Parallel()
	f := startFleet(t, 1, "--roles", "proxy")
	f.set(map[string]string{"net.tcp_congestion": "cubik", "limits.connections": "1000000", "limits.requests": "1000000",
		"limits.header_size": "1MiB", "limits.uploads_memory": "64GiB"})
	n := f.addTarget()
	f.set(map[string]string{"limits.connections": "16", "limits.requests": "16", "limits.header_size": "4KiB",
		"limits.body_timeout": "1s", "limits.drain_timeout": "0s"})
	newRaw(n).makeBucket(t, "stalled")
	n.stop()
	n.start()
	f.agree(agreeMax)
	if !strings.Contains(n.logText(), "using the system default") {
		t.Error("no warning about net.tcp_congestion")
	}
	if r := beginUpload(t, n, "/stalled/key", 100)(nil); !refused(r, "400 RequestTimeout") {
		t.Errorf("a stalled, forwarded upload: got %v, want 400 RequestTimeout", r)
	}
}

func TestPortConflictPreventsJoin(t *testing.T) {
	t.Parallel()
	f := startFleet(t, 1)
	n := f.layOut()
	for _, port := range []struct {
		network string
		offset  int
	}{{"tcp", 0}, {"tcp", 1}, {"tcp", 2}, {"udp", 2}, {"tcp", 3}} {
		var taken io.Closer
		var err error
		if port.network == "udp" {
			taken, err = net.ListenPacket("udp", n.portAddress(port.offset))
		} else {
			taken, err = net.Listen("tcp", n.portAddress(port.offset))
		}
		if err != nil {
			t.Fatal(err)
		}
		n.launch()
		select {
		case <-n.ended:
		case <-time.After(hangMax):
			t.Fatalf("%v taken: the node keeps running", port)
		}
		_ = taken.Close()
		m, err := mapOf(t.Context(), f.nodes[0])
		if err != nil {
			t.Fatal(err)
		}
		if len(m.Nodes()) != 1 || !strings.Contains(n.logTail(3), "address already in use") {
			t.Fatalf("%v taken: the map has %d nodes, want 1 and an error about the port", port, len(m.Nodes()))
		}
	}
}
