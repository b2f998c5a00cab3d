package control

import (
	"cmp"
	"slices"
	"unicode/utf8"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
)

// User is who access keys belong to. Nothing here says what a policy that is attached is: it is looked up by name, among those
// of the state and those that every cluster has.
type User struct {
	Name        string            `json:"name"`
	ID          string            `json:"id"` // canonical: what owners of buckets and objects are named by
	DisplayName string            `json:"display_name,omitempty"`
	Email       string            `json:"email,omitempty"`
	Groups      []string          `json:"groups,omitempty"`
	Policies    []string          `json:"policies,omitempty"`
	Inline      map[string]string `json:"inline,omitempty"` // policies of its own: documents by name
	Labels      *Labels           `json:"labels,omitempty"`
	CreatedUnix int64             `json:"created"`            // milliseconds
	Revision    ais.ControlIndex  `json:"revision,omitempty"` // index of the last command that changed it
	// A quota limits the sum of the buckets that the user owns; 0 is no limit.
	QuotaBytes   int64 `json:"quota_bytes,omitempty"`
	QuotaObjects int64 `json:"quota_objects,omitempty"`
	// Disabled stops all credentials of the user.
	Disabled bool `json:"disabled,omitempty"`
}

// Group gives its policies to its members.
type Group struct {
	Name     string            `json:"name"`
	Policies []string          `json:"policies,omitempty"`
	Inline   map[string]string `json:"inline,omitempty"`
	Labels   *Labels           `json:"labels,omitempty"`
	Revision ais.ControlIndex  `json:"revision,omitempty"`
	// Disabled denies the members everything, as in MinIO.
	Disabled bool `json:"disabled,omitempty"`
}

// PolicyDocument is a policy that users and groups may have.
type PolicyDocument struct {
	Name     string           `json:"name"`
	Document string           `json:"document"`
	Labels   *Labels          `json:"labels,omitempty"`
	Revision ais.ControlIndex `json:"revision,omitempty"`
	// Source is the policy of MinIO from which Document was translated, or "". It has no effect on access.
	Source string `json:"source,omitempty"`
}

// Seal is the key that secrets in the state are sealed by, itself sealed by the secret that joins are proved by. The state and
// its copies alone open nothing.
type Seal struct {
	Wrapped  []byte           `json:"wrapped"`
	Revision ais.ControlIndex `json:"revision,omitempty"`
}

// The commands about users. Revision names the one that the caller saw; 0 makes a new one.
type (
	// UserPut makes a user, or replaces the one of that name.
	UserPut struct {
		User User `json:"user"`
	}

	// UserDelete removes a user with all its access keys.
	UserDelete struct {
		Name string `json:"name"`
		Removal
	}

	// GroupPut makes a group, or replaces the one of that name.
	GroupPut struct {
		Group Group `json:"group"`
	}

	// GroupDelete removes a group that has no members.
	GroupDelete struct {
		Name string `json:"name"`
		Removal
	}

	// PolicyPut makes a policy, or replaces the one of that name.
	PolicyPut struct {
		Policy PolicyDocument `json:"policy"`
	}

	// PolicyDelete removes a policy that nobody has.
	PolicyDelete struct {
		Name string `json:"name"`
		Removal
	}

	// ClusterSeal gives the cluster the key that secrets are sealed by, or seals the same key by another secret.
	ClusterSeal struct {
		Seal Seal `json:"seal"`
	}
)

func (UserPut) Kind() Kind      { return KindUserPut }
func (UserDelete) Kind() Kind   { return KindUserDelete }
func (GroupPut) Kind() Kind     { return KindGroupPut }
func (GroupDelete) Kind() Kind  { return KindGroupDelete }
func (PolicyPut) Kind() Kind    { return KindPolicyPut }
func (PolicyDelete) Kind() Kind { return KindPolicyDelete }
func (ClusterSeal) Kind() Kind  { return KindClusterSeal }

// Limits of users.
const (
	userNameMax  = 64
	longNameMax  = 128 // of a group or policy
	userTextMax  = 256 // of a display name and an email address
	attachedMax  = 64  // policies, groups of a user
	sealBytesMax = 1 << 10
)

