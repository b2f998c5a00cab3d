package identity

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"net/netip"
	"net/url"
	"sync/atomic"
	"time"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/sockets"
)

// replyMax limits a reply of an OpenID Connect provider, in bytes.
const replyMax = 1 << 20

// link is how a node reaches one revision of a provider. It keeps no connection open.
type link struct {
	*control.Provider
	secret  string
	network sockets.Network
	roots   *x509.CertPool // nil: those of the system
	http    *http.Client
	now     func() time.Time

	calls      *queue
	loggedUnix atomic.Int64 // the second of the last failure that was logged

	discovering chan struct{} // a lock that a context can give up on; it guards metadata
	metadata    *metadata
}

func newLink(p *control.Provider, secret string, c *Config) *link {
	l := &link{Provider: p, secret: secret, network: c.Network, now: c.Now, calls: newQueue(), discovering: make(chan struct{}, 1)}
	if p.CA != "" {
		l.roots = x509.NewCertPool()
		l.roots.AppendCertsFromPEM([]byte(p.CA))
	}
	l.http = &http.Client{Timeout: callMax, Transport: guardedTransport{&http.Transport{Proxy: http.ProxyFromEnvironment,
		DialContext: sockets.Dialer(c.Network), DisableKeepAlives: true, TLSClientConfig: &tls.Config{RootCAs: l.roots}}}}
	return l
}

// guardedTransport limits replies, and refuses plain HTTP, to which a provider's metadata or a redirect may lead.
type guardedTransport struct{ next http.RoundTripper }

func (t guardedTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if !secure(r.URL) {
		return nil, errors.New("the URL is not https")
	}
	reply, err := t.next.RoundTrip(r)
	if err == nil {
		reply.Body = http.MaxBytesReader(nil, reply.Body, replyMax)
	}
	return reply, err
}

// secure reports whether a URL is https, or http on this machine.
func secure(u *url.URL) bool {
	address, _ := netip.ParseAddr(u.Hostname()) // a name is no loopback address
	return u.Scheme == "https" || u.Scheme == "http" && (address.IsLoopback() || u.Hostname() == "localhost")
}
