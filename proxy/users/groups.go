package users

import (
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
)

// attach returns a user with its policies, each once, and named after where it is attached. parse returns nil for a
// document that it cannot read.
func attach(v *control.View, record *control.User, parse func(document string) *policy.Policy) *access.User {
	u := &access.User{ID: record.ID, Name: record.Name, DisplayName: record.DisplayName, Email: record.Email,
		Root: record.Name == access.RootName, Disabled: record.Disabled, Groups: record.Groups,
		KeepsBuckets: v.Level() < feature.LapsingOwnership}
	if record.Email != "" {
		u.Aliases = []string{record.Email}
	}
	if record.Labels != nil {
		u.Labels = access.NewLabels(record.Name, record.Labels.Path, record.Labels.Tags)
	}
	seen := map[string]bool{}
	for _, attached := range control.PoliciesOf(v, record) {
		if p := parse(attached.Document); p != nil && !seen[attached.Document] {
			u.Policies = append(u.Policies, p.Named(attached.String()))
			seen[attached.Document] = true
		}
	}
	return u
}

// Member returns an imaginary user who has only the rights of a group.
func Member(v *control.View, group string) *access.User {
	name := access.GroupPrefix + group
	return attach(v, &control.User{ID: name, Name: name, Groups: []string{group}}, parsePolicy)
}

// parsePolicy returns nil for a document that cannot be read, which then says nothing.
func parsePolicy(document string) *policy.Policy {
	p, _ := policy.Parse([]byte(document))
	return p
}

// HasGroup implements access.Groups.
func (d *Directory) HasGroup(name string) bool {
	_, ok := d.state.View().Group(name)
	return ok
}
