package remote

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/program/sockets"
	"github.com/ais/ais/seal"
)

const checkMax = 15 * time.Second

// Pool defines remotes and keeps one client for each. It is safe for concurrent use.
type Pool struct {
	network sockets.Network
	view    func() *control.View
	key     func(context.Context) (*seal.Key, error)

	mu      sync.Mutex
	clients map[string]*Client
}

// NewPool returns a pool. key returns the cluster's sealing key.
func NewPool(network sockets.Network, view func() *control.View, key func(context.Context) (*seal.Key, error)) *Pool {
	return &Pool{network: network, view: view, key: key, clients: map[string]*Client{}}
}

// Client returns the client of a remote as it is defined now. The call is cheap; repeat it for each batch of work, so
// that new keys take effect.
func (p *Pool) Client(ctx context.Context, name string) (*Client, error) {
	r, err := p.view().Remote(name)
	if err != nil {
		return nil, err
	}
	key, err := p.key(ctx)
	if err != nil {
		return nil, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if c := p.clients[name]; c != nil && c.revision == r.Revision {
		return c, nil
	}
	plain, err := key.Open(purpose(r), r.Sealed)
	if err != nil {
		return nil, ais.NounErrorf(ais.Denied, control.NounRemote, "open the keys of remote %q: %w", name, err)
	}
	access, secret, _ := strings.Cut(string(plain), "\n")
	c, err := NewClient(p.network, r, Keys{access, secret}, tries)
	if err == nil {
		p.clients[name] = c // the connections of the previous client close when they become idle
	}
	return c, err
}

// HidesKeys is Bucket.HidesKeys after a probe of a location. It reports false for a remote that has never answered.
func (p *Pool) HidesKeys(ctx context.Context, at Location) bool {
	c, err := p.Client(ctx, at.Remote)
	if err != nil {
		return false
	}
	b := c.Bucket(at.Bucket)
	if !b.HidesKeys() {
		_ = b.Probe(ctx, at.Prefix) // only the form of the reply matters
	}
	return b.HidesKeys()
}

// Run closes the pool when ctx ends.
func (p *Pool) Run(ctx context.Context) error {
	<-ctx.Done()
	p.Close()
	return nil
}

// Close closes the idle connections.
func (p *Pool) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.clients {
		c.Close()
	}
}

func purpose(r *control.Remote) string { return "remote " + r.Name + " " + r.URL }

// Define validates a remote, tries its keys, and returns it with the keys sealed, ready for control.RemotePut.
// Whatever the remote answers, a failure is of kind Invalid: the request is wrong, not this cluster.
func (p *Pool) Define(ctx context.Context, r control.Remote, accessKey, secretKey string) (control.Remote, error) {
	keys := Keys{strings.TrimSpace(accessKey), strings.TrimSpace(secretKey)}
	address, err := parseURL(r.URL)
	if err != nil {
		return r, err
	}
	r.URL, r.Region = address.String(), strings.TrimSpace(r.Region)
	switch {
	case keys.Access == "" || keys.Secret == "" || strings.ContainsFunc(keys.Access+keys.Secret, unicode.IsControl):
		return r, invalid("a remote needs an access key and a secret key, without control characters")
	case !validRegion(r.Region):
		return r, invalid("%.100q is not a region", r.Region)
	case r.CA != "" && address.Scheme != "https":
		return r, invalid("a CA certificate needs an https URL")
	}
	if r.CA, err = Certificates(r.CA); err != nil {
		return r, err
	}
	key, err := p.key(ctx)
	if err != nil {
		return r, err
	}
	if r.Sealed, err = key.Seal(rand.Reader, purpose(&r), []byte(keys.Access+"\n"+keys.Secret)); err != nil {
		return r, err
	}
	if err := control.Check(control.RemotePut{Remote: r}); err != nil {
		return r, err
	}
	return r, p.try(ctx, &r, keys)
}

func validRegion(region string) bool {
	return !strings.ContainsFunc(region, func(c rune) bool { return c <= ' ' || c > '~' || c == '/' })
}

// Certificates returns only the certificates of a PEM file, so that a private key in it is never stored.
func Certificates(text string) (string, error) {
	var kept []byte
	for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
		if block.Type != "CERTIFICATE" {
			continue
		}
		if _, err := x509.ParseCertificate(block.Bytes); err != nil {
			return "", invalid("the CA file has a damaged certificate: %w", err)
		}
		kept = append(kept, pem.EncodeToMemory(block)...)
	}
	if text != "" && kept == nil {
		return "", invalid("the CA file contains no PEM certificate")
	}
	return string(kept), nil
}

// try lists the buckets of a remote. Keys that are valid but may not do that pass.
func (p *Pool) try(ctx context.Context, r *control.Remote, keys Keys) error {
	c, err := NewClient(p.network, r, keys, 2)
	if err != nil {
		return err
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(ctx, checkMax)
	defer cancel()
	return c.probe(ctx)
}
