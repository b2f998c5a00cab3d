package apply

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/userinput"
)

// Options say how far a plan goes.
type Options struct {
	Prune         bool // remove what the sections of the file do not list
	ResendSecrets bool // count a secret that cannot be compared as changed
}

// planner compares a file with a cluster. It reads a section only if the file needs it.
type planner struct {
	*File
	Options
	client *api.Client
	kinds  []*kind
	plan   *Plan

	caller *caller

	cluster map[string][]*resource // by section
	stored  map[address]*resource  // the same, by name
	readErr error

	pruned  map[*resource]bool    // of the cluster
	skipped map[*resource]bool    // of the file
	holders map[fieldValue]string // see checkUnique
	roster  *roster               // see finalRoster

	successors map[string]*resource // see successorOf

	kind *kind // that is being planned, with its resource
	want *resource
}

// NewPlan checks a file against the cluster and returns what would change. The problems of the file are an *Error.
func NewPlan(ctx context.Context, c *api.Client, f *File, o Options) (*Plan, error) {
	c = api.Administering(c)
	who, err := identify(ctx, c)
	if err != nil {
		return nil, err
	}
	p := &planner{File: f, Options: o, client: c, caller: who, kinds: kinds(), plan: &Plan{client: c, file: f.Name},
		cluster: map[string][]*resource{}, stored: map[address]*resource{}, pruned: map[*resource]bool{}, skipped: map[*resource]bool{}}
	p.yieldRoleNames(ctx)
	for _, p.kind = range p.kinds {
		for _, p.want = range f.sections[p.kind.section] {
			p.planWrite(ctx)
		}
	}
	for _, p.kind = range slices.Backward(p.kinds) {
		if _, listed := f.sections[p.kind.section]; listed && o.Prune && p.kind.remove != nil {
			p.planRemovals(ctx)
		}
	}
	p.checkDescendants(ctx)
	p.protectCaller(ctx)
	return p.plan, cmp.Or(p.readErr, f.err())
}

// live returns the cluster's resources of a section. After an error it returns none, and the plan fails.
func (p *planner) live(ctx context.Context, section string) []*resource {
	all, ok := p.cluster[section]
	if ok || p.readErr != nil {
		return all
	}
	k := p.kinds[slices.IndexFunc(p.kinds, func(k *kind) bool { return k.section == section })]
	all, err := k.read(ctx, p.client, func(name string) bool { return p.listed(section, name) != nil })
	if err != nil {
		p.readErr = fmt.Errorf("read the %s: %w", section, err)
	}
	p.cluster[section] = all
	for _, r := range all {
		p.stored[address{section, r.name}] = r
	}
	return all
}

// held returns a resource of the cluster, or nil.
func (p *planner) held(ctx context.Context, section, name string) *resource {
	p.live(ctx, section)
	return p.stored[address{section, name}]
}

// refuse reports a problem with a field of the current resource.
func (p *planner) refuse(field, format string, args ...any) {
	p.fail(cmp.Or(p.want.lines[field], p.want.line), "%s: %s", title(p.kind, p.want.name), fmt.Sprintf(format, args...))
}

func (p *planner) note(format string, args ...any) {
	p.plan.Notes = append(p.plan.Notes, fmt.Sprintf(format, args...))
}

func (p *planner) planWrite(ctx context.Context) {
	k, want := p.kind, p.want
	have := p.held(ctx, k.section, want.name)
	if p.readErr != nil || k.check != nil && !k.check(ctx, p, want, have) {
		p.skipped[want] = true
		return
	}
	p.checkRolesKept(ctx, want, have)
	s := &step{kind: k, want: want, have: have, changed: map[string]any{}}
	for i := range k.fields {
		f := &k.fields[i]
		if !want.has(f.name) && p.Prune && f.prune && have != nil {
			want.values[f.name] = f.zero
		}
		if !want.has(f.name) {
			continue
		}
		p.checkReferences(ctx, f, want.values[f.name])
		if p.differs(f, want, have) {
			s.changed[f.name] = want.values[f.name]
			p.problems = append(p.problems, want.doubts[f.name]...)
		}
	}
	if have == nil || len(s.changed) > 0 {
		p.plan.steps = append(p.plan.steps, s)
	}
}

func (p *planner) differs(f *field, want, have *resource) bool {
	wanted, hidden := want.values[f.name].(secret)
	if !hidden {
		return have == nil || show(want.values[f.name]) != show(have.value(f))
	}
	if wanted.missing != "" {
		return false
	}
	held, unknown := have.value(f).(secret)
	switch {
	case !unknown:
		return true
	case held.value != "": // the kind's check has found it out
		return held.value != wanted.value
	case !p.ResendSecrets:
		p.note("%s: %s cannot be read back, so it is not compared; if it has changed, use --resend-secrets", title(p.kind, want.name), f.name)
	}
	return p.ResendSecrets
}

func (p *planner) checkReferences(ctx context.Context, f *field, value any) {
	for _, section := range f.names {
		p.checkExist(ctx, f.name, section, f.refersTo(section, value))
	}
}

// suggestionsMax is how many errors suggest a similar name, for which each searches a whole section.
const suggestionsMax = 20

// checkExist refuses a field that names something which neither the file nor the cluster has.
func (p *planner) checkExist(ctx context.Context, field, section string, names []string) {
	for _, name := range names {
		section := section
		if provider, _, external := strings.Cut(name, ":"); external && section == sectionUsers {
			section, name = sectionIdentity, provider
		}
		role := section == sectionPolicies && access.Role(name) != "" // it has two names, and only one is listed
		if role || p.listed(section, name) != nil || p.held(ctx, section, name) != nil {
			continue
		}
		var known []string
		if len(p.problems) < suggestionsMax {
			for _, r := range slices.Concat(p.sections[section], p.live(ctx, section)) {
				known = append(known, r.name)
			}
		}
		p.refuse(field, "%s: %q does not exist%s", field, name, userinput.Suggest(name, known, "add it under "+section))
	}
}
