package integration

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	amqp091 "github.com/rabbitmq/amqp091-go"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/test/testport"
)

const (
	brokerUser       = "ais"
	brokerPassword   = "hush/p@ss:w0rd"
	brokerMessageMax = 100_000 // bytes that the brokers take
)

// brokerServer is a broker on loopback that wants a password, and keeps what is published to "events" on disk.
type brokerServer interface {
	start()
	kill()
	// url is that of a topic, subject or routing key, for notify.brokers.
	url(target string) string
	// stored returns all messages, in order for each key. Call it once, when nothing is published.
	stored() []brokerMessage
}

type brokerMessage struct {
	key  string // Kafka's key, or AMQP's headers; NATS has none
	body []byte
}

// brokerKinds leaves RabbitMQ to the full size, because it takes long to install and to start.
func brokerKinds() []notify.BrokerKind {
	return sized([]notify.BrokerKind{notify.Kafka, notify.NATS}, []notify.BrokerKind{notify.Kafka, notify.NATS, notify.AMQP})
}

func startBroker(t testing.TB, kind notify.BrokerKind, useTLS bool) (s brokerServer) {
	site := &brokerSite{t: t, dir: t.TempDir(), port: testport.Take(t, 3), kill: func() {}}
	if useTLS {
		site.makeCertificate()
	}
	t.Cleanup(func() { site.kill() })
	switch kind {
	case notify.Kafka:
		s = &kafkaServer{site: site}
	case notify.NATS:
		s = natsServer{site}
	case notify.AMQP:
		s = newRabbitServer(site)
	}
	s.start()
	return s
}

// brokerSite is what outlasts a broker's process.
type brokerSite struct {
	t              testing.TB
	dir            string
	port           int
	server, client *tls.Config // nil without TLS
	kill           func()
}

func (s *brokerSite) address() string { return fmt.Sprint("127.0.0.1:", s.port) }

func (s *brokerSite) path(name string) string { return filepath.Join(s.dir, name) }

func (s *brokerSite) write(name, text string) string {
	importOK(s.t, os.WriteFile(s.path(name), []byte(text), 0o600))
	return s.path(name)
}

