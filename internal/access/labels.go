package access

import (
	"strings"

	"github.com/ais/ais/internal/policy"
)

// Labels are the path and the tags of a stored user, as policies see them. A Deny treats them as AWS does. They never make
// an Allow grant more, because policies and tags were stored when they had no bearing on access.
type Labels struct {
	ARN  string              // with the path; "" if the user has none
	Tags map[string][]string // by lower-case name
}

// NewLabels returns the labels of a user, or nil if it has none.
func NewLabels(user, path string, tags map[string]string) *Labels {
	l := Labels{ARN: PathARN("user", path, user)}
	if l.ARN == "" && len(tags) == 0 {
		return nil
	}
	l.Tags = map[string][]string{}
	for name, value := range tags {
		name = strings.ToLower(name)
		l.Tags[name] = append(l.Tags[name], value)
	}
	return &l
}

// PathARN returns the ARN that AWS would give to a user, group or policy below a path, or "" if there is no path.
func PathARN(kind, path, name string) string {
	if path == "" || path == "/" {
		return ""
	}
	return policy.IAMResourcePrefix + kind + path + name
}

func (u *User) tag(name string) []string {
	if u.Labels != nil {
		return u.Labels.Tags[name]
	}
	return u.Tags[name]
}

// describe makes the user the caller of a question to policies.
func (u *User) describe(q *policy.Request) {
	q.Is = u.Is
	q.Aliases = u.Aliases
	if u.Labels != nil {
		q.Unlabelled = u.unlabelled
	}
}

func (u *User) unlabelled(key string) (values []string, differs bool) {
	if key == "aws:principalarn" {
		return []string{u.ARN()}, true
	}
	return nil, strings.HasPrefix(key, "aws:principaltag/")
}
