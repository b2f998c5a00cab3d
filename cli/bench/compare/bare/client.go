package main

import (
	"bufio"
	"bytes"
	"crypto/md5"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"

	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/rawtcp"
)

// serveClient answers the requests of `ais bench` until the connection ends.
func (n *node) serveClient(nc net.Conn) {
	c := nc.(*rawtcp.Conn)
	defer func() { _ = c.Close() }() // all replies have been written
	for r := bufio.NewReaderSize(c, 16<<10); ; {
		method, key, size, err := readHeader(r)
		switch {
		case err != nil:
		case method == "PUT":
			err = n.put(c, r, key, size)
		case method == "GET":
			err = n.get(c, key)
		default:
			_, err = io.WriteString(c, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n") // a question about the bucket
		}
		if err != nil {
			return
		}
	}
}

func readHeader(r *bufio.Reader) (method, key string, size int, err error) {
	line, err := r.ReadString('\n')
	method, key, _ = strings.Cut(line, " ")
	key, _, _ = strings.Cut(key, " ")
	for err == nil {
		var field []byte
		if field, err = r.ReadSlice('\n'); len(field) <= len("\r\n") {
			break
		}
		if name, value, _ := bytes.Cut(field, []byte(":")); bytes.EqualFold(name, []byte("Content-Length")) {
			size, err = strconv.Atoi(string(bytes.TrimSpace(value)))
		}
	}
	return method, key, size, err
}

// put receives the next piece while the replicas store the last.
func (n *node) put(c io.Writer, body io.Reader, key string, size int) error {
	sum, stored := md5.New(), make(chan struct{}, n.copies)
	var storing []byte
	wait := func() {
		for i := 0; storing != nil && i < n.copies; i++ {
			<-stored
		}
		bufpool.Put(storing)
	}
	for offset := 0; offset < size; offset += pieceBytes {
		p := piece{key: key, offset: offset, total: size, data: bufpool.Get(min(pieceBytes, size-offset))}
		for at := 0; at < len(p.data); {
			k, err := body.Read(p.data[at:min(at+blockBytes, len(p.data))])
			if err != nil {
				return err
			}
			sum.Write(p.data[at : at+k])
			at += k
		}
		wait()
		storing = p.data
		for i := range n.copies {
			if l := n.links[n.replica(key, i)]; l != nil {
				l.call(kindPut, p, func(piece) { stored <- struct{}{} })
			} else {
				n.store.put(p, func() { stored <- struct{}{} })
			}
		}
	}
	wait()
	_, err := fmt.Fprintf(c, "HTTP/1.1 200 OK\r\nETag: \"%x\"\r\nContent-Length: 0\r\n\r\n", sum.Sum(nil))
	return err
}

func (n *node) get(c *rawtcp.Conn, key string) error {
	from := n.links[n.replica(key, 0)]
	for i := range n.copies {
		if n.replica(key, i) == n.self {
			from = nil
		}
	}
	arrived := make(chan piece, 1)
	for offset := 0; ; offset += blockBytes {
		p := piece{key: key, offset: offset}
		if from == nil {
			p = n.store.get(p)
		} else {
			from.call(kindGet, p, func(p piece) { arrived <- p })
			p = <-arrived
		}
		var header []byte
		if p.total == 0 {
			header = []byte("HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n")
		} else if offset == 0 {
			header = fmt.Appendf(nil, "HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n", p.total)
		}
		_, err := c.WriteBoth(header, p.data)
		if bufpool.Put(p.data); err != nil || offset+blockBytes >= p.total {
			return err
		}
	}
}
