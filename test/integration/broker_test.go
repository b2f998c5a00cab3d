package integration

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/internal/sockets"
	"github.com/ais/ais/proxy/events/broker"
	"github.com/ais/ais/test/testport"
)

func eachBroker(t *testing.T, test func(*testing.T, notify.BrokerKind)) {
	t.Parallel()
	for _, kind := range brokerKinds() {
		t.Run(string(kind), func(t *testing.T) {
			if !full() {
				t.Parallel()
			}
			test(t, kind)
		})
	}
}

// publishAll returns the result of each message. On a busy machine, that takes more than one call.
func publishAll(t *testing.T, p *broker.Publisher, batch ...notify.Message) []error {
	errs := p.Publish(t.Context(), batch)
	eventually(t, hangMax, "each message has a result", func() error {
		for i := range batch {
			if errors.Is(errs[i], notify.ErrPending) {
				errs[i] = p.Publish(t.Context(), batch[i:i+1])[0]
			}
			if errors.Is(errs[i], notify.ErrPending) {
				return errs[i]
			}
		}
		return nil
	})
	return errs
}

// TestBrokerPublishers checks what each kind of broker counts as delivered, over TLS.
func TestBrokerPublishers(t *testing.T) {
	eachBroker(t, func(t *testing.T, kind notify.BrokerKind) {
		server := startBroker(t, kind, true)
		open := func(address, password string) *broker.Publisher {
			parsed, err := notify.ParseBrokers("b=" + address)
			importOK(t, err)
			parsed[0].Password = password
			p := broker.New(parsed[0], sockets.OS(), disk.OS())
			t.Cleanup(p.Close)
			return p
		}
		message := func(id, padding string) notify.Message {
			return notify.Message{ID: id, Body: fmt.Appendf(nil, `{"EventName": "put", "Key": "photos/cat", "Padding": %q}`, padding)}
		}
		wantFailure := func(p *broker.Publisher, what string, says ...string) {
			t.Helper()
			err := publishAll(t, p, message(what, ""))[0]
			t.Logf("%s: %v", what, err)
			text := strings.ToLower(fmt.Sprint(err))
			if !slices.ContainsFunc(says, func(s string) bool { return strings.Contains(text, s) }) || strings.Contains(text, "hush") {
				t.Errorf("%s: got %v, want an error with one of %q, and no password", what, err, says)
			}
		}
		good := server.url("events")
		untrusted, _, _ := strings.Cut(good, "&ca_file")
		wantFailure(open(untrusted, brokerPassword), "unknown CA", "certificate")
		wantFailure(open(good+".missing", brokerPassword), "missing CA file", "ca_file")
		wantFailure(open(good, "hush-wrong"), "wrong password", "sasl", "authorization", "password")
		wantFailure(open(server.url("nowhere"), brokerPassword), "no topic, stream or queue", "unknown_topic", "no response from stream", "no_route")
		if kind == notify.AMQP {
			wantFailure(open(strings.Replace(good, "amq.direct", "none", 1), brokerPassword), "no exchange", "no exchange")
		}

		// The first of two servers is down. The large messages share Kafka's batch, or AMQP's channel, with the others.
		p := open(strings.Replace(good, "@", "@"+fmt.Sprint("127.0.0.1:", testport.Take(t, 1))+",", 1), brokerPassword)
		var large strings.Builder
		for large.Len() < 2*brokerMessageMax {
			large.WriteString(rand.Text())
		}
		errs := publishAll(t, p, message("0", large.String()), message("1", ""), message("2", large.String()), message("3", ""))
		if !errors.Is(errs[0], notify.ErrRefused) || errs[1] != nil || !errors.Is(errs[2], notify.ErrRefused) || errs[3] != nil {
			t.Errorf("large and small messages in turn: got %v", errs)
		}

		server.kill()
		for range 2 { // with the old session, and without one
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			if err := p.Publish(ctx, []notify.Message{message("4", "")})[0]; err == nil {
				t.Error("a dead broker took a message")
			}
			cancel()
		}
		server.start()
		eventually(t, hangMax, "the publisher reconnects", func() error { return p.Publish(t.Context(), []notify.Message{message("5", "")})[0] })
		got := server.stored()
		key := map[notify.BrokerKind]string{notify.Kafka: "photos/cat", notify.AMQP: "photos put"}[kind]
		const want = 3
		if len(got) != want || got[0].key != key || string(got[0].body) != string(message("", "").Body) {
			t.Errorf("got %.100q, want %d messages with the key %q", got, want, key)
		}
	})
}

