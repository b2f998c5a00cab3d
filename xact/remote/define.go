package remote

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"net/netip"
	"net/url"
	"path"
	"strings"
	"unicode"

	"github.com/ais/ais/cmap/control"
)

// purpose binds the sealed secrets to all addresses that receive them.
func purpose(r *control.Remote) string {
	text := "remote " + r.Name + " " + r.URL
	if r.Proxy != "" {
		text += " through " + r.Proxy
	}
	return text
}

// Define is DefineWith for two keys.
func (p *Pool) Define(ctx context.Context, r control.Remote, accessKey, secretKey string) (control.Remote, error) {
	return p.DefineWith(ctx, r, Keys{Access: accessKey, Secret: secretKey})
}

// DefineWith validates a remote, tries it, and returns it with the keys sealed, ready for control.RemotePut.
// Whatever the remote answers, a failure is of kind Invalid: the request is wrong, not this cluster.
func (p *Pool) DefineWith(ctx context.Context, r control.Remote, keys Keys) (control.Remote, error) {
	keys = keys.trimmed()
	if err := Normalize(&r, keys); err != nil {
		return r, err
	}
	key, err := p.key(ctx)
	if err != nil {
		return r, err
	}
	if r.Sealed, err = key.Seal(rand.Reader, purpose(&r), keys.encode()); err != nil {
		return r, err
	}
	put := control.RemotePut{Remote: r}
	if err := control.Check(put); err != nil {
		return r, err
	}
	return r, p.try(ctx, &r, keys)
}

// Normalize checks the settings of a remote without contacting it, and gives them the form in which they are stored.
func Normalize(r *control.Remote, keys Keys) error {
	address, err := parseURL(r.URL)
	if err != nil {
		return err
	}
	r.URL = address.String()
	r.Region = strings.TrimSpace(r.Region)
	r.HasSessionToken = keys.Token != ""
	r.HasProxyLogin = keys.ProxyLogin != ""
	_, notIP := netip.ParseAddr(address.Hostname())
	switch {
	case !validRegion(r.Region):
		return invalid("%.100q is not a region", r.Region)
	case r.CA != "" && address.Scheme != "https":
		return invalid("a CA certificate needs an https URL")
	case r.VirtualHost && notIP == nil:
		return invalid("virtual-host addresses need a host name in the URL, not an IP address")
	case r.HasProxyLogin && (r.Proxy == "" || !strings.Contains(keys.ProxyLogin, ":")):
		return invalid("a proxy login has the form USER:PASSWORD, and needs a proxy")
	}
	if r.Proxy, err = NormalizeProxy(r.Proxy); err != nil {
		return err
	}
	if r.CA, err = Certificates(r.CA); err != nil {
		return err
	}
	return cmp.Or(checkKeys(&r.RemoteAccess, keys), normalizeWebIdentity(&r.RemoteAccess, address))
}

func checkKeys(a *control.RemoteAccess, keys Keys) error {
	keyless := a.Anonymous || a.WebIdentityFile != ""
	switch {
	case a.Anonymous && a.WebIdentityFile != "", keyless && keys.Access+keys.Secret+keys.Token != "":
		return invalid("a remote has keys, has a web identity file, or is anonymous: give only one of them")
	case !keyless && (keys.Access == "" || keys.Secret == ""):
		return invalid("a remote needs an access key and a secret key, unless it is anonymous or has a web identity file")
	case strings.ContainsFunc(keys.Access+keys.Secret+keys.Token+keys.ProxyLogin, unicode.IsControl):
		return invalid("the keys, session token and proxy login of a remote may have no control characters")
	}
	return nil
}

func normalizeWebIdentity(a *control.RemoteAccess, remote *url.URL) error {
	a.RoleARN = strings.TrimSpace(a.RoleARN)
	switch {
	case a.WebIdentityFile == "" && a.RoleARN+a.STSURL != "":
		return invalid("a role and an STS URL need a web identity file")
	case a.WebIdentityFile != "" && !path.IsAbs(a.WebIdentityFile):
		return invalid("the web identity file is read on the nodes, so its path must be absolute")
	case a.STSURL == "":
		return nil
	}
	sts, err := parseURL(a.STSURL)
	if err != nil {
		return invalid("STS: %w", err)
	}
	if sts.Scheme != "https" && remote.Scheme == "https" {
		return invalid("the STS URL must use https, as the remote does")
	}
	a.STSURL = sts.String()
	return nil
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
