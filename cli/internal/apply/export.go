package apply

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/access"
)

const exportHeader = `# The settings of an ais cluster, for 'ais apply -f FILE'.
# The cluster does not reveal secrets. To create what needs one, set the variable that is named in its place.
`

// exporter writes resources as YAML.
type exporter struct {
	cluster   map[string][]*resource // by section
	keys      map[string][]*resource // by user
	variables map[string]bool        // the names that are taken
}

// Export returns a file that describes the cluster, as YAML or as JSON, which is YAML too.
func Export(ctx context.Context, c *api.Client, asJSON bool) ([]byte, error) {
	c = api.Administering(c)
	e := exporter{keys: map[string][]*resource{}, cluster: map[string][]*resource{}, variables: map[string]bool{}}
	for _, k := range kinds() {
		all, err := k.read(ctx, c, func(string) bool { return true })
		if err != nil {
			return nil, fmt.Errorf("read the %s: %w", k.section, err)
		}
		e.cluster[k.section] = slices.DeleteFunc(all, func(r *resource) bool { return r.fixed })
	}
	for _, key := range e.cluster[sectionKeys] {
		e.keys[key.text(keyUser)] = append(e.keys[key.text(keyUser)], key)
	}
	exported := newRoster(func(section string) []*resource { return e.cluster[section] })
	for _, b := range e.cluster[sectionBuckets] {
		b.values[optionalPrincipals] = exported.strangers(b)
	}
	root := &yaml.Node{Kind: yaml.MappingNode}
	for _, k := range kinds() {
		switch k.section {
		case sectionKeys:
		case sectionConfig:
			put(root, k.section, e.resource(k, e.cluster[k.section][0], ""))
		default:
			put(root, k.section, e.list(k, "name", e.cluster[k.section]))
		}
	}
	if asJSON {
		text, err := json.MarshalIndent(plain(root), "", "    ")
		return append(text, '\n'), err
	}
	text := bytes.NewBufferString(exportHeader)
	encoder := yaml.NewEncoder(text)
	encoder.SetIndent(2)
	if err := encoder.Encode(root); err != nil {
		return nil, err
	}
	err := encoder.Close()
	return text.Bytes(), err
}

func put(mapping *yaml.Node, key string, value *yaml.Node) {
	mapping.Content = append(mapping.Content, node(key), value)
}

func (e *exporter) list(k *kind, nameKey string, all []*resource) *yaml.Node {
	list := &yaml.Node{Kind: yaml.SequenceNode}
	for _, r := range all {
		list.Content = append(list.Content, e.resource(k, r, nameKey))
	}
	return list
}

func (e *exporter) resource(k *kind, r *resource, nameKey string) *yaml.Node {
	out := &yaml.Node{Kind: yaml.MappingNode}
	if nameKey != "" {
		put(out, nameKey, node(r.name))
	}
	for _, f := range k.fields {
		value := r.value(&f)
		if f.parse == nil || !r.has(f.name) || show(value) == show(f.zero) && !e.hasOtherDefault(k, r, f.name) {
			continue
		}
		if k.section == sectionBuckets && f.name == "acls" && value == string(access.ACLsEnabled) {
			continue // the field ownership says so
		}
		var n *yaml.Node
		switch value.(type) {
		case nil:
			n = node("none")
		case secret:
			n = node(reference{Env: e.variable(k.noun, r.name, f.name), Optional: true})
			n.Style = yaml.FlowStyle
		case []string:
			n = node(value)
			n.Style = yaml.FlowStyle
		default:
			n = node(value)
		}
		put(out, f.name, n)
	}
	if k.section == sectionUsers && r.name != rootName {
		put(out, sectionKeys, e.list(keyKind(), "access_key", e.keys[r.name]))
	}
	return out
}

// hasOtherDefault reports whether a new resource would get something else than the zero of a field.
func (e *exporter) hasOtherDefault(k *kind, r *resource, field string) bool {
	config := e.cluster[sectionConfig][0]
	switch k.section {
	case sectionUsers:
		return field == "policies" && r.name != rootName
	case sectionBuckets:
		return config.has("bucket."+field) || field == "ownership" && config.has("s3.ownership")
	}
	return false
}

// variable returns a new name for the variable of a secret.
func (e *exporter) variable(words ...string) string {
	base := strings.Map(func(r rune) rune {
		if r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' {
			return r
		}
		return '_'
	}, strings.ToUpper(strings.Join(strings.Fields(strings.Join(words, " ")), "_")))
	name := base
	for i := 2; e.variables[name]; i++ {
		name = fmt.Sprintf("%s_%d", base, i)
	}
	e.variables[name] = true
	return name
}