// sendEvents gives a cluster the broker "orders", and the bucket "told" with a rule for it.
func sendEvents(f *fleet, kind notify.BrokerKind, server brokerServer) {
	c := newRaw(f.nodes[0])
	settings := map[string]string{"notify.brokers": "orders=" + server.url("events"), "notify.broker_passwords": "orders=" + brokerPassword}
	eventually(f.t, hangMax, "the command level rises", func() error { return c.rest(f.t.Context(), "PATCH", "/v1/config", settings, nil) })
	c.makeBucket(f.t, "told")
	rules := fmt.Appendf(nil, `<NotificationConfiguration><QueueConfiguration><Queue>arn:minio:sqs::orders:%s</Queue>`+
		`<Event>s3:ObjectCreated:*</Event><Event>s3:ObjectRemoved:*</Event></QueueConfiguration></NotificationConfiguration>`, kind)
	eventually(f.t, hangMax, "the rule is accepted", func() error {
		return succeeds(f.t.Context(), c, call{method: "PUT", path: "/told", query: url.Values{"notification": {""}}, body: rules})
	})
	f.everywhere(hangMax, "the rule is known", func(n *node) error {
		got, err := newRaw(n).do(f.t.Context(), call{method: "GET", path: "/told", query: url.Values{"notification": {""}}})
		if err == nil && !strings.Contains(string(got.body), "orders") {
			err = fmt.Errorf("got %v", got)
		}
		return err
	})
}

func succeeds(ctx context.Context, c *raw, k call) error {
	got, err := c.do(ctx, k)
	if err == nil && got.status >= http.StatusMultipleChoices {
		return fmt.Errorf("%s %s: %v", k.method, k.path, got)
	}
	return err
}

func (f *fleet) awaitEmptyOutbox() {
	c := newRaw(f.nodes[0])
	eventually(f.t, 10*hangMax, "the outbox is empty", func() error {
		got, err := c.do(f.t.Context(), call{method: "GET", path: "/" + notify.Bucket, query: url.Values{"list-type": {"2"}, "max-keys": {"1"}}})
		page := string(got.body)
		empty := strings.Contains(page, "<KeyCount>0<") && strings.Contains(page, "<IsTruncated>false<") // a slow listing ends its page early
		if err == nil && !empty {
			err = fmt.Errorf("got %v", got)
		}
		return err
	})
}

// TestBrokerKills puts and deletes keys, while first the broker is killed and then the primary that drains its backlog.
func TestBrokerKills(t *testing.T) {
	eachBroker(t, func(t *testing.T, kind notify.BrokerKind) {
		const sent = "ais_events_sent_total"
		keys := sized(1000, 50_000)
		server := startBroker(t, kind, false)
		f := startFleet(t, 3)
		f.set(map[string]string{"cluster.lease": testLease})
		f.awaitVoters(hangMax, f.nodes[0], 3)
		f.awaitSettled(hangMax)
		sendEvents(f, kind, server)
		clients := []*raw{newRaw(f.nodes[0]), newRaw(f.nodes[1]), newRaw(f.nodes[2])}

		// write changes the next share of the keys, and calls fault when half of them are done.
		var next atomic.Int64
		began := time.Now()
		write := func(count int, fault func()) {
			var done atomic.Int64
			half, ended := make(chan struct{}), make(chan struct{})
			go func() {
				defer close(ended)
				flow.Map(count, 32, func(i int) bool {
					path := fmt.Sprint("/told/cat", next.Add(1))
					for _, k := range []call{{method: "PUT", path: path, body: []byte("meow")}, {method: "DELETE", path: path}} {
						for succeeds(t.Context(), clients[i%len(clients)], k) != nil && flow.Sleep(t.Context(), 50*time.Millisecond) == nil {
							i++
						}
					}
					if done.Add(1) == int64(count/2) {
						close(half)
					}
					return true
				})
			}()
			<-half
			fault()
			<-ended
			t.Logf("%d keys after %v", next.Load(), time.Since(began).Round(time.Second))
		}
		write(keys/10, func() {})
		f.awaitEmptyOutbox()
		write(keys*4/10, server.kill)
		var primary *node
		write(keys*4/10, func() {
			primary = f.primary(hangMax, f.nodes[0])
			before := sumSeries(f.nodes, sent)
			server.start()
			eventually(t, 2*hangMax, "the backlog begins to drain", func() error {
				if sumSeries(f.nodes, sent) == before {
					return errors.New("nothing was sent")
				}
				return nil
			})
			primary.kill()
		})
		f.begin(primary)
		write(keys/10, func() {
			server.kill()
			server.start()
		})
		f.awaitEmptyOutbox()
		checkEvents(t, server.stored(), keys)
	})
}

