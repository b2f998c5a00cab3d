package apply

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/notify"
)

// configKind is the cluster's configuration: one resource without a name, with a field for each key.
func configKind() *kind {
	k := &kind{section: sectionConfig, noun: "config", read: readConfig, check: checkConfig, write: writeConfig}
	for _, s := range control.Settings() {
		prune := s.Name != control.UpgradeFinalizeAfter // its default can finalize an upgrade at once, and for good
		k.fields = append(k.fields, field{name: string(s.Name), parse: settingParser(s), zero: unset{}, prune: prune})
	}
	return k
}

// unset is the value of a configuration key that follows its default.
type unset struct{}

// MarshalYAML implements yaml.Marshaler.
func (unset) MarshalYAML() (any, error) { return "(default)", nil }

// setting is the value of a configuration key. It prints without the quotes that would mark it as text.
type setting string

// MarshalYAML implements yaml.Marshaler.
func (s setting) MarshalYAML() (any, error) {
	if slices.Contains([]string{"", "~", "null"}, strings.ToLower(string(s))) {
		return string(s), nil
	}
	return &yaml.Node{Kind: yaml.ScalarNode, Value: string(s)}, nil
}

// parseConfig takes keys with dots, nested keys, or both.
func (f *File) parseConfig(k *kind, section entry) {
	if section.value.Kind != yaml.MappingNode {
		f.fail(section.line, "config: want keys with values, such as 'cluster.out_after: 30m'")
	}
	r := &resource{line: section.line, values: map[string]any{}, lines: map[string]int{}, doubts: map[string][]problem{}}
	var walk func(prefix string, n *yaml.Node)
	walk = func(prefix string, n *yaml.Node) {
		for _, e := range entries(n) {
			switch e.key = prefix + e.key; {
			case r.has(e.key):
				f.fail(e.line, "config: %s is already set in line %d", e.key, r.lines[e.key])
			case k.field(e.key) == nil && e.value.Kind == yaml.MappingNode && !isReference(e.value):
				walk(e.key+".", e.value)
			default:
				f.parseField(k, r, e)
			}
		}
	}
	walk("", section.value)
	f.sections[sectionConfig] = []*resource{r}
}

func settingParser(s control.Setting) parser {
	return func(f *File, n *yaml.Node) (any, error) {
		if n.Kind == yaml.SequenceNode {
			return nil, errors.New("want a single value, as for 'ais config cluster'")
		}
		given, err := f.readSecret(n)
		if err != nil || given.missing != "" {
			return given, err
		}
		text, err := control.NormalizeSetting(string(s.Name), given.value)
		if control.IsStoredForm(string(s.Name), given.value) {
			text = given.value // the cluster may have it; otherwise checkConfig normalizes it
		} else if err != nil {
			return nil, err
		}
		if err != nil {
			err = doubtError{err}
		}
		if redact(s.Name, text) != text {
			return secret{value: given.value}, err // with the quotes that settle the meaning of a comma
		}
		value, invalid := control.ParseValue(s.Type, text)
		return setting(value.String()), cmp.Or(invalid, err)
	}
}

// redact returns a value as the cluster shows it.
func redact(name control.Name, text string) string {
	if name == control.NotifyWebhooks || name == control.NotifyWebhookTokens || name == control.NotifyBrokerPasswords {
		if shown := notify.Redact(text, name != control.NotifyWebhooks); strings.Contains(shown, "REDACTED") {
			return shown
		}
	}
	return text
}

// shownSuffix marks the entry that holds a value as the cluster shows it, such as a redacted secret. It is no field.
const shownSuffix = " as shown"

func readConfig(ctx context.Context, c *api.Client, _ func(string) bool) ([]*resource, error) {
	all, err := c.Config(ctx)
	r := &resource{values: map[string]any{}}
	for _, s := range all {
		switch {
		case !s.Set:
		case strings.HasPrefix(s.Name, "notify.") && strings.Contains(s.Value, "REDACTED"):
			r.values[s.Name], r.values[s.Name+shownSuffix] = secret{}, s.Value
		default:
			r.values[s.Name] = setting(s.Value)
		}
	}
	return []*resource{r}, err
}

func checkConfig(_ context.Context, p *planner, want, have *resource) bool {
	for _, name := range []control.Name{control.NotifyWebhooks, control.NotifyWebhookTokens, control.NotifyBrokerPasswords} {
		key := string(name)
		shown := have.text(key + shownSuffix)
		if s := want.secret(key); s.value != "" && shown != "" && redact(name, s.value) != shown {
			have.values[key] = secret{value: shown} // the visible part differs
		}
	}
	for _, f := range p.kind.fields {
		if given, ok := want.values[f.name].(setting); ok && given != have.values[f.name] {
			if text, err := control.NormalizeSetting(f.name, string(given)); err == nil { // the parser has recorded the error
				want.values[f.name] = setting(text)
			}
		}
		if why := want.secret(f.name).missing; why != "" && !have.has(f.name) {
			p.note("config: %s is not set: %s", f.name, why)
		}
	}
	return true
}

func writeConfig(ctx context.Context, c *api.Client, s *step) error {
	change := api.SettingsChange{}
	for name, value := range s.changed {
		switch v := value.(type) {
		case setting:
			change[name] = new(string(v))
		case secret:
			change[name] = &v.value
		default:
			change[name] = nil
		}
	}
	_, err := c.ChangeConfig(ctx, change)
	return err
}

// finalSetting returns the value that a configuration key will have after the plan.
func (p *planner) finalSetting(ctx context.Context, name string) string {
	for _, r := range slices.Concat(p.sections[sectionConfig], p.live(ctx, sectionConfig)) {
		if text, ok := r.values[name].(setting); ok {
			return string(text)
		} else if r.has(name) { // pruning resets it
			break
		}
	}
	return control.NewView().Config().Get(control.Name(name)).String()
}

// brokers returns those that the cluster will have.
func (p *planner) brokers(ctx context.Context) []notify.Broker {
	brokers, _ := notify.ParseBrokers(p.finalSetting(ctx, string(control.NotifyBrokers))) // the file's value has been checked
	return brokers
}

// webhooks returns those that the cluster will have.
func (p *planner) webhooks(ctx context.Context) []notify.Webhook {
	const key = string(control.NotifyWebhooks)
	text := ""
	for _, r := range slices.Concat(p.live(ctx, sectionConfig), p.sections[sectionConfig]) {
		switch v := r.values[key].(type) {
		case setting:
			text = string(v)
		case unset:
			text = ""
		case secret:
			if v.missing == "" {
				text = v.value + " " + r.text(key+shownSuffix)
			}
		}
	}
	var hooks []notify.Webhook
	for hook := range strings.FieldsSeq(text) {
		name, _, _ := strings.Cut(hook, "=")
		hooks = append(hooks, notify.Webhook{Name: name})
	}
	return hooks
}
