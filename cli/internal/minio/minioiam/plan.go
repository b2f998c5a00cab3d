package minioiam

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais/internal/policy"
	"github.com/ais/ais/internal/policy/miniopolicy"
)

// Plan is what to create in ais.
type Plan struct {
	Policies []Policy
	Groups   []Group
	Users    []User
	Notes    []Note
}

// Policy is a translated policy. Without a Document it has no effect, unless it is Broken.
type Policy struct {
	Name     string
	Document json.RawMessage
	// Broken says that the policy could not be translated. It may deny something, so whoever has it must get no access at all.
	Broken bool
}

// Group is a group with the names of its policies, all of which are in the plan.
type Group struct {
	Name     string
	Policies []string
	Disabled bool
}

// User is a user with the names of its policies and groups, all of which are in the plan.
type User struct {
	Name             string
	Policies, Groups []string
	Keys             []Key // its own, whose access key is its name, and then those of its service accounts
}

// Key is an access key.
type Key struct {
	Access, Secret string
	Disabled       bool
	Expires        *time.Time       // nil: never
	Policy         *json.RawMessage // translated; nil: the key has all permissions of its user
}

// Note names something that is not carried over, or only in part.
type Note struct {
	Kind   string `json:"kind"` // policy, group, user or key
	Name   string `json:"name"`
	Reason string `json:"reason"`
}

// Note adds a note.
func (p *Plan) Note(kind, name, format string, args ...any) {
	p.Notes = append(p.Notes, Note{kind, name, fmt.Sprintf(format, args...)})
}

// builtIn are the policies that every MinIO has. They are carried over only if they are attached.
var builtIn = [...]string{"consoleAdmin", "diagnostics", "readonly", "readwrite", "writeonly", "tablesAdmin"}

func names[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

func sorted(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }

// PlanWithRoot is Plan for an export whose Root may be known. Root's service accounts become the keys of an ordinary user
// of the given name, who may do everything with buckets and objects and administers nothing.
func (e *Export) PlanWithRoot(standIn string, o miniopolicy.Options) *Plan {
	p, accountsOf := e.plan(o)
	keys := accountsOf[e.Root]
	if _, isUser := e.users[e.Root]; isUser || len(keys) == 0 {
		return p
	}
	for e.policies[standIn] != nil || e.users[standIn].Status != "" || e.accounts[standIn].Parent != "" {
		standIn += "-keys"
	}
	document, _, _ := miniopolicy.Translate([]byte(miniopolicy.BuiltIn["readwrite"]), o) // it loses nothing
	p.Policies = append(p.Policies, Policy{Name: standIn, Document: document})
	p.Users = append(p.Users, User{Name: standIn, Policies: []string{standIn}, Keys: keys})
	for _, key := range keys {
		p.Note("key", key.Access, "it was a service account of root, and now belongs to %s, who administers nothing", standIn)
	}
	return p
}

// Plan translates the export.
func (e *Export) Plan(o miniopolicy.Options) *Plan {
	p, _ := e.plan(o)
	return p
}

// plan also returns the keys of the service accounts, by parent.
func (e *Export) plan(o miniopolicy.Options) (*Plan, map[string][]Key) {
	p, attached := &Plan{}, map[string]bool{}
	policiesOf := func(kind, name, list string) (found []string) {
		for _, policy := range sorted(strings.Split(list, ",")) {
			if policy = strings.TrimSpace(policy); e.policies[policy] != nil {
				found, attached[policy] = append(found, policy), true
			} else if policy != "" {
				p.Note(kind, name, "its policy %s is not in the export", policy)
			}
		}
		return found
	}
	groupsOf := map[string][]string{}
	for _, name := range names(e.groups) {
		g := Group{Name: name, Policies: policiesOf("group", name, e.ofGroup[name].Policy), Disabled: e.groups[name].Status != "enabled"}
		members := e.members(name)
		if g.Disabled && len(members) > 0 {
			p.Note("group", name, "it is disabled, so its members are denied everything, as in MinIO since March 2024: %s", strings.Join(members, ", "))
		}
		for _, member := range members {
			groupsOf[member] = append(groupsOf[member], name)
		}
		p.Groups = append(p.Groups, g)
	}
	accountsOf := e.serviceKeys(p, o)
	ldap := e.usesLDAP()
	for _, name := range names(e.users) {
		u := User{Name: name, Policies: policiesOf("user", name, e.ofUser[name].Policy), Groups: groupsOf[name]}
		u.Keys = append([]Key{{Access: name, Secret: e.users[name].SecretKey}}, accountsOf[name]...)
		for i := range u.Keys {
			u.Keys[i].Disabled = u.Keys[i].Disabled || e.users[name].Status != "enabled" || ldap
		}
		if ldap {
			p.Note("user", name, "its keys are disabled, because MinIO shuts out its own users while it uses LDAP; 'ais key enable' lets one in")
		}
		if u.Keys[0].Secret == "" {
			p.Note("user", name, "not imported: the export has no secret key for it")
			for _, key := range accountsOf[name] {
				p.Note("key", key.Access, "not imported: its user %s is not", name)
			}
			continue
		}
		p.Users = append(p.Users, u)
	}
	e.noteExternal(p)
	for _, name := range names(e.policies) {
		if !attached[name] && slices.Contains(builtIn[:], name) {
			continue
		}
		document, losses, err := miniopolicy.Translate(e.policies[name], o)
		for _, loss := range losses {
			p.Note("policy", name, "%s", loss)
		}
		if err != nil {
			document = nil
			p.Note("policy", name, "not imported: %v", err)
		}
		if parsed, err := policy.Parse(document); err == nil && policy.Unrestricted(parsed) && attached[name] {
			p.Note("policy", name, "its users administer the whole cluster, unless they also have a Deny")
		}
		p.Policies = append(p.Policies, Policy{name, document, err != nil})
	}
	return p, accountsOf
}

// members leaves out the memberships of an earlier user of the same name, which Silo keeps in the list.
func (e *Export) members(group string) []string {
	g := e.groups[group]
	return slices.DeleteFunc(sorted(g.Members), func(name string) bool {
		removed := e.users[name].RevokedBefore
		return !removed.IsZero() && !g.MemberGrants[name].After(removed)
	})
}

// distinguishedName matches the name of an LDAP entry. MinIO's own users and groups have no '=' or ','.
var distinguishedName = regexp.MustCompile(`^[A-Za-z]+=.+,.+=`)

// usesLDAP also looks for policies of LDAP entries, because an export has no configuration, and a drive no variables.
func (e *Export) usesLDAP() bool {
	return e.LDAP || slices.ContainsFunc(slices.Concat(names(e.ofUser), names(e.ofGroup), names(e.ofExternal)), distinguishedName.MatchString)
}

func (e *Export) noteExternal(p *Plan) {
	const reason = "not imported: ais has no LDAP or OpenID identities"
	for _, name := range sorted(append(names(e.ofUser), names(e.ofExternal)...)) {
		if _, local := e.users[name]; !local {
			p.Note("user", name, reason)
		}
	}
	for _, name := range names(e.ofGroup) {
		if _, local := e.groups[name]; !local {
			p.Note("group", name, reason)
		}
	}
}
