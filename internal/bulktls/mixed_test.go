package bulktls

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"testing"
	"testing/iotest"
)

// tape is a socket that, once it is on, records what is written and plays back what it is given.
type tape struct {
	net.Conn
	on       bool
	recorded bytes.Buffer
	played   io.Reader
}

func (t *tape) Write(p []byte) (int, error) {
	if t.on {
		return t.recorded.Write(p)
	}
	return t.Conn.Write(p)
}

func (t *tape) Read(p []byte) (int, error) {
	if t.on {
		return t.played.Read(p)
	}
	return t.Conn.Read(p)
}

// pair is the two ends of a connection that mixes. The test carries the bytes between them.
type pair struct {
	writer, reader *Mixed
	out, in        *tape
}

func newPair(t *testing.T) *pair {
	t.Helper()
	public, key, _ := ed25519.GenerateKey(rand.Reader)
	certificate, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{}, &x509.Certificate{}, public, key)
	if err != nil {
		t.Fatal(err)
	}
	config := &tls.Config{InsecureSkipVerify: true, SessionTicketsDisabled: true, DynamicRecordSizingDisabled: true,
		Certificates: []tls.Certificate{{Certificate: [][]byte{certificate}, PrivateKey: key}}}
	near, far := net.Pipe()
	p := &pair{out: &tape{Conn: near}, in: &tape{Conn: far}}
	p.writer, p.reader = NewMixed(p.out, tls.Client, config), NewMixed(p.in, tls.Server, config)
	served := make(chan error)
	go func() { served <- p.reader.Handshake() }()
	if err := errors.Join(p.writer.Handshake(), <-served); err != nil {
		t.Fatal(err)
	}
	p.out.on, p.in.on = true, true
	p.writer.Mix()
	p.reader.Mix()
	return p
}

// send writes the texts in turn inside and outside TLS, and returns what each has put on the wire.
func (p *pair) send(t *testing.T, texts ...[]byte) (wire [][]byte) {
	t.Helper()
	for i, text := range texts {
		write := []func([]byte) (int, error){p.writer.Write, p.writer.WritePlain}[i%2]
		if n, err := write(text); n != len(text) || err != nil {
			t.Fatalf("got %d, %v for a write of %d bytes", n, err, len(text))
		}
		wire = append(wire, bytes.Clone(p.out.recorded.Bytes()))
		p.out.recorded.Reset()
	}
	return wire
}

func random(n int) []byte {
	b := make([]byte, n)
	_, _ = rand.Read(b)
	return b
}

// stutter times out before every read.
type stutter struct {
	io.Reader
	due bool
}

func (s *stutter) Read(p []byte) (int, error) {
	if s.due = !s.due; s.due {
		return 0, os.ErrDeadlineExceeded
	}
	return s.Reader.Read(p)
}

func TestMixedStream(t *testing.T) {
	var texts [][]byte
	for _, size := range []int{20, RecordBytes - headBytes, RecordBytes - headBytes + 1, RecordBytes, GatherBytes + 1} {
		texts = append(texts, random(size), random(size), nil, make([]byte, size)) // zeros look like plainMark
	}
	for name, deliver := range map[string]func(io.Reader) io.Reader{
		"at once":       func(r io.Reader) io.Reader { return r },
		"byte by byte":  iotest.OneByteReader,
		"with timeouts": func(r io.Reader) io.Reader { return &stutter{Reader: iotest.HalfReader(r)} },
	} {
		p := newPair(t)
		wire := p.send(t, texts...)
		for i, text := range texts {
			if plain := i%2 == 1; len(text) > 0 && bytes.Contains(wire[i], text[:20]) != plain {
				t.Errorf("write %d: want visible %v", i, plain)
			}
		}
		p.in.played = deliver(bytes.NewReader(slices.Concat(wire...)))
		var got bytes.Buffer
		err := os.ErrDeadlineExceeded
		for errors.Is(err, os.ErrDeadlineExceeded) {
			_, err = got.ReadFrom(p.reader)
		}
		if want := slices.Concat(texts...); err != nil || !bytes.Equal(got.Bytes(), want) || p.reader.Buffered() {
			t.Errorf("%s: got %d bytes and %v, want the %d that were sent", name, got.Len(), err, len(want))
		}
	}
}

func TestPlainBytesKeepTheirPlace(t *testing.T) {
	before, plain, after := []byte("before"), random(1000), []byte("after")
	plain[len(plain)-1] = 'x' // differs from the first byte of a record, which "shortened" moves into its place
	for name, change := range map[string]func(before, head, run, after []byte) []byte{
		"damaged":   func(b, h, r, a []byte) []byte { r[500]++; return slices.Concat(b, h, r, a) },
		"removed":   func(b, h, _, a []byte) []byte { return slices.Concat(b, h, a) },
		"shortened": func(b, h, r, a []byte) []byte { return slices.Concat(b, h, r[:len(r)-1], a) },
		"cut":       func(b, h, r, _ []byte) []byte { return slices.Concat(b, h, r[:500]) },
		"early":     func(b, h, r, a []byte) []byte { return slices.Concat(r, b, h, a) },
		"no head":   func(b, _, r, a []byte) []byte { return slices.Concat(b, r, a) },
		"skipped":   func(b, _, _, a []byte) []byte { return slices.Concat(b, a) },
	} {
		p := newPair(t)
		wire := p.send(t, before, plain, after)
		run := len(wire[1]) - len(plain) - 1
		p.in.played = bytes.NewReader(change(wire[0], wire[1][:run], wire[1][run:], wire[2]))
		got, err := io.ReadAll(p.reader)
		if err == nil || len(got) >= len(before)+len(plain) || name == "damaged" && !errors.Is(err, errDamaged) {
			t.Errorf("%s: got %d bytes and %v, want an error before the end of the plain bytes", name, len(got), err)
		}
		if n, err := p.reader.Read(make([]byte, 10)); n > 0 || err == nil {
			t.Errorf("%s: got %d bytes and %v after the error", name, n, err)
		}
	}
}

func TestWithoutMixAllIsEncrypted(t *testing.T) {
	p, text := newPair(t), random(1000)
	p.writer.mixing = false
	wire := p.send(t, nil, text)[1]
	p.in.played = bytes.NewReader(wire)
	got, err := io.ReadAll(p.reader.Conn.Conn) // as release 0.5.0 reads
	if err != nil || !bytes.Equal(got, text) || bytes.Contains(wire, text[:20]) {
		t.Errorf("got %d bytes and %v, want the %d that were sent, encrypted", len(got), err, len(text))
	}
}
