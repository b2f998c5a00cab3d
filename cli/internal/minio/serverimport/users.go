package serverimport

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cli/internal/minio/minioiam"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/policy/miniopolicy"
)

// UserReport says what became of an IAM export.
type UserReport struct {
	Users    []string          `json:"users"`
	Groups   map[string]string `json:"groups"`   // the name in ais, by the name in MinIO
	Policies map[string]string `json:"policies"` // likewise
	Notes    []Note            `json:"notes"`
}

func newUserReport() UserReport {
	return UserReport{Users: []string{}, Groups: map[string]string{}, Policies: map[string]string{}}
}

// ImportUsers imports an export by itself. Unlike Run it removes nothing, and changes no group or policy.
func ImportUsers(ctx context.Context, c *api.Client, export *minioiam.Export, dry bool) (*UserReport, error) {
	config, err := readConfig(ctx, c)
	if err != nil {
		return nil, err
	}
	m := newUserImport(c, export.Plan(policyOptions(config)), dry)
	return &m.UserReport, m.apply(ctx)
}

// userImport carries out the plan for an IAM export.
type userImport struct {
	UserReport
	client  *api.Client
	plan    *minioiam.Plan
	dry     bool
	remote  string // of the import of a whole server, or ""
	cutOver bool   // some bucket of the source is writable here
	// finished says that all buckets of the source are writable here, or cannot be imported.
	finished bool
	ledger   *ledger
	// sourceDigests has "policy NAME" and "group NAME", by the names in MinIO.
	sourceDigests map[string]string
	// failed holds "policy NAME" and "group NAME" for those that are not as in MinIO. They may deny something, so their
	// users get no access.
	failed map[string]bool
	own    map[string]bool // likewise, what earlier imports from the remote have created
}

func newUserImport(c *api.Client, plan *minioiam.Plan, dry bool) *userImport {
	return &userImport{UserReport: newUserReport(), client: c, plan: plan, dry: dry, failed: map[string]bool{}, own: map[string]bool{},
		ledger: newLedger(api.RemoteServer{}), sourceDigests: sourceDigests(plan)}
}

func (m *userImport) apply(ctx context.Context) error {
	if m.remote != "" {
		if proceed, err := m.catchUp(ctx); err != nil || !proceed {
			return err
		}
	}
	for _, step := range []func(context.Context) error{m.importPolicies, m.importGroups, m.importUsers, m.prune, m.ledger.close} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	m.Notes = append([]Note{}, m.plan.Notes...)
	sortNotes(m.Notes)
	return nil
}

// write makes a change. A dry run only checks the command that would make it.
func (m *userImport) write(command control.Command, change func() error) error {
	if m.dry {
		return control.Check(command)
	}
	return change()
}

// refused notes that the cluster does not accept one item. It returns any other error.
func (m *userImport) refused(kind, name string, err error) error {
	if !ais.IsKind(err, ais.Invalid) && !ais.IsKind(err, ais.Exists) {
		return err
	}
	m.failed[kind+" "+name] = true
	m.plan.Note(kind, name, "not imported: %v", err)
	return nil
}

// candidates returns the names that a policy or group may get in ais, the best first.
func candidates(name, content string) []string {
	sum := sha256.Sum256([]byte(content))
	escaped := miniopolicy.EscapeName(name)
	return []string{escaped, "minio-" + escaped, fmt.Sprintf("minio-%s-%x", escaped, sum[:4])}
}

// place stores content under the first name that is free, already has it or is the import's own, so that nothing else changes its meaning.
func (m *userImport) place(ctx context.Context, kind, name, content string, existing, placed map[string]string, put func(name string) error) error {
	for i, candidate := range candidates(name, content) {
		item := kind + " " + candidate
		old, taken := existing[candidate]
		if m.ledger.changedHere(item) && !taken {
			return m.refused(kind, name, ais.Errorf(ais.Exists, "it was removed in ais"))
		}
		if m.ledger.changedHere(item) {
			placed[name] = candidate
			return nil
		}
		own := m.own[item]
		if taken && old != content && !own {
			continue
		}
		delete(m.own, item)
		differs := !taken || old != content
		if !m.dry && (differs || own && !m.ledger.current(item, "")) {
			if err := m.ledger.open(ctx, item, ""); err != nil {
				return err
			}
		}
		if differs {
			if err := put(candidate); err != nil {
				return m.refused(kind, name, err)
			}
		}
		existing[candidate] = content
		placed[name] = candidate
		if i > 0 {
			m.plan.Note(kind, name, "imported as %s, because ais has a different %s of this name", candidate, kind)
		}
		return nil
	}
	return m.refused(kind, name, ais.Errorf(ais.Exists, "its name is taken"))
}

