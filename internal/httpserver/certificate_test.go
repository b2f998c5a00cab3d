package httpserver_test

import (
	"bufio"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"io"
	"log/slog"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/sockets"
	"github.com/valyala/fasthttp"
)

// certified gives a certificate of its own with its key, as PEM.
func certified(t *testing.T, serial int64, names ...string) (certificate, key []byte) {
	t.Helper()
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	about := x509.Certificate{SerialNumber: big.NewInt(serial), NotAfter: time.Now().Add(time.Hour), DNSNames: append(names, "localhost")}
	der, err := x509.CreateCertificate(rand.Reader, &about, &about, private.Public(), private)
	if err != nil {
		t.Fatal(err)
	}
	secret, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret})
}

// replace puts another file in the place of one.
func replace(t *testing.T, name string, b []byte) {
	t.Helper()
	if err := os.WriteFile(name+".new", b, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(name+".new", name); err != nil {
		t.Fatal(err)
	}
}

// TestCertificateIsReadAgain: the next connection sees the new certificate, and half of a new pair changes nothing.
func TestCertificateIsReadAgain(t *testing.T) {
	dir := t.TempDir()
	certFile, keyFile := filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key")
	if _, err := httpserver.OpenCertificate(certFile, keyFile, slog.New(slog.DiscardHandler)); err == nil {
		t.Error("files that are not there: got no error")
	}
	cert1, key1 := certified(t, 1)
	cert2, key2 := certified(t, 2)
	replace(t, certFile, cert1)
	replace(t, keyFile, key1)
	c, err := httpserver.OpenCertificate(certFile, keyFile, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	address := serveChannels(t, c.ListenBulk)
	serial := func() int64 {
		conn, err := tls.Dial("tcp", address, &tls.Config{InsecureSkipVerify: true})
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		if got := ask(t, conn); !strings.HasSuffix(got, "channel 2") {
			t.Errorf("over TLS: got %q, want an encrypted channel", got)
		}
		return conn.ConnectionState().PeerCertificates[0].SerialNumber.Int64()
	}
	if got := serial(); got != 1 {
		t.Errorf("at first: got certificate %d, want 1", got)
	}
	replace(t, certFile, cert2)
	if got := serial(); got != 1 {
		t.Errorf("with half of a new pair: got certificate %d, want 1", got)
	}
	replace(t, keyFile, append([]byte("\ufeff"), key2...)) // as a Windows editor saves it
	if got := serial(); got != 2 {
		t.Errorf("with a new pair: got certificate %d, want 2", got)
	}
	if err := os.Remove(keyFile); err != nil {
		t.Fatal(err)
	}
	if got := serial(); got != 2 {
		t.Errorf("without a key: got certificate %d, want 2", got)
	}

	plain, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer plain.Close()
	if got := ask(t, plain); !strings.Contains(got, "https://") {
		t.Errorf("plain HTTP to the TLS port: got %q, want to be told of https", got)
	}
}

// TestPlainPort: a port without a certificate knows who is on the same machine, and refuses TLS at once.
func TestPlainPort(t *testing.T) {
	address := serveChannels(t, func(ln net.Listener) net.Listener { return ln })
	conn, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if got := ask(t, conn); !strings.HasSuffix(got, "channel 1") {
		t.Errorf("from this machine: got %q, want a local channel", got)
	}
	_, err = tls.Dial("tcp", address, &tls.Config{InsecureSkipVerify: true})
	if _, ok := err.(tls.RecordHeaderError); !ok {
		t.Errorf("TLS to the plain port: got %v, want to be told that it speaks no TLS", err)
	}
}

// serveChannels runs a port that tells each request by which channel it came.
func serveChannels(t *testing.T, wrap func(net.Listener) net.Listener) (address string) {
	t.Helper()
	s := httpserver.New(httpserver.Default(), httpserver.Handlers{S3: func(ctx *fasthttp.RequestCtx) {
		ctx.SetConnectionClose()
		ctx.Response.SetBodyString("channel " + string('0'+rune(httpserver.ChannelOf(ctx))))
	}}, slog.New(slog.DiscardHandler))
	ln, _, err := httpserver.Listen(t.Context(), sockets.OS(), "127.0.0.1:0", "")
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx, wrap(ln)) }()
	t.Cleanup(func() {
		stop()
		if err := <-ended; err != nil {
			t.Errorf("Run: got %v, want nil", err)
		}
	})
	return ln.Addr().String()
}

// ask sends one request and gives the body of the answer.
func ask(t *testing.T, conn net.Conn) string {
	t.Helper()
	if _, err := io.WriteString(conn, "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"); err != nil {
		t.Fatal(err)
	}
	var resp fasthttp.Response
	if err := resp.Read(bufio.NewReader(conn)); err != nil {
		t.Fatal(err)
	}
	return string(resp.Body())
}

func TestTheRequestedNameChoosesTheCertificate(t *testing.T) {
	write := func(serial int64, name string) (certFile, keyFile string) {
		dir := t.TempDir()
		certificate, key := certified(t, serial, name)
		replace(t, dir+"/crt", certificate)
		replace(t, dir+"/key", key)
		return dir + "/crt", dir + "/key"
	}
	certFile, keyFile := write(1, "a.example")
	c, err := httpserver.OpenCertificate(certFile, keyFile, slog.New(slog.DiscardHandler))
	if err == nil {
		err = c.Add(write(2, "*.b.example"))
	}
	if err != nil {
		t.Fatal(err)
	}
	plain, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ln := c.ListenBulk(plain)
	defer func() { _ = ln.Close() }()
	go func() {
		for conn, err := ln.Accept(); err == nil; conn, err = ln.Accept() {
			_, _ = conn.Read(make([]byte, 1)) // makes the handshake
			_ = conn.Close()
		}
	}()
	for name, want := range map[string]int64{"a.example": 1, "x.b.example": 2, "localhost": 1, "other": 1, "": 1} {
		conn, err := (&tls.Dialer{Config: &tls.Config{ServerName: name, InsecureSkipVerify: true}}).DialContext(t.Context(), "tcp", ln.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		if got := conn.(*tls.Conn).ConnectionState().PeerCertificates[0].SerialNumber.Int64(); got != want {
			t.Errorf("%q: got certificate %d, want %d", name, got, want)
		}
		_ = conn.Close()
	}
}
