package notify

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/ais/ais"
)

// BrokerKind is the protocol of a broker, and the last part of its ARN.
type BrokerKind string

// The kinds of brokers.
const (
	Kafka BrokerKind = "kafka"
	NATS  BrokerKind = "nats"
	AMQP  BrokerKind = "amqp"
)

// The SASL mechanisms of Kafka.
const (
	SASLPlain    = "plain"
	SASLSCRAM256 = "scram-sha-256"
	SASLSCRAM512 = "scram-sha-512"
)

// Broker is a topic, subject or exchange that events are published to.
type Broker struct {
	Name     string
	Kind     BrokerKind
	Servers  string // HOST:PORT, with commas between them
	TLS      bool
	CAFile   string // "" for the certificates of the system
	User     string
	Password string
	SASL     string // Kafka only

	Compression string // Kafka only: none, gzip, snappy, lz4 or zstd; "" is none

	Topic       string // Kafka's topic, the subject of NATS, or AMQP's routing key
	Exchange    string // AMQP only; "" is the default exchange
	VirtualHost string // AMQP only
}

func (b Broker) id() string { return b.Name + ":" + string(b.Kind) }

func (b Broker) publisher(c *SenderConfig) Publisher { return c.Publisher(b) }

// ParseBrokers reads NAME=URL, with blanks between them. Errors quote none of the text, which may hold a misplaced password.
func ParseBrokers(text string) (brokers []Broker, err error) {
	for i, field := range strings.Fields(text) {
		b, err := parseBroker(field)
		if err == nil && slices.ContainsFunc(brokers, func(other Broker) bool { return other.Name == b.Name }) {
			err = errors.New("its name is listed twice")
		}
		if err != nil {
			return nil, ais.Errorf(ais.Invalid, "broker %d: %w", i+1, err)
		}
		brokers = append(brokers, b)
	}
	return brokers, nil
}

var (
	// brokerForm is NAME=SCHEME://[USER@]SERVERS[/PATH][?OPTIONS]. Package url does not take a list of servers.
	brokerForm = regexp.MustCompile(`^([\w-]{1,64})=([a-z+]+)://(?:([^@/?]+)@)?([^@/?]+)(?:/([^@?]*))?(?:\?([^@]*))?$`)
	hostForm   = regexp.MustCompile(`^[\w.:-]+$`)
	topicForm  = regexp.MustCompile(`^[\w.-]{1,249}$`)
	// subjectForm has no wildcard and no empty token.
	subjectForm = regexp.MustCompile(`^[^\s.*>]+(\.[^\s.*>]+)*$`)
)

func parseBroker(text string) (b Broker, err error) {
	m := brokerForm.FindStringSubmatch(text)
	if m == nil {
		return b, errors.New("want NAME=URL without a password, such as orders=kafka://USER@HOST:9092/TOPIC; a name has letters, digits, - and _")
	}
	name, scheme, user, servers, target, query := m[1], m[2], m[3], m[4], m[5], m[6]
	if strings.Contains(user, ":") {
		return b, errors.New("give the password in notify.broker_passwords, not in the URL")
	}
	b.Name = name
	port, err := b.setScheme(scheme)
	if err != nil {
		return b, err
	}
	if b.Servers, err = parseServers(servers, port); err != nil {
		return b, err
	}
	var userErr, targetErr error
	b.User, userErr = url.PathUnescape(user)
	target, targetErr = url.PathUnescape(target)
	options, queryErr := url.ParseQuery(query)
	if errors.Join(userErr, targetErr, queryErr) != nil || strings.ContainsFunc(b.User+target, unicode.IsControl) {
		return b, errors.New("the URL has an invalid escape")
	}
	return b, b.setTarget(target, options)
}

func (b *Broker) setScheme(scheme string) (defaultPort string, err error) {
	b.TLS = strings.HasSuffix(scheme, "+tls") || scheme == "amqps"
	switch scheme {
	case "kafka", "kafka+tls":
		b.Kind = Kafka
		return "9092", nil
	case "nats", "nats+tls":
		b.Kind = NATS
		return "4222", nil
	case "amqp":
		b.Kind = AMQP
		return "5672", nil
	case "amqps":
		b.Kind = AMQP
		return "5671", nil
	}
	return "", errors.New("want the scheme kafka, kafka+tls, nats, nats+tls, amqp or amqps")
}

func parseServers(text, defaultPort string) (string, error) {
	servers := strings.Split(text, ",")
	for i, server := range servers {
		host, port, err := net.SplitHostPort(server)
		if err != nil {
			host, port, err = net.SplitHostPort(server + ":" + defaultPort)
		}
		number, portErr := strconv.ParseUint(port, 10, 16)
		if err != nil || portErr != nil || number == 0 || !hostForm.MatchString(host) {
			return "", fmt.Errorf("server %d: want HOST or HOST:PORT", i+1)
		}
		servers[i] = net.JoinHostPort(host, port)
	}
	return strings.Join(servers, ","), nil
}

// setTarget takes the path and the options of a URL.
func (b *Broker) setTarget(target string, options url.Values) error {
	var known []string
	option := func(name string) string {
		known = append(known, name)
		return options.Get(name)
	}
	b.CAFile = option("ca_file")
	switch b.Kind {
	case Kafka:
		b.Topic = target
		b.SASL = option("sasl")
		b.Compression = option("compression")
	case NATS:
		b.Topic = target
	case AMQP:
		b.VirtualHost = target
		b.Exchange = option("exchange")
		b.Topic = option("routing_key")
	}
	for name, values := range options {
		if !slices.Contains(known, name) || len(values) > 1 {
			return fmt.Errorf("the options of %s are %s, each at most once", b.Kind, strings.Join(known, ", "))
		}
	}
	return b.check()
}

func (b *Broker) check() error {
	const shortStringMax = 255 // of AMQP
	switch {
	case b.CAFile != "" && (!b.TLS || !path.IsAbs(b.CAFile)):
		return errors.New("ca_file needs an absolute path, and a scheme with TLS")
	case b.Kind == Kafka && !topicForm.MatchString(b.Topic):
		return errors.New("the path must be a topic of letters, digits, ., - and _")
	case b.SASL != "" && (b.User == "" || !slices.Contains([]string{SASLPlain, SASLSCRAM256, SASLSCRAM512}, b.SASL)):
		return errors.New("sasl needs a user, and must be plain, scram-sha-256 or scram-sha-512")
	case !slices.Contains([]string{"", "none", "gzip", "snappy", "lz4", "zstd"}, b.Compression):
		return errors.New("compression must be none, gzip, snappy, lz4 or zstd")
	case b.Kind == NATS && !subjectForm.MatchString(b.Topic):
		return errors.New("the path must be a subject without wildcards")
	case b.Kind == AMQP && (b.User == "" || b.Exchange == "" && b.Topic == ""):
		return errors.New("AMQP needs a user, and the option exchange or routing_key")
	case b.Kind == AMQP && max(len(b.VirtualHost), len(b.Exchange), len(b.Topic)) > shortStringMax:
		return fmt.Errorf("a virtual host, exchange or routing key has at most %d bytes", shortStringMax)
	}
	return nil
}
