package integration

import (
	"fmt"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/internal/sockets"
	"github.com/ais/ais/proxy/events/broker"
	"github.com/ais/ais/test/testport"
)

// natsUsers has one user with all rights, and one who may only publish events.
const natsUsers = `authorization { users = [
	{user: admin, password: secret}
	{user: publisher, password: secret, permissions: {publish: "events.>", subscribe: "_INBOX.>"}}
] }`

// natsCluster is three servers of a version that calls the repeat of a refused message a duplicate.
type natsCluster struct {
	site *brokerSite
	js   jetstream.JetStream
}

func startNATSCluster(t *testing.T) natsCluster {
	const servers = 3
	program := requireProgram(t, "../../bin/_tools/nats-server-2.10.27/bin/nats-server")
	s := &brokerSite{t: t, dir: t.TempDir(), port: testport.Take(t, 2*servers)}
	config := s.write("nats.conf", natsUsers)
	var routes []string
	for i := range servers {
		routes = append(routes, fmt.Sprint("nats://127.0.0.1:", s.port+servers+i))
	}
	for i, route := range routes {
		name := fmt.Sprint("n", i)
		t.Cleanup(s.launch(nil, program, "--config="+config, "--addr=127.0.0.1", fmt.Sprint("--port=", s.port+i), "--name="+name,
			"--jetstream", "--store_dir="+s.path(name), "--cluster_name=test", "--cluster="+route, "--routes="+strings.Join(routes, ",")))
	}
	var conn *nats.Conn
	s.await(func() (err error) {
		conn, err = nats.Connect(s.address(), nats.UserInfo("admin", "secret"))
		return err
	})
	t.Cleanup(conn.Close)
	js, err := jetstream.New(conn)
	importOK(t, err)
	return natsCluster{site: s, js: js}
}

func (c natsCluster) setStream(config jetstream.StreamConfig) (stream jetstream.Stream) {
	config.Subjects = []string{"events." + config.Name}
	config.Replicas = 3
	c.site.await(func() (err error) {
		stream, err = c.js.CreateOrUpdateStream(c.site.t.Context(), config)
		return err
	})
	return stream
}

func (c natsCluster) publisher(user, stream string) *broker.Publisher {
	b := notify.Broker{Kind: notify.NATS, Servers: c.site.address(), User: user, Password: "secret", Topic: "events." + stream}
	p := broker.New(b, sockets.OS(), disk.OS())
	c.site.t.Cleanup(p.Close)
	return p
}

// TestBrokerNATSCountsOnlyWhatIsStored has streams that acknowledge messages without storing them.
func TestBrokerNATSCountsOnlyWhatIsStored(t *testing.T) {
	t.Parallel()
	c := startNATSCluster(t)
	publish := func(p *broker.Publisher, id string) error {
		return p.Publish(t.Context(), []notify.Message{{ID: id, Body: []byte("{}")}})[0]
	}
	wantStored := func(p *broker.Publisher, id string) {
		t.Helper()
		eventually(t, hangMax, "the stream takes "+id, func() error { return publish(p, id) })
	}
	wantRefusal := func(p *broker.Publisher, id, reason string) {
		t.Helper()
		eventually(t, hangMax, "the stream refuses "+id, func() error {
			err := publish(p, id)
			if err == nil {
				t.Fatalf("%s counts as delivered, want %q", id, reason)
			}
			if strings.Contains(err.Error(), reason) {
				return nil
			}
			return err
		})
	}
	wantMessages := func(stream jetstream.Stream, want uint64) {
		t.Helper()
		info, err := stream.Info(t.Context())
		if err != nil || info.State.Msgs != want {
			t.Errorf("got %+v, %v, want %d messages", info, err, want)
		}
	}

	queue := jetstream.StreamConfig{Name: "queue", Retention: jetstream.WorkQueuePolicy, Discard: jetstream.DiscardNew, MaxMsgs: 1}
	c.setStream(queue)
	p := c.publisher("publisher", queue.Name)
	wantStored(p, "first")
	for range 3 {
		wantRefusal(p, "second", "maximum messages exceeded")
	}
	queue.MaxMsgs = 10
	stream := c.setStream(queue)
	wantStored(p, "second")
	wantStored(p, "first") // a true duplicate
	wantMessages(stream, 2)

	stream = c.setStream(jetstream.StreamConfig{Name: "interest", Retention: jetstream.InterestPolicy})
	p = c.publisher("admin", "interest")
	wantRefusal(p, "third", "no consumer")
	_, err := stream.CreateConsumer(t.Context(), jetstream.ConsumerConfig{Durable: "reader"})
	importOK(t, err)
	wantStored(p, "third")
	wantMessages(stream, 1)
}