// checkEvents wants a PUT and then a delete for each key. A request that was repeated may have further events.
func checkEvents(t *testing.T, messages []brokerMessage, keys int) {
	type state struct{ event, sequencer string }
	last := map[string]state{}
	duplicates := 0
	for _, m := range messages {
		var e struct {
			EventName, Key string
			Records        []struct {
				S3 struct{ Object struct{ Sequencer string } }
			}
		}
		importOK(t, json.Unmarshal(m.body, &e))
		before := last[e.Key]
		now := state{e.EventName, e.Records[0].S3.Object.Sequencer}
		if now.sequencer < before.sequencer || cmp.Or(before.event, now.event) != notify.CreatedPut && now.event != before.event {
			t.Fatalf("%s: got %v after %v", e.Key, now, before)
		}
		if now == before {
			duplicates++
		}
		last[e.Key] = now
	}
	var lost []string
	for i := 1; i <= keys; i++ {
		if got := last[fmt.Sprint("told/cat", i)]; got.event != notify.RemovedDelete {
			lost = append(lost, fmt.Sprintf("cat%d ends with %q", i, got.event))
		}
	}
	if len(lost) > 0 {
		t.Errorf("%d keys lack the event of their delete: %q", len(lost), lost[:min(len(lost), 20)])
	}
	t.Logf("%d messages for %d changes, with %d duplicates", len(messages), 2*keys, duplicates)
	const kills = 3
	if duplicates > kills*notify.BatchMax {
		t.Errorf("got %d duplicates, want at most a batch for each kill", duplicates)
	}
}

// TestBrokerSecrets starts a node while its broker is dead. The status and the metrics show the backlog, and nothing shows the password.
func TestBrokerSecrets(t *testing.T) {
	t.Parallel()
	server := startBroker(t, notify.NATS, true)
	f := startFleet(t, 1, "--log-level=debug")
	r := vaultRig{importRig: newImportRig(t, f, f.nodes[0])}
	sendEvents(f, notify.NATS, server)
	r.refuses("notify.broker_passwords", "config", "cluster", "notify.brokers=a=amqp://me:hush@127.0.0.1?exchange=x")
	server.kill()
	newRaw(f.nodes[0]).put(t, "told", "cat", []byte("meow"))
	r.restart()
	r.statusSays("(1 waiting): event orders:nats/")
	r.awaitMetric(1, "ais_events_waiting", `webhook="orders:nats"`)
	r.awaitMetric(1, "ais_bucket_objects", `bucket="ais-events"`)

	r.ais("config", "cluster", "notify.broker_passwords=orders=REDACTED") // as it is shown
	report := filepath.Join(t.TempDir(), "report.tar.gz")
	r.ais("cluster", "report", report)
	reported, err := exec.Command("tar", "-xzOf", report).Output()
	importOK(t, err)
	for what, text := range map[string]string{"report": string(reported), "log": f.nodes[0].logText(),
		"configuration": r.ais("show", "config", "cluster"), "export": r.ais("export")} {
		if strings.Contains(text, "hush") || !strings.Contains(text, "nats") {
			t.Errorf("the %s shows the password, or does not show the broker", what)
		}
	}

	server.start()
	f.awaitEmptyOutbox()
	if got := server.stored(); len(got) != 1 || !strings.Contains(string(got[0].body), `"Key":"told/cat"`) {
		t.Errorf("got %q", got)
	}
}