// Users is all users, by name.
func (v *View) Users() []*User { return v.users }

// User finds a user by name.
func (v *View) User(name string) (*User, bool) { return find(v.users, name, userName) }

// Groups is all groups, by name.
func (v *View) Groups() []*Group { return v.groups }

// Group finds a group by name.
func (v *View) Group(name string) (*Group, bool) { return find(v.groups, name, groupName) }

// PolicyDocuments is all policies that users may have, by name.
func (v *View) PolicyDocuments() []*PolicyDocument { return v.policies }

// PolicyDocument finds one by name.
func (v *View) PolicyDocument(name string) (*PolicyDocument, bool) {
	return find(v.policies, name, policyName)
}

// Seal is the sealed key of the cluster; nil before there is one.
func (v *View) Seal() *Seal { return v.seal }

func userName(u *User) string             { return u.Name }
func groupName(g *Group) string           { return g.Name }
func policyName(p *PolicyDocument) string { return p.Name }

func find[T any](s []*T, name string, of func(*T) string) (*T, bool) {
	i, ok := slices.BinarySearchFunc(s, name, func(x *T, n string) int { return cmp.Compare(of(x), n) })
	if !ok {
		return nil, false
	}
	return s[i], true
}

// placed gives s with x in its place, s itself unchanged.
func placed[T any](s []*T, x *T, of func(*T) string) []*T {
	i, found := slices.BinarySearchFunc(s, of(x), func(y *T, n string) int { return cmp.Compare(of(y), n) })
	s = slices.Clone(s)
	if found {
		s[i] = x
		return s
	}
	return slices.Insert(s, i, x)
}

// without gives s without those that gone names, s itself unchanged.
func without[T any](s []*T, gone func(*T) bool) []*T { return slices.DeleteFunc(slices.Clone(s), gone) }

// checkRevision holds a change to what its caller saw.
func checkRevision(what, name string, found bool, old, seen ais.ControlIndex) error {
	switch {
	case found && seen == 0:
		return ais.NounErrorf(ais.Exists, ais.NounUser, "%s %q exists", what, name)
	case !found && seen != 0:
		return notThere(what, name)
	case old != seen:
		return ais.NounErrorf(ais.Precondition, ais.NounUser, "%s %q has changed: revision %d, not %d", what, name, old, seen)
	}
	return nil
}

func notThere(what, name string) error {
	return ais.NounErrorf(ais.NotFound, ais.NounUser, "%s %q does not exist", what, name)
}

// checkUserName checks the name of a user, group or policy: it is part of ARNs.
func checkUserName(what, name string) error {
	for _, r := range name {
		alnum := r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9'
		if !alnum && r != '-' && r != '_' && r != '.' && r != '@' && r != '+' && r != '=' && r != ',' {
			return ais.NounErrorf(ais.Invalid, ais.NounUser, "%s %q: may have only letters, digits and any of -_.@+=,", what, name)
		}
	}
	most := longNameMax
	if what == "user" {
		most = userNameMax
	}
	if name == "" || len(name) > most {
		return ais.NounErrorf(ais.Invalid, ais.NounUser, "%s %q: want 1 to %d characters", what, name, most)
	}
	return nil
}

func checkInline(documents map[string]string) error {
	for name, document := range documents {
		if err := checkUserName("policy", name); err != nil {
			return err
		}
		if _, err := policy.Parse([]byte(document)); err != nil {
			return ais.NounErrorf(ais.Invalid, ais.NounPolicy, "policy %q: %w", name, err)
		}
	}
	if len(documents) > attachedMax {
		return ais.NounErrorf(ais.Invalid, ais.NounUser, "%d policies: at most %d", len(documents), attachedMax)
	}
	return nil
}

