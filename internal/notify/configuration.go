package notify

import (
	"encoding/xml"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
)

// Property is the name under which the configuration lies in ais.Bucket.Properties, as Append writes it.
const Property = "notification"

// rulesMax is how many rules a bucket may have, as with AWS.
const rulesMax = 100

// Configuration says which events of a bucket are told, and to whom.
type Configuration struct {
	XMLName xml.Name `xml:"NotificationConfiguration"`
	Rules   []Rule   `xml:"QueueConfiguration"`
	// Others are destinations that there are only at AWS.
	Others []struct {
		XMLName xml.Name
	} `xml:",any"`
}

// Rule names the webhook or broker that is told of some events.
type Rule struct {
	ID     string   `xml:"Id"`
	Queue  string   `xml:"Queue"` // arn:ais:sqs::NAME:webhook, or :kafka, :nats or :amqp
	Events []string `xml:"Event"` // s3:ObjectCreated:* and the like
	Filter *Filter  `xml:"Filter"`
}

// Filter chooses objects by their names: by prefix, suffix, or both.
type Filter struct {
	Rules []FilterRule `xml:"S3Key>FilterRule"`
}

// FilterRule is a prefix or a suffix.
type FilterRule struct {
	Name  string `xml:"Name"`
	Value string `xml:"Value"`
}

// The events that there are, as AWS names them.
const (
	CreatedPut      = "s3:ObjectCreated:Put"
	CreatedPost     = "s3:ObjectCreated:Post"
	CreatedCopy     = "s3:ObjectCreated:Copy"
	CreatedComplete = "s3:ObjectCreated:CompleteMultipartUpload"
	RemovedDelete   = "s3:ObjectRemoved:Delete"
	RemovedMarker   = "s3:ObjectRemoved:DeleteMarkerCreated"
)

// The events of reads, as MinIO names them.
const (
	AccessedGet  = accessed + "Get"
	AccessedHead = accessed + "Head"

	accessed = "s3:ObjectAccessed:"
)

// UndoExpired is the event of a version or delete marker that undo has freed. The key itself is unchanged.
const UndoExpired = undoExpiration + "Delete"

const undoExpiration = "s3:UndoExpiration:"

// WantsUndoExpirations reports whether a bucket may have a rule for UndoExpired.
func WantsUndoExpirations(b *ais.Bucket) bool {
	return strings.Contains(b.Properties[Property], "<Event>"+undoExpiration)
}

// WantsReads reports whether a bucket may have a rule for reads. It is cheap enough for every request.
func WantsReads(b *ais.Bucket) bool { return strings.Contains(b.Properties[Property], accessed) }

func known(event string) bool {
	switch event {
	case CreatedPut, CreatedPost, CreatedCopy, CreatedComplete, "s3:ObjectCreated:*", RemovedDelete, RemovedMarker, "s3:ObjectRemoved:*",
		AccessedGet, AccessedHead, accessed + "*", UndoExpired, undoExpiration + "*":
		return true
	}
	return false
}

// Parse reads a configuration that was checked.
func Parse(b []byte) (*Configuration, error) {
	c := new(Configuration)
	if err := xml.Unmarshal(b, c); err != nil {
		return nil, ais.Errorf(ais.Invalid, "notification configuration: %w", err)
	}
	return c, nil
}

// Check holds a configuration that was just read to the rules of AWS and to the webhooks that there are, and gives names to
// rules without one. What it says is for the client.
func (c *Configuration) Check(hooks []Webhook) error { return c.CheckWith(hooks, nil) }

// CheckWith is Check for a cluster that also has brokers.
func (c *Configuration) CheckWith(hooks []Webhook, brokers []Broker) error {
	destinations := map[string]bool{}
	for _, h := range hooks {
		destinations[h.id()] = true
	}
	for _, b := range brokers {
		destinations[b.id()] = true
	}
	if len(c.Others) > 0 {
		return ais.Errorf(ais.Invalid, "Unable to validate the following destination configurations: %s. Only webhooks and brokers, configured as queues, are supported.", c.Others[0].XMLName.Local)
	}
	if len(c.Rules) > rulesMax {
		return ais.Errorf(ais.Invalid, "A bucket can have at most %d notification configurations.", rulesMax)
	}
	c.dropRepetitions()
	seen := map[string]bool{}
	for i := range c.Rules {
		r := &c.Rules[i]
		if r.ID == "" {
			r.ID = c.unusedID(i + 1)
		}
		if seen[r.ID] {
			return ais.Errorf(ais.Invalid, "Same ID used for multiple configurations. IDs must be unique")
		}
		seen[r.ID] = true
		if !destinations[r.destination()] {
			return ais.Errorf(ais.Invalid, "Unable to validate the following destination configurations: %s", r.Queue)
		}
		if len(r.Events) == 0 {
			return ais.Errorf(ais.Invalid, "A notification configuration needs an event.")
		}
		for _, e := range r.Events {
			if !known(e) {
				return ais.Errorf(ais.Invalid, "The event '%s' is not supported for notifications", e)
			}
		}
		if err := r.Filter.check(); err != nil {
			return err
		}
	}
	return nil
}

