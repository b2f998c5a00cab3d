package broker

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"net"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/internal/sockets"
)

// silent is a network whose servers accept a connection, and neither read nor write.
type silent struct {
	sockets.Network
	dialed chan string
}

func (s silent) Dial(_ context.Context, _ net.Dialer, _, address string) (net.Conn, error) {
	select {
	case s.dialed <- address:
	default:
	}
	conn, _ := net.Pipe()
	return conn, nil
}

// The bubble also proves that no goroutine of a library outlasts the failure.
func TestASilentBrokerFailsInTime(t *testing.T) {
	for _, kind := range []notify.BrokerKind{notify.Kafka, notify.NATS, notify.AMQP} {
		for _, useTLS := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				network := silent{dialed: make(chan string, 1)}
				p := New(notify.Broker{Kind: kind, Servers: "broker.test:1", TLS: useTLS, Topic: "events"}, network, nil)
				began := time.Now()
				errs := p.Publish(t.Context(), make([]notify.Message, 2))
				if errs[1] == nil || errors.Is(errs[1], notify.ErrRefused) || time.Since(began) > batchTimeout {
					t.Errorf("%s: got %v after %v", kind, errs, time.Since(began))
				}
				if got := <-network.dialed; got != "broker.test:1" {
					t.Errorf("%s: dialed %s", kind, got)
				}
			})
		}
	}
}

func TestKafkaLogins(t *testing.T) {
	for option, method := range map[string]string{"": "PLAIN", notify.SASLSCRAM256: "SCRAM-SHA-256", notify.SASLSCRAM512: "SCRAM-SHA-512"} {
		cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "events"), kfake.EnableSASL(), kfake.Superuser(method, "ais", "secret"))
		if err != nil {
			t.Fatal(err)
		}
		p := New(notify.Broker{Kind: notify.Kafka, Servers: cluster.ListenAddrs()[0], Topic: "events", SASL: option, User: "ais", Password: "secret"}, sockets.OS(), nil)
		if err := settle(t, p, []notify.Message{{Body: []byte("{}")}})[0]; err != nil {
			t.Errorf("%s: %v", method, err)
		}
		p.Close()
		cluster.Close()
	}
}

func TestCAFileMayBeABundle(t *testing.T) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	certificate, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{}, &x509.Certificate{}, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	one := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})
	for size, wantOK := range map[int]bool{0: false, 256 << 10: true, 5 << 20: false} {
		path := filepath.Join(t.TempDir(), "ca.pem")
		if err := os.WriteFile(path, bytes.Repeat(one, size/len(one)), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := newDialer(t.Context(), notify.Broker{TLS: true, CAFile: path}, nil, disk.OS()); (err == nil) != wantOK {
			t.Errorf("a file of %d bytes: got %v", size, err)
		}
	}
}
