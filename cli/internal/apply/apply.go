package apply

import (
	"context"
	"fmt"
	"maps"
	"strings"

	api "github.com/ais/ais/api/client"
)

// Plan is the steps that bring a cluster to a file.
type Plan struct {
	Notes []string // what is skipped or kept, and why

	client *api.Client
	file   string
	steps  []*step
}

// step creates (have is nil), changes or removes (want is nil) one resource.
type step struct {
	kind       *kind
	want, have *resource
	changed    map[string]any
}

func (s *step) changes(field string) bool {
	_, ok := s.changed[field]
	return ok
}

// ifUnchanged returns a client whose write is refused if the resource is no longer as the plan has read it.
func (s *step) ifUnchanged(c *api.Client) *api.Client {
	if s.have == nil {
		return api.IfMatch(c, api.ETagNone)
	}
	return api.IfMatch(c, s.have.etag)
}

// merged returns the values that the resource is to have, including those that the file leaves out.
func (s *step) merged() map[string]any {
	values := map[string]any{}
	if s.have != nil {
		maps.Copy(values, s.have.values)
	}
	maps.Copy(values, s.want.values)
	return values
}

// Change describes a step. It contains no secret.
type Change struct {
	Action string        `json:"action"` // "create", "change" or "remove"
	Kind   string        `json:"kind"`
	Name   string        `json:"name,omitempty"`
	Fields []FieldChange `json:"fields,omitempty"`
}

// FieldChange has the values as they are written in a file. From is empty for a new resource.
type FieldChange struct {
	Name string `json:"name"`
	From string `json:"from,omitempty"`
	To   string `json:"to"`
}

// Lines returns the change as lines of a diff.
func (c Change) Lines() []string {
	sign := map[string]string{"create": "+", "change": "~", "remove": "-"}[c.Action]
	lines := []string{strings.TrimSpace(sign + " " + c.Kind + " " + c.Name)}
	for _, f := range c.Fields {
		if f.From == "" {
			lines = append(lines, fmt.Sprintf("    %s: %s", f.Name, f.To))
		} else {
			lines = append(lines, fmt.Sprintf("    %s: %s -> %s", f.Name, f.From, f.To))
		}
	}
	return lines
}

func (s *step) describe() Change {
	if s.want == nil {
		return Change{Action: "remove", Kind: s.kind.noun, Name: s.have.name}
	}
	c := Change{Action: "create", Kind: s.kind.noun, Name: s.want.name}
	for _, f := range s.kind.fields {
		if !s.changes(f.name) {
			continue
		}
		one := FieldChange{Name: f.name, To: show(s.changed[f.name])}
		if s.have != nil {
			c.Action, one.From = "change", show(s.have.value(&f))
		}
		c.Fields = append(c.Fields, one)
	}
	return c
}

// Changes returns the steps in their order.
func (p *Plan) Changes() (all []Change) {
	for _, s := range p.steps {
		all = append(all, s.describe())
	}
	return all
}

// Apply carries out the steps, and calls done after each. It stops at the first that fails. If api.IsConflict holds
// for the error, something has changed since the plan was made, and a new plan can do the rest.
func (p *Plan) Apply(ctx context.Context, done func(Change)) error {
	for _, s := range p.steps {
		if s.want == nil {
			if err := s.kind.remove(ctx, s.ifUnchanged(p.client), s.have.name); err != nil {
				return fmt.Errorf("remove %s: %w", title(s.kind, s.have.name), err)
			}
		} else if err := s.kind.write(ctx, p.client, s); err != nil {
			return fmt.Errorf("%s:%d: %s: %w", p.file, s.want.line, title(s.kind, s.want.name), err)
		}
		done(s.describe())
	}
	return nil
}