func (m *userImport) importPolicies(ctx context.Context) error {
	all, err := m.client.Policies(ctx)
	if err != nil {
		return err
	}
	existing := map[string]string{}
	for _, p := range all {
		compact, err := json.Marshal(p.Document)
		if err != nil {
			return err
		}
		existing[p.Name] = string(compact)
		if m.remote != "" && strings.HasPrefix(string(compact), policyStart(m.remote)) {
			m.own["policy "+p.Name] = true
		}
	}
	origins, err := m.origins(ctx)
	if err != nil {
		return err
	}
	for _, p := range m.plan.Policies {
		if m.failed["policy "+p.Name] = p.Broken; p.Document == nil {
			continue
		}
		if name := importedAs(p, origins, existing); name != "" {
			m.Policies[p.Name] = name
			continue
		}
		document := marked(m.remote, p.Document)
		put := func(name string) error {
			command := control.PolicyPut{Policy: control.PolicyDocument{Name: name, Document: string(document)}}
			return m.write(command, func() error { _, err := m.client.PutPolicy(ctx, name, document); return err })
		}
		if err := m.place(ctx, "policy", p.Name, string(document), existing, m.Policies, put); err != nil {
			return err
		}
	}
	return nil
}

// renamed returns the names in ais of policies or groups, and the first that has failed.
func (m *userImport) renamed(kind string, names []string, placed map[string]string) (found []string, failed string) {
	found = []string{}
	for _, name := range names {
		if m.failed[kind+" "+name] {
			return []string{}, kind + " " + name
		}
		if placed[name] != "" {
			found = append(found, placed[name])
		}
	}
	slices.Sort(found)
	return slices.Compact(found), ""
}

func groupContent(policies []string, disabled bool) string {
	if disabled {
		return fmt.Sprint("disabled ", policies)
	}
	return fmt.Sprint(policies)
}

func (m *userImport) importGroups(ctx context.Context) error {
	all, err := m.client.Groups(ctx)
	if err != nil {
		return err
	}
	existing := map[string]string{}
	wasDisabled := map[string]bool{}
	for _, g := range all {
		existing[g.Name] = groupContent(slices.Sorted(slices.Values(g.Policies)), g.Disabled)
		wasDisabled[g.Name] = g.Disabled
	}
	for _, g := range m.plan.Groups {
		policies, failed := m.renamed("policy", g.Policies, m.Policies)
		if failed != "" {
			err = m.refused("group", g.Name, ais.Errorf(ais.Invalid, "it depends on %s", failed))
		} else {
			put := func(name string) error {
				command := control.GroupPut{Group: control.Group{Name: name, Policies: policies}}
				change := api.GroupChange{Policies: policies}
				if g.Disabled != wasDisabled[name] {
					change.Disabled = &g.Disabled
				}
				return m.write(command, func() error { _, err := m.client.ChangeGroup(ctx, name, change); return err })
			}
			err = m.place(ctx, "group", g.Name, groupContent(policies, g.Disabled), existing, m.Groups, put)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// importedID is the canonical id of an imported user. It tells a later import which users are its own.
func importedID(name string) string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte("minio user "+name)))
}

func (m *userImport) importUsers(ctx context.Context) error {
	all, err := m.client.Users(ctx)
	if err != nil {
		return err
	}
	existing, owners := map[string]*api.User{}, map[string]string{}
	for i, u := range all {
		existing[u.Name] = &all[i]
		for _, key := range u.Keys {
			owners[key] = u.Name
		}
	}
	for _, u := range m.plan.Users {
		old := existing[u.Name]
		delete(existing, u.Name)
		switch {
		case old == nil && m.ledger.changedHere("user "+u.Name):
			continue
		case old != nil && (old.ID != importedID(u.Name) || m.ofAnotherRemote(old)):
			err = ais.Errorf(ais.Exists, "ais has another user of this name")
		case cmp.Or(owners[u.Name], u.Name) != u.Name:
			err = ais.Errorf(ais.Exists, "its access key belongs to %s in ais", owners[u.Name])
		default:
			err = m.importUser(ctx, u, old, owners)
		}
		if err == nil {
			m.Users = append(m.Users, u.Name)
		} else if err := m.refused("user", u.Name, err); err != nil {
			return err
		}
	}
	for name, u := range existing {
		if u.ID == importedID(name) && !m.ownsUser(u) && !strings.HasPrefix(u.DisplayName, name+importedFrom) {
			m.plan.Note("user", name, "it is from an earlier import and not in this export; remove it with 'ais user rm' if it is obsolete")
		}
	}
	return nil
}

