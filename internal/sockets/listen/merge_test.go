package listen

import (
	"errors"
	"net"
	"testing"
)

func TestMergeAcceptsFromAllAndClosesAll(t *testing.T) {
	var all []net.Listener
	for range 2 {
		ln, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, ln)
	}
	merged := Merge(all...)
	for _, ln := range all {
		client, err := net.Dial("tcp", ln.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		conn, err := merged.Accept()
		if err != nil || conn.LocalAddr().String() != ln.Addr().String() {
			t.Fatalf("got %v, error %v, want a connection to %s", conn, err, ln.Addr())
		}
		_ = errors.Join(client.Close(), conn.Close())
	}
	if err := errors.Join(merged.Close(), merged.Close()); err != nil {
		t.Fatal(err)
	}
	for _, ln := range append(all, merged) {
		if _, err := ln.Accept(); !errors.Is(err, net.ErrClosed) {
			t.Errorf("after Close: got %v, want net.ErrClosed", err)
		}
	}
}
