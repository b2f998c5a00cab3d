package httpserver

import (
	"bytes"
	"crypto/tls"
	"log/slog"
	"net"
	"os"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bulktls"
	"github.com/ais/ais/internal/textfile"
)

// Certificate is the port's certificate with its key, as two PEM files hold them. When the files change, whoever
// connects next gets the new one; connections go on as they are. A pair that cannot be read (half of it was replaced so
// far, say) is logged once, and the last good one stays.
type Certificate struct {
	files   [2]string // certificate with its chain, key
	log     *slog.Logger
	further []*Certificate // fixed before the first connection

	mu   sync.Mutex // guards what follows; held while the files are read
	seen [2]os.FileInfo
	pair *tls.Certificate
	told string // the error that was logged last, since the last good pair
}

// OpenCertificate reads a certificate. The error, of kind Invalid, says what is wrong with the files.
func OpenCertificate(certificate, key string, log *slog.Logger) (*Certificate, error) {
	c := &Certificate{files: [...]string{certificate, key}, log: log}
	if err := c.load(); err != nil {
		return nil, err
	}
	return c, nil
}

// Add gives the port a further certificate, for the names that the earlier ones lack. Call it before Listen.
func (c *Certificate) Add(certificate, key string) error {
	further, err := OpenCertificate(certificate, key, c.log)
	if err == nil {
		c.further = append(c.further, further)
	}
	return err
}

// Listen makes the connections of ln TLS, 1.2 or later. The handshake is made when the first byte is read.
func (c *Certificate) Listen(ln net.Listener) net.Listener {
	return tls.NewListener(ln, c.config())
}

func (c *Certificate) config() *tls.Config {
	return &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: c.choose, NextProtos: []string{"http/1.1"}}
}

// ListenBulk is Listen for a Server. Its connections need fewer system calls for large bodies, and are no *tls.Conn.
func (c *Certificate) ListenBulk(ln net.Listener) net.Listener { return bulkListener{ln, c.config()} }

type bulkListener struct {
	net.Listener
	config *tls.Config
}

func (l bulkListener) Accept() (net.Conn, error) {
	nc, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return bulktls.New(nc, tls.Server, l.config), nil
}

// choose returns the first certificate that has the name which the client asks for, or else the address that it has reached.
func (c *Certificate) choose(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	first := c.newest()
	if len(c.further) == 0 {
		return first, nil
	}
	name := hello.ServerName
	if name == "" {
		name, _, _ = net.SplitHostPort(hello.Conn.LocalAddr().String())
	}
	if first.Leaf.VerifyHostname(name) == nil {
		return first, nil
	}
	for _, further := range c.further {
		if pair := further.newest(); pair.Leaf.VerifyHostname(name) == nil {
			return pair, nil
		}
	}
	return first, nil
}

// newest is the certificate for one handshake. Two calls of stat cost nothing beside it.
func (c *Certificate) newest() *tls.Certificate {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.changed() {
		if err := c.load(); err == nil {
			c.told = ""
			c.log.Info("loaded a new certificate for the public port", "file", c.files[0], "until", c.pair.Leaf.NotAfter)
		} else if err.Error() != c.told {
			c.told = err.Error()
			c.log.Error("cannot load the new certificate of the public port", "err", err)
		}
	}
	return c.pair
}

// Expiry returns when the first of the certificates that the next handshake could get expires.
func (c *Certificate) Expiry() time.Time {
	expiry := c.newest().Leaf.NotAfter
	for _, further := range c.further {
		if other := further.Expiry(); other.Before(expiry) {
			expiry = other
		}
	}
	return expiry
}

// changed reports whether a file is not the one that was read last. A file that is gone has not changed.
func (c *Certificate) changed() (changed bool) {
	for i, name := range c.files {
		now, err := os.Stat(name)
		if err != nil {
			continue
		}
		old := c.seen[i]
		changed = changed || !os.SameFile(old, now) || !old.ModTime().Equal(now.ModTime()) || old.Size() != now.Size()
	}
	return changed
}

// load reads both files. What they were is noted before, so that a change meanwhile is seen the next time.
// Files that cannot be read are not noted, because repairing their permissions does not make them look changed.
func (c *Certificate) load() error {
	var text [2][]byte
	var seen [2]os.FileInfo
	for i, name := range c.files {
		info, err := os.Stat(name)
		if err == nil {
			seen[i] = info
			text[i], err = textfile.Read(name)
		}
		if err != nil {
			return ais.NounErrorf(ais.Invalid, ais.NounConfig, "certificate: %w", err)
		}
	}
	c.seen = seen
	chain := bytes.ReplaceAll(text[0], []byte("\ufeff"), nil) // each file of a concatenated chain may have had a byte order mark
	pair, err := tls.X509KeyPair(chain, text[1])
	if err != nil {
		return ais.NounErrorf(ais.Invalid, ais.NounConfig, "certificate %s with key %s: %w", c.files[0], c.files[1], err)
	}
	c.pair = &pair
	return nil
}