// importUser gives a user its permissions last, so that a key which is to be disabled never has any.
func (m *userImport) importUser(ctx context.Context, u minioiam.User, old *api.User, owners map[string]string) (err error) {
	policies, failedPolicy := m.renamed("policy", u.Policies, m.Policies)
	groups, failedGroup := m.renamed("group", u.Groups, m.Groups)
	failed := cmp.Or(failedPolicy, failedGroup)
	if failed != "" {
		policies, groups = []string{}, []string{}
		m.plan.Note("user", u.Name, "its keys are disabled and it has no policies, because it depends on %s", failed)
	}
	if old != nil && !m.ownsUser(old) {
		for _, key := range old.Keys {
			if !slices.ContainsFunc(u.Keys, func(k minioiam.Key) bool { return k.Access == key }) {
				m.plan.Note("key", key, "%s has it in ais but not from this export; remove it with 'ais key rm' if it is obsolete", u.Name)
			}
		}
	}
	if m.dry {
		return m.checkUser(u, control.User{Name: u.Name, ID: importedID(u.Name), Policies: policies, Groups: groups}, owners)
	}
	if own := u.Keys[0]; own.Access == u.Name && old == nil {
		if err := control.CheckNewKey(own.Access, own.Secret); err != nil {
			return err
		}
	}
	keys := slices.DeleteFunc(slices.Clone(u.Keys), func(key minioiam.Key) bool {
		item := "key " + key.Access
		return m.ledger.changedHere(item) || m.ledger.current(item, keyDigest(u.Name, key)) && failed == ""
	})
	item, source := "user "+u.Name, m.userDigest(u)
	if m.ledger.changedHere(item) || m.ledger.current(item, source) && slices.Equal(old.Policies, policies) && slices.Equal(old.Groups, groups) {
		// The user keeps its permissions, so a disabled key would work between its creation and the next request.
		keys = slices.DeleteFunc(keys, func(key minioiam.Key) bool { return key.Disabled || failed != "" })
		return m.putKeys(ctx, u.Name, keys, owners, false)
	}
	if err := m.ledger.open(ctx, item, source); err != nil {
		return err
	}
	if err := m.resetUser(ctx, u, old); err != nil {
		return err
	}
	if err := m.putKeys(ctx, u.Name, keys, owners, failed != ""); err != nil {
		return err
	}
	_, err = m.client.ChangeUser(ctx, u.Name, api.UserChange{Policies: &policies, Groups: &groups})
	return err
}

// checkUser finds what the cluster would refuse of a user and its keys.
func (m *userImport) checkUser(u minioiam.User, stored control.User, owners map[string]string) error {
	if err := control.Check(control.UserPut{User: stored}); err != nil {
		return err
	}
	for _, key := range u.Keys {
		err := control.CheckNewKey(key.Access, key.Secret)
		if owner := cmp.Or(owners[key.Access], u.Name); owner != u.Name && !m.own["user "+owner] {
			err = ais.Errorf(ais.Exists, "it belongs to %s in ais", owner)
		}
		if err != nil && key.Access == u.Name {
			return err
		}
		if err == nil {
			continue
		}
		if err := m.refused("key", key.Access, err); err != nil {
			return err
		}
	}
	return nil
}

// resetUser leaves a user without permissions. A new one has no keys either.
func (m *userImport) resetUser(ctx context.Context, u minioiam.User, old *api.User) error {
	none := []string{}
	if old != nil {
		change := api.UserChange{Policies: &none, Groups: &none}
		if m.remote != "" {
			change.DisplayName = new(m.displayName(u.Name))
		}
		_, err := m.client.ChangeUser(ctx, u.Name, change)
		return err
	}
	create := api.UserCreate{Name: u.Name, ID: importedID(u.Name), DisplayName: m.displayName(u.Name), Policies: &none}
	created, err := m.client.CreateUser(ctx, create)
	if err != nil {
		return err
	}
	return m.client.DeleteAccessKey(ctx, created.AccessKey)
}

// putKeys creates keys of a user, and disables those that the source has disabled, or all.
func (m *userImport) putKeys(ctx context.Context, user string, keys []minioiam.Key, owners map[string]string, disableAll bool) error {
	for _, key := range keys {
		err := m.putKey(ctx, user, key, owners)
		if err == nil && (key.Disabled || disableAll) {
			_, err = m.client.SwitchAccessKey(ctx, key.Access, true)
		}
		if err == nil {
			continue
		}
		if err := m.refused("key", key.Access, err); err != nil {
			return err
		}
	}
	return nil
}

// putKey creates a key. One that the user has already is replaced, because its secret cannot be compared.
func (m *userImport) putKey(ctx context.Context, user string, key minioiam.Key, owners map[string]string) error {
	if owner := cmp.Or(owners[key.Access], user); owner != user {
		return ais.Errorf(ais.Exists, "it belongs to %s in ais", owner)
	}
	if err := m.ledger.open(ctx, "key "+key.Access, keyDigest(user, key)); err != nil {
		return err
	}
	if owners[key.Access] == user {
		if err := m.client.DeleteAccessKey(ctx, key.Access); err != nil {
			return err
		}
	}
	_, err := m.client.CreateAccessKey(ctx, api.AccessKeyCreate{User: user, AccessKey: key.Access, SecretKey: key.Secret, Expires: key.Expires, Policy: key.Policy})
	return err
}