func (c UserPut) check() error {
	u := &c.User
	if err := checkUserName("user", u.Name); err != nil {
		return err
	}
	for _, r := range u.ID {
		if r <= ' ' || r > '~' || r == '*' || r == '<' || r == '&' {
			return ais.NounErrorf(ais.Invalid, ais.NounUser, "user %q: canonical id %q: may have only printable ASCII characters other than space, '*', '<' and '&'", u.Name, u.ID)
		}
	}
	if len(u.ID) < 2 || len(u.ID) > userTextMax {
		return ais.NounErrorf(ais.Invalid, ais.NounUser, "user %q: canonical id of %d characters: want 2 to %d", u.Name, len(u.ID), userTextMax)
	}
	for _, s := range []string{u.DisplayName, u.Email} {
		if len(s) > userTextMax || !utf8.ValidString(s) {
			return ais.NounErrorf(ais.Invalid, ais.NounUser, "user %q: %.100q: want at most %d bytes of valid UTF-8", u.Name, s, userTextMax)
		}
	}
	if len(u.Groups) > attachedMax || len(u.Policies) > attachedMax {
		return ais.NounErrorf(ais.Invalid, ais.NounUser, "user %q: at most %d groups and policies", u.Name, attachedMax)
	}
	if u.Disabled && u.Name == access.RootName {
		return ais.NounErrorf(ais.Invalid, ais.NounUser, "root cannot be disabled")
	}
	if err := u.checkQuota(); err != nil {
		return err
	}
	return cmp.Or(checkInline(u.Inline), u.Labels.check())
}

func (c UserPut) apply(next *View, at ais.ControlIndex) (Result, error) {
	u := c.User
	old, found := next.User(u.Name)
	if !found {
		old = &User{}
	}
	if err := checkRevision("user", u.Name, found, old.Revision, u.Revision); err != nil {
		return Result{}, err
	}
	for _, other := range next.users {
		if other.Name != u.Name && (other.ID == u.ID || u.Email != "" && other.Email == u.Email) {
			return Result{}, ais.NounErrorf(ais.Exists, ais.NounUser, "user %q has this canonical id or email address", other.Name)
		}
	}
	u.Labels = cmp.Or(u.Labels, old.Labels)
	u.Revision = at
	setUsers(next, placed(next.users, &u, userName))
	return Result{}, nil
}

func (c UserDelete) check() error { return nil }

func (c UserDelete) apply(next *View, _ ais.ControlIndex) (Result, error) {
	old, ok := next.User(c.Name)
	if !ok {
		return Result{}, notThere("user", c.Name)
	}
	if err := c.checkSeen("user", c.Name, old.Revision); err != nil {
		return Result{}, err
	}
	setUsers(next, without(next.users, func(u *User) bool { return u.Name == c.Name }))
	next.keys = without(next.keys, func(k *Key) bool { return k.User == c.Name && !k.Root })
	return Result{}, nil
}

func (c GroupPut) check() error {
	if err := checkUserName("group", c.Group.Name); err != nil {
		return err
	}
	if len(c.Group.Policies) > attachedMax {
		return ais.NounErrorf(ais.Invalid, ais.NounUser, "group %q: at most %d policies", c.Group.Name, attachedMax)
	}
	return cmp.Or(checkInline(c.Group.Inline), c.Group.Labels.check())
}

func (c GroupPut) apply(next *View, at ais.ControlIndex) (Result, error) {
	g := c.Group
	old, found := next.Group(g.Name)
	if !found {
		old = &Group{}
	}
	if err := checkRevision("group", g.Name, found, old.Revision, g.Revision); err != nil {
		return Result{}, err
	}
	g.Labels = cmp.Or(g.Labels, old.Labels)
	g.Revision = at
	next.groups = placed(next.groups, &g, groupName)
	return Result{}, nil
}

func (c GroupDelete) check() error { return nil }

func (c GroupDelete) apply(next *View, _ ais.ControlIndex) (Result, error) {
	old, ok := next.Group(c.Name)
	if !ok {
		return Result{}, notThere("group", c.Name)
	}
	if err := c.checkSeen("group", c.Name, old.Revision); err != nil {
		return Result{}, err
	}
	for _, u := range next.users {
		if slices.Contains(u.Groups, c.Name) {
			return Result{}, ais.NounErrorf(ais.Precondition, ais.NounUser, "group %q: user %q is in it", c.Name, u.Name)
		}
	}
	if err := checkUnmapped(next, "group", c.Name, func(r ProviderRule) []string { return r.Groups }); err != nil {
		return Result{}, err
	}
	next.groups = without(next.groups, func(g *Group) bool { return g.Name == c.Name })
	return Result{}, nil
}

