package integration

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/proxy/block/initiator"
)

// TestBlockCommands takes a device through its life with the CLI. It has more chunks than a page of a listing.
func TestBlockCommands(t *testing.T) {
	t.Parallel()
	const size = 5 << 20
	c, ctx := startISCSICluster(t, 1), t.Context()
	n := c.nodes[0]
	run := func(args ...string) []byte {
		t.Helper()
		out, err := runAIS(ctx, n, nil, append([]string{"block"}, args...)...)
		if err != nil {
			t.Fatalf("ais block %s: %v", args, err)
		}
		return out
	}
	show := func(args ...string) (d api.Device) {
		t.Helper()
		if err := json.Unmarshal(run(append(args, "--json")...), &d); err != nil {
			t.Fatal(err)
		}
		return d
	}
	// with logs in, and repeats do if the session breaks.
	with := func(target string, do func(*initiator.Conn) error) {
		t.Helper()
		eventually(t, hangMax, "I/O on "+target, func() error {
			conn, err := initiator.Dial(ctx, initiator.Config{Portal: c.portal, Target: target, Name: "iqn.2026-01.com.example:test"})
			if err != nil {
				return err
			}
			defer func() { _ = conn.Close() }()
			return do(conn)
		})
	}
	fill := func(target string, value byte) {
		with(target, func(conn *initiator.Conn) (err error) {
			for at := int64(0); at < size && err == nil; at += 1 << 20 {
				err = conn.Write(ctx, at, bytes.Repeat([]byte{value}, 1<<20))
			}
			return err
		})
	}
	want := func(target string, value byte) {
		t.Helper()
		with(target, func(conn *initiator.Conn) (err error) {
			p := make([]byte, 1<<20)
			for at := int64(0); at < size && err == nil; at += 1 << 20 {
				if err = conn.Read(ctx, at, p); err == nil && bytes.Count(p, []byte{value}) != len(p) {
					t.Fatalf("%s from byte %d: want only the value %d", target, at, value)
				}
			}
			return err
		})
	}
	awaitUsed := func(name string, used int64) {
		t.Helper()
		eventually(t, hangMax, "the space is accounted for", func() error {
			if d := show("show", name); d.Used == nil || *d.Used != used {
				return fmt.Errorf("got %s, want %d bytes used", run("show", name), used)
			}
			return nil
		})
	}

	vm := c.create(api.DeviceCreate{Name: "vm", Size: size, ChunkSize: 4096})
	fill(vm.Target, 1)
	snapshot := show("snapshot", "vm@one").Snapshots[0]
	fill(vm.Target, 2)
	awaitUsed("vm", 2*size)
	clone := show("clone", "vm@one", "copy", "--open")
	want(vm.Target, 2)
	want(snapshot.Target, 1)
	want(clone.Target, 1)

	run("snapshot", "vm@two")
	fill(vm.Target, 3)
	run("rollback", "vm@one", "--force")
	want(vm.Target, 1)
	awaitUsed("vm", 2*size)
	run("rollback", "vm@two", "--force")
	run("rm", "vm@two")

	if d := show("create", "odd", "--size", "100MB"); d.Size != 100_000_256 {
		t.Errorf("100MB became %d bytes, want the next multiple of 512", d.Size)
	}
	if d := show("resize", "odd", "+1KB"); d.Size != 100_001_280 {
		t.Errorf("adding 1KB gave %d bytes, want two more sectors", d.Size)
	}
	run("rm", "odd")

	thin := c.create(api.DeviceCreate{Name: "thin", Size: 16 << 40}) // a visit of each chunk would take hours
	with(thin.Target, func(conn *initiator.Conn) error { return conn.Write(ctx, thin.Size-512, bytes.Repeat([]byte{1}, 512)) })
	run("clone", "thin", "thin-copy")
	awaitUsed("thin-copy", int64(thin.ChunkSize))

	root := newRaw(n)
	for _, request := range []string{"GET /v1/buckets/@", "GET /v1/buckets/@/objects", "GET /v1/buckets/@/usage", "GET /v1/buckets/@/changes", "DELETE /v1/buckets/@?force=true",
		"GET /v1/objects/@/00000000", "PUT /v1/objects/@/00000000 x", "GET /@", "GET /@/00000000", "PUT /@/00000000 x", "DELETE /@/00000000",
		`POST /v1/xactions {"kind":"delete-prefix","bucket":"@","parameters":{"prefix":""}}`} {
		if got := root.ask(t, "block:vm", request); got.status != http.StatusNotFound && got.status != http.StatusBadRequest {
			t.Errorf("%s: got %v, want the bucket closed", request, got)
		}
	}
	for _, request := range []string{"GET /", "GET /v1/buckets"} {
		if got := root.want(t, http.StatusOK, "", request); strings.Contains(string(got.body), "block:") {
			t.Errorf("%s shows a device: %v", request, got)
		}
	}

	run("rm", "vm@one", "--force")
	awaitUsed("vm", size)
	run("resize", "vm", "6MiB")
	n.kill()
	n.start()
	want(vm.Target, 2)
	with(vm.Target, func(conn *initiator.Conn) error { return conn.Discard(ctx, 0, size+1<<20) })
	awaitUsed("vm", 0)
	want(vm.Target, 0)
	run("rm", "vm", "copy", "--force")
	if again := show("create", "vm", "--size", "1MiB"); again.Target == vm.Target {
		t.Errorf("the new device has the target name of the removed one: %s", again.Target)
	}
}
