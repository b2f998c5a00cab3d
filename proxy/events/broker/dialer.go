package broker

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/internal/sockets"
	"github.com/ais/ais/internal/textfile"
)

const (
	dialTimeout = 4 * time.Second // leaves time for further servers when one is silent
	caFileMax   = 4 << 20         // bytes; a system's bundle has about 200 KiB
)

// dialer opens the sockets of one session, and can close them all.
type dialer struct {
	network sockets.Network
	useTLS  bool
	roots   *x509.CertPool // nil for those of the system
	life    context.Context
	close   context.CancelFunc
}

// newDialer reads the CA file, so each session sees its current contents.
func newDialer(ctx context.Context, b notify.Broker, network sockets.Network, files disk.FS) (*dialer, error) {
	d := &dialer{network: network, useTLS: b.TLS}
	if b.CAFile != "" {
		roots, err := readRoots(files, b.CAFile)
		if err != nil {
			return nil, fmt.Errorf("ca_file: %w", err)
		}
		d.roots = roots
	}
	d.life, d.close = context.WithCancel(context.WithoutCancel(ctx))
	return d, nil
}

// readRoots reads a bounded amount and quotes none of it, because a cluster setting can name any file of the node.
func readRoots(files disk.FS, path string) (*x509.CertPool, error) {
	f, err := files.OpenFile(path, disk.ReadOnly)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // it was only read
	text, err := io.ReadAll(io.NewSectionReader(f, 0, caFileMax+1))
	if err != nil {
		return nil, err
	}
	if len(text) > caFileMax {
		return nil, fmt.Errorf("%s is larger than %d MiB", path, caFileMax>>20)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(textfile.Decode(text)) {
		return nil, fmt.Errorf("%s holds no PEM certificate", path)
	}
	return roots, nil
}

// dial opens a socket, without TLS.
func (d *dialer) dial(ctx context.Context, address string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	conn, err := d.network.Dial(ctx, net.Dialer{}, "tcp", address)
	if err != nil {
		return nil, err
	}
	return &socket{Conn: conn, forget: context.AfterFunc(d.life, func() { _ = conn.Close() })}, nil
}

// dialSecured is dial with TLS, if the broker uses it.
func (d *dialer) dialSecured(ctx context.Context, address string) (net.Conn, error) {
	conn, err := d.dial(ctx, address)
	if err != nil || !d.useTLS {
		return conn, err
	}
	config := d.tlsConfig()
	config.ServerName, _, _ = net.SplitHostPort(address) // it has just been dialed
	secured := tls.Client(conn, config)
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	if err := secured.HandshakeContext(ctx); err != nil {
		_ = conn.Close()
		return nil, err
	}
	return secured, nil
}

func (d *dialer) tlsConfig() *tls.Config {
	return &tls.Config{RootCAs: d.roots, MinVersion: tls.VersionTLS12}
}

// socket is a connection that ends with its dialer at the latest.
type socket struct {
	net.Conn
	forget func() bool
}

// Close implements net.Conn.
func (s *socket) Close() error {
	s.forget()
	return s.Conn.Close()
}