// makeCertificate takes that of package httptest, which is for 127.0.0.1.
func (s *brokerSite) makeCertificate() {
	lender := httptest.NewTLSServer(nil)
	defer lender.Close()
	key, err := x509.MarshalPKCS8PrivateKey(lender.TLS.Certificates[0].PrivateKey)
	importOK(s.t, err)
	s.write("key.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})))
	s.write("cert.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: lender.Certificate().Raw})))
	s.server = &tls.Config{Certificates: lender.TLS.Certificates}
	s.client = &tls.Config{RootCAs: x509.NewCertPool()}
	s.client.RootCAs.AddCert(lender.Certificate())
}

// url ends with ca_file if the broker uses TLS.
func (s *brokerSite) url(scheme, tlsScheme, rest string) string {
	if s.server != nil {
		scheme = tlsScheme
		rest += "&ca_file=" + s.path("cert.pem")
	}
	return scheme + "://" + brokerUser + "@" + s.address() + "/" + rest
}

// launch starts a process, and returns how to kill it.
func (s *brokerSite) launch(env []string, program string, args ...string) (kill func()) {
	log, err := os.OpenFile(s.path("log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	importOK(s.t, err)
	defer func() { _ = log.Close() }()
	cmd := exec.Command(program, args...)
	cmd.Env = append(env, "HOME="+s.dir)
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	importOK(s.t, cmd.Start())
	return sync.OnceFunc(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait() // it has been killed
	})
}

func (s *brokerSite) await(try func() error) {
	s.t.Helper()
	eventually(s.t, hangMax, "the broker starts", func() error {
		if err := try(); err != nil {
			log, _ := os.ReadFile(s.path("log"))
			return fmt.Errorf("%w; its log ends with %s", err, log[max(len(log)-2000, 0):])
		}
		return nil
	})
}

// kafkaServer is franz-go's imitation of Kafka. It runs in the test, so a kill is an orderly end that breaks all connections.
type kafkaServer struct {
	site    *brokerSite
	cluster *kfake.Cluster
}

func (k *kafkaServer) start() {
	s := k.site
	options := []kfake.Opt{kfake.Ports(s.port, s.port+1, s.port+2), kfake.DataDir(s.path("data")), kfake.SeedTopics(4, "events"),
		kfake.EnableSASL(), kfake.Superuser("SCRAM-SHA-512", brokerUser, brokerPassword),
		kfake.BrokerConfigs(map[string]string{"message.max.bytes": fmt.Sprint(brokerMessageMax)})}
	if s.server != nil {
		options = append(options, kfake.TLS(s.server))
	}
	var err error
	k.cluster, err = kfake.NewCluster(options...)
	importOK(s.t, err)
	s.kill = sync.OnceFunc(k.cluster.Close)
}

func (k *kafkaServer) kill() { k.site.kill() }

func (k *kafkaServer) url(target string) string {
	return k.site.url("kafka", "kafka+tls", target+"?sasl=scram-sha-512")
}

func (k *kafkaServer) stored() (all []brokerMessage) {
	s := k.site
	options := []kgo.Opt{kgo.SeedBrokers(s.address()), kgo.ConsumeTopics("events"),
		kgo.SASL(scram.Auth{User: brokerUser, Pass: brokerPassword}.AsSha512Mechanism())}
	if s.client != nil {
		options = append(options, kgo.DialTLSConfig(s.client))
	}
	client, err := kgo.NewClient(options...)
	importOK(s.t, err)
	defer client.Close()
	count := 0
	for _, p := range k.cluster.PartitionInfos("events") {
		count += int(p.HighWatermark)
	}
	for len(all) < count {
		fetches := client.PollFetches(s.t.Context())
		importOK(s.t, fetches.Err())
		fetches.EachRecord(func(r *kgo.Record) { all = append(all, brokerMessage{string(r.Key), r.Value}) })
	}
	return all
}

type natsServer struct{ site *brokerSite }

func (n natsServer) start() {
	s := n.site
	args := []string{"--addr=127.0.0.1", fmt.Sprint("--port=", s.port), "--jetstream", "--store_dir=" + s.path("data"),
		"--user=" + brokerUser, "--pass=" + brokerPassword}
	if s.server != nil {
		args = append(args, "--tls", "--tlscert="+s.path("cert.pem"), "--tlskey="+s.path("key.pem"))
	}
	s.kill = s.launch(nil, requireProgram(s.t, "nats-server"), args...)
	s.await(func() error { return n.withStream(func(jetstream.Stream) {}) })
}

func (n natsServer) withStream(use func(jetstream.Stream)) error {
	options := []nats.Option{nats.UserInfo(brokerUser, brokerPassword)}
	if n.site.client != nil {
		options = append(options, nats.Secure(n.site.client))
	}
	conn, err := nats.Connect(n.site.address(), options...)
	if err != nil {
		return err
	}
	defer conn.Close()
	js, err := jetstream.New(conn)
	if err != nil {
		return err
	}
	stream, err := js.CreateStream(n.site.t.Context(), jetstream.StreamConfig{Name: "events", Subjects: []string{"events"}, MaxMsgSize: brokerMessageMax})
	if err == nil {
		use(stream)
	}
	return err
}

func (n natsServer) kill() { n.site.kill() }

func (n natsServer) url(target string) string { return n.site.url("nats", "nats+tls", target+"?") }

func (n natsServer) stored() (all []brokerMessage) {
	t := n.site.t
	importOK(t, n.withStream(func(stream jetstream.Stream) {
		state := stream.CachedInfo().State
		for i := range state.Msgs { // a consumer would expire on a busy machine
			m, err := stream.GetMsg(t.Context(), state.FirstSeq+i)
			importOK(t, err)
			all = append(all, brokerMessage{body: m.Data})
		}
	}))
	return all
}

type rabbitServer struct {
	site    *brokerSite
	program string
	env     []string
}

// newRabbitServer starts Erlang's port mapper, which RabbitMQ would otherwise leave behind as a daemon.
func newRabbitServer(s *brokerSite) rabbitServer {
	program, err := filepath.Abs(requireProgram(s.t, "rabbitmq-server"))
	importOK(s.t, err)
	config := "listeners.tcp.1 = " + s.address()
	if s.server != nil {
		config = fmt.Sprintf("listeners.tcp = none\nlisteners.ssl.1 = %s\nssl_options.certfile = %s\nssl_options.keyfile = %s\nssl_options.verify = verify_none",
			s.address(), s.path("cert.pem"), s.path("key.pem"))
	}
	config += fmt.Sprintf("\ndefault_user = %s\ndefault_pass = %s\ndistribution.listener.interface = 127.0.0.1\n", brokerUser, brokerPassword)
	config += fmt.Sprintf("max_message_size = %d\n", brokerMessageMax)
	env := []string{"PATH=" + filepath.Dir(program) + ":/usr/bin:/bin", "LANG=C.UTF-8",
		"ERL_EPMD_ADDRESS=127.0.0.1", fmt.Sprint("ERL_EPMD_PORT=", s.port+1), fmt.Sprint("RABBITMQ_DIST_PORT=", s.port+2),
		"RABBITMQ_NODENAME=rabbit@localhost", "RABBITMQ_CONFIG_FILE=" + s.write("rabbitmq.conf", config),
		"RABBITMQ_MNESIA_BASE=" + s.path("data"), "RABBITMQ_LOG_BASE=" + s.dir, "RABBITMQ_LOGS=-",
		"RABBITMQ_ENABLED_PLUGINS_FILE=" + s.write("plugins", "[]."), "ERL_CRASH_DUMP_SECONDS=0",
		"RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=+sbwt none +sbwtdcpu none +sbwtdio none",
		"RUNNING_UNDER_SYSTEMD=1"} // makes the script become the server, so that a kill reaches it
	s.t.Cleanup(s.launch(env, filepath.Join(filepath.Dir(program), "epmd")))
	s.await(func() error {
		conn, err := net.Dial("tcp", fmt.Sprint("127.0.0.1:", s.port+1))
		if err != nil {
			return err
		}
		return conn.Close()
	})
	return rabbitServer{s, program, env}
}

func (r rabbitServer) start() {
	r.site.kill = r.site.launch(r.env, r.program)
	r.site.await(func() error { return r.withQueue(func(*amqp091.Channel, amqp091.Queue) {}) })
}

func (r rabbitServer) withQueue(use func(*amqp091.Channel, amqp091.Queue)) error {
	s := r.site
	scheme := "amqp://"
	if s.client != nil {
		scheme = "amqps://"
	}
	conn, err := amqp091.DialConfig(scheme+s.address(), amqp091.Config{TLSClientConfig: s.client,
		SASL: []amqp091.Authentication{&amqp091.PlainAuth{Username: brokerUser, Password: brokerPassword}}})
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	channel, err := conn.Channel()
	if err != nil {
		return err
	}
	queue, err := channel.QueueDeclare("events", true, false, false, false, amqp091.Table{"x-queue-type": "quorum"})
	if err = cmp.Or(err, channel.QueueBind("events", "events", "amq.direct", false, nil)); err == nil {
		use(channel, queue)
	}
	return err
}

func (r rabbitServer) kill() { r.site.kill() }

func (r rabbitServer) url(target string) string {
	return r.site.url("amqp", "amqps", "?exchange=amq.direct&routing_key="+target)
}

func (r rabbitServer) stored() (all []brokerMessage) {
	t := r.site.t
	importOK(t, r.withQueue(func(channel *amqp091.Channel, queue amqp091.Queue) {
		deliveries, err := channel.Consume("events", "", true, false, false, false, nil)
		importOK(t, err)
		for range queue.Messages {
			d := <-deliveries
			all = append(all, brokerMessage{fmt.Sprint(d.Headers["minio-bucket"], " ", d.Headers["minio-event"]), d.Body})
		}
	}))
	return all
}
