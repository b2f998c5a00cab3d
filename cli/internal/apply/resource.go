package apply

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	api "github.com/ais/ais/api/client"
)

// The top-level keys of a file. Access keys are listed inside their users.
const (
	sectionConfig   = "config"
	sectionPolicies = "policies"
	sectionGroups   = "groups"
	sectionUsers    = "users"
	sectionKeys     = "keys"
	sectionRemotes  = "remotes"
	sectionBuckets  = "buckets"
	sectionIdentity = "identity"
)

// kinds returns all kinds. Each follows those that it refers to.
func kinds() []*kind {
	return []*kind{configKind(), policyKind(), groupKind(), userKind(), keyKind(), identityKind(), remoteKind(), bucketKind()}
}

// kind describes one type of resource. check, keep and remove may be nil.
type kind struct {
	section, noun string
	fields        []field
	checkName     func(name string) error
	// read returns what the cluster has. It may leave out the costly fields of the resources for which detail is false.
	read func(ctx context.Context, c *api.Client, detail func(name string) bool) ([]*resource, error)
	// check reports to p what the cluster would refuse, and may complete want. have is nil for a new resource. It
	// returns false if the resource is to be skipped.
	check func(ctx context.Context, p *planner, want, have *resource) bool
	write func(ctx context.Context, c *api.Client, s *step) error
	// keep returns why a resource that the file does not list is not pruned, or "".
	keep   func(ctx context.Context, p *planner, have *resource) string
	remove func(ctx context.Context, c *api.Client, name string) error
}

// field is one key of a resource.
type field struct {
	name  string
	parse parser
	zero  any      // the value of a field that is not set
	prune bool     // --prune resets it if the file leaves it out
	names []string // the sections of the resources that its value names
}

func (k *kind) field(name string) *field {
	if i := slices.IndexFunc(k.fields, func(f field) bool { return f.name == name }); i >= 0 {
		return &k.fields[i]
	}
	return nil
}

// resource is a bucket, a user or the like, as a file or the cluster has it.
type resource struct {
	name   string
	values map[string]any
	line   int                  // in the file
	lines  map[string]int       // of its fields
	fixed  bool                 // built in: it is neither pruned nor exported
	doubts map[string][]problem // by field; see doubtError

	// What the cluster's resource had when it was read; see api.IfMatch.
	etag  string
	etags map[string]string // of a bucket's documents, by field
}

// address identifies a resource.
type address struct{ section, name string }

func (r *resource) text(field string) string {
	s, _ := r.values[field].(string)
	return s
}

func (r *resource) has(field string) bool {
	_, ok := r.values[field]
	return ok
}

// value returns the zero of a field that is not set, also for a nil resource.
func (r *resource) value(f *field) any {
	if r == nil || !r.has(f.name) {
		return f.zero
	}
	return r.values[f.name]
}

// refersTo returns the resources of a section that a value of the field names. A location such as REMOTE/BUCKET names its remote.
func (f *field) refersTo(section string, value any) []string {
	if !slices.Contains(f.names, section) {
		return nil
	}
	if rules, ok := value.([]rule); ok {
		return namesInRules(section, rules)
	}
	name, single := value.(string)
	if !single {
		return nameList(value)
	}
	if remote, _, located := strings.Cut(name, "/"); section == sectionRemotes && located {
		return []string{remote}
	} else if section == sectionRemotes || name == "" {
		return nil
	}
	return []string{name}
}

func nameList(value any) []string {
	names, _ := value.([]string)
	return names
}

// show prints a value on one line.
func show(value any) string {
	switch v := value.(type) {
	case nil:
		return "none"
	case secret:
		return "(secret)"
	case string:
		if strings.Contains(v, "\n") {
			return fmt.Sprintf("%q", v)
		}
	}
	n := node(value)
	n.Style |= yaml.FlowStyle
	text, err := yaml.Marshal(n)
	if err != nil {
		panic(fmt.Sprintf("manifest: print %T: %v", value, err))
	}
	return strings.TrimSpace(string(text))
}

func node(value any) *yaml.Node {
	n := new(yaml.Node)
	if err := n.Encode(value); err != nil {
		panic(fmt.Sprintf("manifest: encode %T: %v", value, err))
	}
	return n
}

// toWire fills a request of the REST API, whose JSON fields have the names of the file's keys.
func toWire(values map[string]any, request any) error {
	text, err := json.Marshal(values)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, request)
}
