package rawtcp

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"syscall"
	"testing"
	"time"
)

func pair(t *testing.T) (near, far *Conn) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	wrap := func(c net.Conn, err error) *Conn {
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close() })
		return Wrap(c).(*Conn)
	}
	return wrap(net.Dial("tcp", l.Addr().String())), wrap(l.Accept())
}

func TestWritesLargerThanTheSocketArriveWhole(t *testing.T) {
	data := make([]byte, 12<<20)
	_, _ = rand.NewChaCha8([32]byte{}).Read(data)
	for _, cut := range []int{0, 100, 5 << 20, len(data)} {
		near, far := pair(t)
		received := make(chan []byte)
		go func() {
			got, err := io.ReadAll(far)
			if err != nil {
				t.Error(err)
			}
			received <- got
		}()
		if n, err := near.WriteBoth(data[:cut], data[cut:]); n != len(data) || err != nil {
			t.Errorf("cut at %d: wrote %d bytes, %v", cut, n, err)
		}
		_ = near.Close()
		if got := <-received; !bytes.Equal(got, data) {
			t.Errorf("cut at %d: got %d other bytes", cut, len(got))
		}
	}
}

func TestErrorsAreThoseOfPackageNet(t *testing.T) {
	want := func(err error, op string, cause error) {
		t.Helper()
		if failed, ok := err.(*net.OpError); !ok || failed.Op != op || !errors.Is(err, cause) {
			t.Errorf("got %#v, want a %s error with the cause %v", err, op, cause)
		}
	}
	near, _ := pair(t)
	_ = near.SetDeadline(time.Now().Add(10 * time.Millisecond))
	_, err := near.Read(make([]byte, 1))
	want(err, "read", os.ErrDeadlineExceeded)
	_ = near.SetDeadline(time.Now().Add(10 * time.Millisecond))
	_, err = near.Write(make([]byte, 64<<20))
	want(err, "write", os.ErrDeadlineExceeded)

	near, far := pair(t)
	_ = far.SetLinger(0)
	_ = far.Close()
	_, err = near.Read(make([]byte, 1))
	want(err, "read", syscall.ECONNRESET)
	_, err = near.Write([]byte("x"))
	want(err, "write", syscall.EPIPE)

	near, _ = pair(t)
	time.AfterFunc(10*time.Millisecond, func() { _ = near.Close() })
	_, err = near.Read(make([]byte, 1))
	want(err, "read", net.ErrClosed)
}
