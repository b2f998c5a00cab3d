//go:build linux

package cli

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"time"
)

// devTLS is the certificate that the nodes of `ais dev` share, which is its own authority. Both "": plain HTTP.
type devTLS struct{ certificate, key string }

// scheme is how clients reach the nodes.
func (t devTLS) scheme() string {
	if t.certificate == "" {
		return "http://"
	}
	return "https://"
}

// arguments are those of each node.
func (t devTLS) arguments() []string {
	if t.certificate == "" {
		return nil
	}
	return []string{"--tls-cert", t.certificate, "--tls-key", t.key}
}

// devCertificate is the certificate in dir; if there is none it is made where wanted. now is when it begins to count.
func devCertificate(dir string, wanted bool, now time.Time, also ...net.IP) (devTLS, error) {
	t := devTLS{certificate: filepath.Join(dir, "tls.crt"), key: filepath.Join(dir, "tls.key")}
	_, err := os.Stat(t.certificate)
	switch {
	case err == nil:
		return t, nil
	case !os.IsNotExist(err):
		return devTLS{}, err
	case !wanted:
		return devTLS{}, nil
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return devTLS{}, err
	}
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 127))
	if err != nil {
		return devTLS{}, err
	}
	about := x509.Certificate{SerialNumber: serial, Subject: pkix.Name{CommonName: "ais dev"},
		NotBefore: now.Add(-time.Hour), NotAfter: now.AddDate(10, 0, 0),
		KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		IsCA: true, BasicConstraintsValid: true,
		DNSNames: []string{"localhost"}, IPAddresses: append([]net.IP{net.IPv4(127, 0, 0, 1), net.IPv6loopback}, also...)}
	certificate, err := x509.CreateCertificate(rand.Reader, &about, &about, key.Public(), key)
	if err != nil {
		return devTLS{}, err
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return devTLS{}, err
	}
	// The certificate comes last: where it is, both are.
	if err := writePEM(t.key, "PRIVATE KEY", private, 0o600); err != nil {
		return devTLS{}, err
	}
	return t, writePEM(t.certificate, "CERTIFICATE", certificate, 0o644)
}

func writePEM(path, kind string, der []byte, mode os.FileMode) error {
	var b bytes.Buffer
	if err := pem.Encode(&b, &pem.Block{Type: kind, Bytes: der}); err != nil {
		return err
	}
	return replaceFile(path, b.Bytes(), mode)
}