func (c PolicyPut) check() error {
	if err := checkUserName("policy", c.Policy.Name); err != nil {
		return err
	}
	_, err := policy.Parse([]byte(c.Policy.Document))
	return cmp.Or(err, c.Policy.Labels.check(), checkSource(c.Policy.Source))
}

func (c PolicyPut) apply(next *View, at ais.ControlIndex) (Result, error) {
	p := c.Policy
	old, found := next.PolicyDocument(p.Name)
	if !found {
		old = &PolicyDocument{}
	}
	if err := checkRevision("policy", p.Name, found, old.Revision, p.Revision); err != nil {
		return Result{}, err
	}
	p.Labels = cmp.Or(p.Labels, old.Labels)
	p.Revision = at
	next.policies = placed(next.policies, &p, policyName)
	return Result{}, nil
}

func (c PolicyDelete) check() error { return nil }

func (c PolicyDelete) apply(next *View, _ ais.ControlIndex) (Result, error) {
	old, ok := next.PolicyDocument(c.Name)
	if !ok {
		return Result{}, notThere("policy", c.Name)
	}
	if err := c.checkSeen("policy", c.Name, old.Revision); err != nil {
		return Result{}, err
	}
	for _, u := range next.users {
		if slices.Contains(u.Policies, c.Name) {
			return Result{}, ais.NounErrorf(ais.Precondition, ais.NounUser, "policy %q: user %q has it", c.Name, u.Name)
		}
	}
	for _, g := range next.groups {
		if slices.Contains(g.Policies, c.Name) {
			return Result{}, ais.NounErrorf(ais.Precondition, ais.NounUser, "policy %q: group %q has it", c.Name, g.Name)
		}
	}
	if err := checkUnmapped(next, "policy", c.Name, func(r ProviderRule) []string { return r.Policies }); err != nil {
		return Result{}, err
	}
	next.policies = without(next.policies, func(p *PolicyDocument) bool { return p.Name == c.Name })
	return Result{}, nil
}

func (c ClusterSeal) check() error {
	if len(c.Seal.Wrapped) == 0 || len(c.Seal.Wrapped) > sealBytesMax {
		return ais.Errorf(ais.Invalid, "encrypted key of %d bytes: want 1 to %d", len(c.Seal.Wrapped), sealBytesMax)
	}
	return nil
}

func (c ClusterSeal) apply(next *View, at ais.ControlIndex) (Result, error) {
	seal := c.Seal
	old := next.seal
	if old == nil {
		old = &Seal{}
	}
	switch {
	case next.seal != nil && seal.Revision == 0:
		return Result{}, ais.Errorf(ais.Exists, "the cluster already has a sealing key")
	case old.Revision != seal.Revision:
		return Result{}, ais.Errorf(ais.Precondition, "the sealing key has been rewrapped: revision %d, not %d", old.Revision, seal.Revision)
	}
	seal.Revision = at
	next.seal = &seal
	return Result{}, nil
}

// people fills the view with the users of a snapshot.
func (s *snapshot) people(v *View) error {
	v.users, v.groups, v.policies, v.seal = s.Users, s.Groups, s.Policies, s.Seal
	if !ordered(v.users, userName) || !ordered(v.groups, groupName) || !ordered(v.policies, policyName) {
		return s.corrupt("holds an invalid, duplicate or out-of-order user, group or policy")
	}
	setUsers(v, s.Users)
	return nil
}

// ordered reports whether s has each name once, in order.
func ordered[T any](s []*T, of func(*T) string) bool {
	for i, x := range s {
		if x == nil || i > 0 && of(s[i-1]) >= of(x) {
			return false
		}
	}
	return true
}
