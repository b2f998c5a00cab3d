package notify

import (
	"strings"
	"testing"
)

func TestParseBrokers(t *testing.T) {
	for text, want := range map[string]Broker{
		"a=kafka://k1,k2:9093,[::1]/events": {Kind: Kafka, Servers: "k1:9092,k2:9093,[::1]:9092", Topic: "events"},
		"a=kafka+tls://me%40corp@k/e?sasl=scram-sha-512&ca_file=/ca.pem": {Kind: Kafka, Servers: "k:9092", Topic: "e", TLS: true,
			User: "me@corp", SASL: SASLSCRAM512, CAFile: "/ca.pem"},
		"a=nats+tls://n/s3.events":                     {Kind: NATS, Servers: "n:4222", Topic: "s3.events", TLS: true},
		"a=amqp://u@r?routing_key=q":                   {Kind: AMQP, Servers: "r:5672", User: "u", Topic: "q"},
		"a=amqps://u@r/v%2F1?exchange=x&routing_key=k": {Kind: AMQP, Servers: "r:5671", User: "u", TLS: true, VirtualHost: "v/1", Exchange: "x", Topic: "k"},
	} {
		want.Name = "a"
		if got, err := ParseBrokers(text); err != nil || len(got) != 1 || got[0] != want {
			t.Errorf("%s: got %+v, %v, want %+v", text, got, err, want)
		}
	}
	for text, want := range map[string]string{
		"kafka://hush/t":                                      "NAME=URL",
		"a/b=kafka://hush/t":                                  "NAME=URL",
		"a=amqp://u:hush@r?exchange=x":                        "notify.broker_passwords",
		"a=amqp://u:12/hush@r?exchange=x":                     "without a password",
		"a=mqtt://hush/t":                                     "scheme",
		"a=kafka://k:hush/t":                                  "server 1",
		"a=kafka://k,/t":                                      "server 2",
		"a=kafka://k:70000/t":                                 "server 1",
		"a=kafka://hush":                                      "topic",
		"a=kafka://k/t?password=hush":                         "ca_file, sasl",
		"a=kafka://u@k/t?sasl=hush":                           "plain",
		"a=kafka://k/t?sasl=plain":                            "needs a user",
		"a=kafka://k/t?ca_file=/hush":                         "TLS",
		"a=kafka+tls://k/t?ca_file=hush":                      "absolute",
		"a=nats://n/hush.>":                                   "wildcards",
		"a=nats://n/hush%0D%0Ax":                              "escape",
		"a=nats://n/%hush":                                    "escape",
		"a=amqp://u@hush":                                     "exchange or routing_key",
		"a=nats://n/hush a=kafka://k/t":                       "broker 2: its name is listed twice",
		"a=amqp://u@r?exchange=" + strings.Repeat("hush", 64): "255 bytes",
	} {
		if _, err := ParseBrokers(text); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hush") {
			t.Errorf("%s: got %v, want %q and no quotation", text, err, want)
		}
	}
}

func TestARuleNamesABrokerWithItsKind(t *testing.T) {
	hooks := []Webhook{{Name: "orders"}}
	brokers := []Broker{{Name: "orders", Kind: Kafka}, {Name: "_", Kind: NATS}}
	for arn, want := range map[string]string{
		"arn:minio:sqs::orders:kafka":   "orders:kafka",
		"arn:minio:sqs:eu:_:nats":       "_:nats",
		"arn:ais:sqs::orders:webhook":   "orders",
		"arn:minio:sqs::orders:amqp":    "",
		"arn:minio:sqs::_:webhook":      "",
		"arn:minio:sqs::orders:kafka:1": "",
	} {
		c := Configuration{Rules: []Rule{{Queue: arn, Events: []string{CreatedPut}}}}
		err := c.CheckWith(hooks, brokers)
		if (err == nil) != (want != "") || err == nil && c.Rules[0].destination() != want {
			t.Errorf("%s: got %q, %v, want %q", arn, c.Rules[0].destination(), err, want)
		}
	}
}

func TestBrokersAndMinIOsWebhooksGetTheRecordOfMinIO(t *testing.T) {
	s := newShop(t)
	for kind, want := range map[string][3]string{
		"ais:sqs::orders:webhook":   {"2.1", "aws:s3", "ObjectCreated:Put"},
		"minio:sqs::orders:webhook": {"2.0", "minio:s3", "s3:ObjectCreated:Put"},
		"ais:sqs::orders:kafka":     {"2.0", "minio:s3", "s3:ObjectCreated:Put"},
		"minio:sqs::orders:nats":    {"2.0", "minio:s3", "s3:ObjectCreated:Put"},
		"minio:sqs::orders:amqp":    {"2.0", "minio:s3", "s3:ObjectCreated:Put"},
	} {
		r := s.outbox.message(s.photos, &Rule{Queue: "arn:" + kind}, &Event{Name: CreatedPut}).Records[0]
		if got := [3]string{r.EventVersion, r.EventSource, r.Name}; got != want {
			t.Errorf("%s: got %q, want %q", kind, got, want)
		}
	}
}
