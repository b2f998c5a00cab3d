package drivesource

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"net/netip"
	"time"
)

// Port is where a source listens.
type Port struct {
	net.Listener
	URL string
	CA  string // in PEM; "" on loopback, which has no TLS
}

// Listen opens a port on an address of this machine. Its number may be 0.
func Listen(ctx context.Context, address netip.AddrPort) (*Port, error) {
	ln, err := new(net.ListenConfig).Listen(ctx, "tcp", address.String())
	if err != nil {
		return nil, err
	}
	if address.Addr().IsLoopback() {
		return &Port{Listener: ln, URL: "http://" + ln.Addr().String()}, nil
	}
	return secure(ln, address.Addr())
}

// secure gives a listener a certificate of its own.
func secure(ln net.Listener, host netip.Addr) (*Port, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	var der []byte
	if err == nil {
		template := &x509.Certificate{Subject: pkix.Name{CommonName: "ais import"}, IPAddresses: []net.IP{host.AsSlice()},
			NotBefore: time.Now().AddDate(0, 0, -1), NotAfter: time.Now().AddDate(1, 0, 0), KeyUsage: x509.KeyUsageDigitalSignature}
		der, err = x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	}
	if err != nil {
		_ = ln.Close() // nobody has connected
		return nil, err
	}
	config := &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}, MinVersion: tls.VersionTLS13}
	return &Port{Listener: tls.NewListener(ln, config), URL: "https://" + ln.Addr().String(),
		CA: string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))}, nil
}

// RouteTo returns the address of this machine from which it reaches the first of some HOST:PORT that is on another machine,
// or else the loopback address. It sends no packet to them.
func RouteTo(ctx context.Context, addresses []string) netip.Addr {
	for _, address := range addresses {
		conn, err := new(net.Dialer).DialContext(ctx, "udp", address)
		if err != nil {
			continue
		}
		local := conn.LocalAddr().(*net.UDPAddr).AddrPort().Addr().Unmap()
		remote := conn.RemoteAddr().(*net.UDPAddr).AddrPort().Addr().Unmap()
		_ = conn.Close() // it was not used
		if !remote.IsLoopback() && local != remote {
			return local
		}
	}
	return netip.AddrFrom4([4]byte{127, 0, 0, 1})
}
