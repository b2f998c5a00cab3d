package testport

import (
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"
	"testing"
)

const (
	// first to last are below the range from which the kernel takes ports for outgoing connections, 32768 on
	// Linux, so a port stays free while a node that will come back is down.
	first = 10_000
	last  = 32_000
	block = 10 // ports that are claimed together
)

// Take gives the first of count consecutive ports on which nothing listens, a multiple of 10. They belong to t until
// it ends: another test that asks, in this process or in another one, gets others.
func Take(t testing.TB, count int) int {
	t.Helper()
	port, giveBack, err := Reserve(count)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(giveBack)
	return port
}

// Reserve is Take for TestMain. The ports belong to the caller until it calls giveBack.
func Reserve(count int) (port int, giveBack func(), err error) {
	blocks := (count + block - 1) / block
	for range 1000 {
		port := first + rand.IntN((last-first)/block-blocks)*block
		claims, ok := claim(port, blocks)
		if ok && free(port, count) {
			return port, func() { release(claims) }, nil
		}
		release(claims)
	}
	return 0, nil, fmt.Errorf("no %d consecutive ports are free", count)
}

// claim holds blocks by names that only one process of a network namespace can listen on; the kernel gives them up
// with the process, and nothing stays on a disk.
func claim(port, blocks int) (claims []net.Listener, ok bool) {
	for i := range blocks {
		l, err := net.Listen("unix", fmt.Sprintf("@ais-test-port-%d", port+i*block))
		if err != nil {
			return claims, false
		}
		claims = append(claims, l)
	}
	return claims, true
}

func release(claims []net.Listener) {
	for _, l := range claims {
		_ = l.Close() // nobody ever dialed it
	}
}

// free says whether a node could listen on all of them, by TCP and by UDP.
func free(port, count int) bool {
	for p := port; p < port+count; p++ {
		address := net.JoinHostPort("127.0.0.1", strconv.Itoa(p))
		l, err := net.Listen("tcp", address)
		if err != nil {
			return false
		}
		_ = l.Close()
		u, err := net.ListenPacket("udp", address)
		if err != nil {
			return false
		}
		_ = u.Close()
	}
	return true
}
