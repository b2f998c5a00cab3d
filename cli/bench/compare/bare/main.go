package main

import (
	"flag"
	"fmt"
	"hash/crc32"
	"net"
	"os"
	"strconv"

	"github.com/ais/ais/internal/rawtcp"
)

// node is one process of the cluster.
type node struct {
	self, copies int
	store        *store
	links        []*link // by node; nil for this one
}

func main() {
	port := flag.Int("port", 19000, "node i serves clients on this port plus 10·i, and other nodes on the next")
	self := flag.Int("node", 0, "the number of this node, from 0")
	nodes := flag.Int("nodes", 1, "the number of nodes")
	copies := flag.Int("copies", 1, "the replicas of each object")
	flag.Parse()
	check(run(*port, *self, *nodes, *copies))
}

// check ends the process after any failure, so that a comparison cannot mistake it for a fast reply.
func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "bare:", err)
		os.Exit(1)
	}
}

func run(port, self, nodes, copies int) error {
	if self < 0 || self >= nodes || copies < 1 || copies > nodes {
		return fmt.Errorf("node %d of %d with %d copies: want a node below the count, and at most one copy on each", self, nodes, copies)
	}
	address := func(node, offset int) string { return "127.0.0.1:" + strconv.Itoa(port+10*node+offset) }
	s, err := openStore("bare" + strconv.Itoa(self))
	if err != nil {
		return err
	}
	config, err := newTLSConfig()
	if err != nil {
		return err
	}
	n := &node{self: self, copies: copies, store: s, links: make([]*link, nodes)}
	go func() { check(serve(address(self, 1), func(c net.Conn) { serveLink(c, config, s) })) }()
	for i := range n.links {
		if i != self {
			if n.links[i], err = dialLink(address(i, 1), config); err != nil {
				return err
			}
		}
	}
	return serve(address(self, 0), n.serveClient)
}

func serve(address string, handle func(net.Conn)) error {
	l, err := net.Listen("tcp", address)
	for err == nil {
		var c net.Conn
		if c, err = l.Accept(); err == nil {
			go handle(rawtcp.Wrap(c))
		}
	}
	return err
}

// replica returns the node that holds copy i of a key.
func (n *node) replica(key string, i int) int {
	return (int(crc32.ChecksumIEEE([]byte(key))>>8) + i) % len(n.links)
}
