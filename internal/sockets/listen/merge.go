package listen

import (
	"errors"
	"net"
	"sync"
)

// Merge returns a listener that accepts the connections of all the given ones, and has the address of the first.
// It runs a goroutine for each of them until Close, which closes them all.
func Merge(all ...net.Listener) net.Listener {
	m := &merged{all: all, accepted: make(chan accepted), closed: make(chan struct{})}
	m.close = sync.OnceValue(m.closeAll)
	for _, ln := range all {
		m.running.Go(func() { m.acceptFrom(ln) })
	}
	return m
}

type merged struct {
	all      []net.Listener
	accepted chan accepted // unbuffered, so a caller that pauses after an error pauses all listeners
	closed   chan struct{}
	close    func() error
	running  sync.WaitGroup
}

type accepted struct {
	conn net.Conn
	err  error
}

func (m *merged) Accept() (net.Conn, error) {
	select {
	case a := <-m.accepted:
		return a.conn, a.err
	case <-m.closed:
		return nil, net.ErrClosed
	}
}

func (m *merged) Addr() net.Addr { return m.all[0].Addr() }

func (m *merged) Close() error { return m.close() }

func (m *merged) acceptFrom(ln net.Listener) {
	for {
		conn, err := ln.Accept()
		select {
		case m.accepted <- accepted{conn, err}:
		case <-m.closed:
			if err == nil {
				_ = conn.Close()
			}
			return
		}
	}
}

func (m *merged) closeAll() (err error) {
	close(m.closed)
	for _, ln := range m.all {
		err = errors.Join(err, ln.Close())
	}
	m.running.Wait()
	return err
}