// dropRepetitions removes each of MinIO's rules that has no id and repeats an earlier one. 'mc event add --ignore-existing' sends
// such a rule at every run.
func (c *Configuration) dropRepetitions() {
	var kept []Rule
	for _, r := range c.Rules {
		if r.ID != "" || !r.ofMinIO() || !slices.ContainsFunc(kept, r.repeats) {
			kept = append(kept, r)
		}
	}
	c.Rules = kept
}

func (r *Rule) repeats(other Rule) bool {
	return r.Queue == other.Queue && slices.Equal(r.Events, other.Events) && slices.Equal(r.Filter.effective(), other.Filter.effective())
}

// effective returns the prefix and suffix that are not empty. f may be nil.
func (f *Filter) effective() []FilterRule {
	if f == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(f.Rules), func(r FilterRule) bool { return r.Value == "" })
}

const minioARN = "arn:minio:"

// ofMinIO reports whether the rule was written for MinIO, and so is its receiver.
func (r *Rule) ofMinIO() bool { return strings.HasPrefix(r.Queue, minioARN) }

// ForMinIO reports whether all rules of a bucket are for webhooks of MinIO. It is cheap enough for every request.
func ForMinIO(b *ais.Bucket) bool {
	text := b.Properties[Property]
	rules := strings.Count(text, "<Queue>")
	return rules > 0 && strings.Count(text, "<Queue>"+minioARN) == rules && strings.Count(text, ":webhook</Queue>") == rules
}

// unusedID returns the first id from a number on that no rule has. Rules keep their ids when an earlier one is removed.
func (c *Configuration) unusedID(number int) string {
	for ; ; number++ {
		id := fmt.Sprintf("webhook-%d", number)
		if !slices.ContainsFunc(c.Rules, func(r Rule) bool { return r.ID == id }) {
			return id
		}
	}
}

func (f *Filter) check() error {
	if f == nil {
		return nil
	}
	seen := map[string]bool{}
	for _, r := range f.Rules {
		name := strings.ToLower(r.Name)
		if name != "prefix" && name != "suffix" {
			return ais.Errorf(ais.Invalid, "filter rule name must be either prefix or suffix")
		}
		if seen[name] {
			return ais.Errorf(ais.Invalid, "Cannot specify more than one %s rule in a filter.", name)
		}
		seen[name] = true
	}
	return nil
}

// Append adds the canonical form to b: nothing for a configuration without rules.
func (c *Configuration) Append(b []byte) []byte {
	if len(c.Rules) == 0 {
		return b
	}
	named := *c
	named.XMLName = xml.Name{Space: "http://s3.amazonaws.com/doc/2006-03-01/", Local: "NotificationConfiguration"}
	text, err := xml.Marshal(&named)
	if err != nil {
		panic(fmt.Sprintf("notify: write %+v: %v", named, err)) // there are only strings in it
	}
	return append(append(b, xml.Header...), text...)
}

// destination is the id of the webhook or broker in arn:ais:sqs:REGION:NAME:KIND; "" if the ARN is none of these. The partition may
// be another: those who come from elsewhere keep their configurations.
func (r *Rule) destination() string {
	parts := strings.Split(r.Queue, ":")
	if len(parts) != 6 || parts[0] != "arn" || parts[2] != "sqs" {
		return ""
	}
	if parts[5] == "webhook" {
		return Webhook{Name: parts[4]}.id()
	}
	return Broker{Name: parts[4], Kind: BrokerKind(parts[5])}.id()
}

// wants reports whether the rule is about an event of an object.
func (r *Rule) wants(event, object string) bool {
	if !slices.ContainsFunc(r.Events, func(e string) bool {
		all, some := strings.CutSuffix(e, "*")
		return e == event || some && strings.HasPrefix(event, all)
	}) {
		return false
	}
	if r.Filter == nil {
		return true
	}
	return !slices.ContainsFunc(r.Filter.Rules, func(f FilterRule) bool { return !f.matches(object) })
}

// matches takes the value both URL-encoded, as AWS does, and literally, as MinIO does.
func (f FilterRule) matches(key string) bool {
	has := strings.HasSuffix
	if strings.EqualFold(f.Name, "prefix") {
		has = strings.HasPrefix
	}
	decoded, err := url.QueryUnescape(f.Value)
	return has(key, f.Value) || err == nil && has(key, decoded)
}

// Webhook is an address that events are posted to.
type Webhook struct {
	Name    string
	URL     string
	Token   string        // sent as a bearer token; may be empty
	Timeout time.Duration // for one event; 0 is a minute
}

// ParseWebhooks reads NAME=URL, with blanks between them.
func ParseWebhooks(text string) (hooks []Webhook, err error) {
	for field := range strings.FieldsSeq(text) {
		name, address, _ := strings.Cut(field, "=")
		u, err := url.Parse(address)
		if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
			return nil, ais.Errorf(ais.Invalid, "webhook %d: want NAME=URL, such as orders=https://shop.example.org/events", len(hooks)+1)
		}
		if name == "" || len(name) > 64 || strings.Trim(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_") != "" {
			return nil, ais.Errorf(ais.Invalid, "webhook %d: a name may contain only letters, digits, - and _", len(hooks)+1)
		}
		if slices.ContainsFunc(hooks, func(h Webhook) bool { return h.Name == name }) {
			return nil, ais.Errorf(ais.Invalid, "webhook %s is listed twice", name)
		}
		hooks = append(hooks, Webhook{Name: name, URL: address})
	}
	return hooks, nil
}
