package remote

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/sockets"
)

const (
	tries       = 5 // of a request; jobs retry beyond that
	connectMax  = 10 * time.Second
	silenceMax  = 2 * time.Minute // a connection that moves no byte for this long is broken
	idleConnMax = 128
)

// Client is the S3 client of one remote. It is safe for concurrent use.
type Client struct {
	Name string

	address   *url.URL
	proxy     string // "" without one
	regions   *regions
	sessions  *sessions
	tries     int
	revision  ais.ControlIndex
	transport *http.Transport
	flights   flights
	dialect   dialect
	readOnly  func() bool // may be nil

	supportedSite atomic.Bool // CheckSite has seen release 0.6.0 or later
}

// NewClient returns a client that sends a request up to tries times. Jobs get theirs from a Pool.
func NewClient(network sockets.Network, r *control.Remote, keys Keys, tries int) (*Client, error) {
	address, err := parseURL(r.URL)
	if err != nil {
		return nil, err
	}
	transport := &http.Transport{DialContext: dialer{network}.dial, TLSClientConfig: &tls.Config{MinVersion: tls.VersionTLS12}, TLSHandshakeTimeout: connectMax,
		MaxIdleConnsPerHost: idleConnMax, IdleConnTimeout: silenceMax / 4,
		WriteBufferSize:    32 << 10, // a small object leaves with its header, in one system call
		DisableCompression: true}     // an object with Content-Encoding: gzip must arrive as it is stored
	if r.CA != "" {
		transport.TLSClientConfig.RootCAs = x509.NewCertPool()
		transport.TLSClientConfig.RootCAs.AppendCertsFromPEM([]byte(r.CA))
	}
	if r.Proxy != "" {
		if err := useProxy(transport, r.Proxy, keys.ProxyLogin); err != nil {
			return nil, err
		}
	}
	c := &Client{Name: r.Name, address: address, proxy: r.Proxy, regions: newRegions(*address, r.Region, r.VirtualHost), tries: tries,
		revision: r.Revision, transport: transport, flights: newFlights(flightMax)}
	c.sessions = newSessions(c, r, keys)
	return c, nil
}

// checkWritable precedes every request, so that no job or client can change a remote that is read-only.
func (c *Client) checkWritable(method string) error {
	if method == http.MethodGet || method == http.MethodHead || c.readOnly == nil || !c.readOnly() {
		return nil
	}
	return ais.NounErrorf(ais.Precondition, control.NounRemote, "writes to remote %q are suspended, as after a restore: "+
		"resume them with 'ais config cluster %s=false'", c.Name, control.RemoteReadOnly)
}

// Close closes the idle connections.
func (c *Client) Close() { c.transport.CloseIdleConnections() }

// Bucket is a bucket of a remote. Every error that the remote causes has a Verdict.
type Bucket struct {
	Name   string
	client *Client
	agent  string
	note   ais.Pair
}

// Bucket returns a bucket without asking whether it exists.
func (c *Client) Bucket(name string) Bucket { return Bucket{Name: name, client: c} }

// As returns the bucket for requests with another User-Agent.
func (b Bucket) As(agent string) Bucket {
	b.agent = agent
	return b
}

// Noting returns the bucket for S3 requests with one more query parameter.
func (b Bucket) Noting(name, value string) Bucket {
	b.note = ais.Pair{Name: name, Value: value}
	return b
}

// Remote returns the name of the remote.
func (b Bucket) Remote() string { return b.client.Name }

// UsesTLS reports whether TLS protects the bytes on their way from the remote.
func (b Bucket) UsesTLS() bool { return b.client.address.Scheme == "https" }

// HidesKeys reports whether the replies so far have shown a store whose listings omit the keys below an object: MinIO
// does not list report/q1 while report exists. No request reveals such keys.
func (b Bucket) HidesKeys() bool { return b.client.dialect.minio.Load() }

type dialer struct{ network sockets.Network }

func (d dialer) dial(ctx context.Context, protocol, address string) (net.Conn, error) {
	conn, err := d.network.Dial(ctx, net.Dialer{Timeout: connectMax}, protocol, address)
	if err != nil {
		return nil, err
	}
	return watchedConn{conn}, nil
}

// watchedConn fails after silenceMax without traffic in either direction, so that a frozen remote cannot hold a job.
type watchedConn struct{ net.Conn }

func (c watchedConn) Read(p []byte) (int, error) {
	if err := c.SetDeadline(time.Now().Add(silenceMax)); err != nil {
		return 0, err
	}
	return c.Conn.Read(p)
}

func (c watchedConn) Write(p []byte) (int, error) {
	if err := c.SetDeadline(time.Now().Add(silenceMax)); err != nil {
		return 0, err
	}
	return c.Conn.Write(p)
}
