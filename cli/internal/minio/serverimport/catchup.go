package serverimport

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cli/internal/minio/minioiam"
)

// The import of a whole server may change and remove what it has created, and nothing else. It knows a user by the end of
// its display name, a policy by its Id, and a group by the ledger or by having only such users.

const importedFrom = " from remote "

func (m *userImport) displayName(user string) string {
	if m.remote == "" {
		return ""
	}
	return user + importedFrom + m.remote
}

func (m *userImport) ownsUser(u *api.User) bool {
	marked := u.DisplayName == m.displayName(u.Name) || m.ledger.has("user "+u.Name)
	return m.remote != "" && u.ID == importedID(u.Name) && marked
}

// ofAnotherRemote reports whether the import of another server has created a user.
func (m *userImport) ofAnotherRemote(u *api.User) bool {
	return m.remote != "" && strings.HasPrefix(u.DisplayName, u.Name+importedFrom) && !m.ownsUser(u)
}

func policyStart(remote string) string { return `{"Id":"imported` + importedFrom + remote + `",` }

// marked returns a translated policy as the import from a remote stores it. That of a file, for "", adds no mark.
func marked(remote string, document json.RawMessage) json.RawMessage {
	if remote == "" {
		return document
	}
	return append([]byte(policyStart(remote)), document[1:]...)
}

// origins returns the remotes from which users of a file were imported before. The file is of the same server, so it shares
// their policies. It shares none of another server, whose next run could widen them.
func (m *userImport) origins(ctx context.Context) (map[string]bool, error) {
	remotes := map[string]bool{}
	if m.remote != "" {
		return remotes, nil
	}
	users, err := m.client.Users(ctx)
	if err != nil {
		return nil, err
	}
	planned := map[string]bool{}
	for _, u := range m.plan.Users {
		planned[importedID(u.Name)] = true
	}
	for _, u := range users {
		if remote, imported := strings.CutPrefix(u.DisplayName, u.Name+importedFrom); imported && planned[u.ID] {
			remotes[remote] = true
		}
	}
	return remotes, nil
}

// importedAs returns the name under which the import from one of the remotes has stored an equal policy, or "".
func importedAs(p minioiam.Policy, remotes map[string]bool, existing map[string]string) string {
	for _, remote := range slices.Sorted(maps.Keys(remotes)) {
		content := string(marked(remote, p.Document))
		for _, name := range candidates(p.Name, content) {
			if existing[name] == content {
				return name
			}
		}
	}
	return ""
}

// catchUp prepares the import of a whole server. It reports false if the users are to stay as they are: after the last
// bucket's cutover, and after the first if no ledger shows what has been changed in ais since.
func (m *userImport) catchUp(ctx context.Context) (bool, error) {
	users, err := m.client.Users(ctx)
	if err != nil {
		return false, err
	}
	users = slices.DeleteFunc(users, func(u api.User) bool { return !m.ownsUser(&u) })
	if m.cutOver && len(users) > 0 && (m.finished || len(m.ledger.entries) == 0) {
		m.Notes = []Note{{Kind: "server", Name: m.remote, Reason: "its users stay as they are, because applications may depend on them"}}
		return false, nil
	}
	groups, err := m.client.Groups(ctx)
	if err != nil {
		return false, err
	}
	for item := range m.ledger.entries {
		if kind, name, _ := strings.Cut(item, " "); m.ledger.changedHere(item) {
			m.plan.Note(kind, name, "it was changed or removed in ais, so the source's changes to it are not applied")
		}
	}
	if err := m.withdraw(ctx, users); err != nil {
		return false, err
	}
	m.claimGroups(groups)
	return true, nil
}

// withdraw takes away all that the source has changed, before anything is granted. No key thus ever works with a mixture
// of old and new policies.
func (m *userImport) withdraw(ctx context.Context, own []api.User) error {
	keys, err := m.client.AccessKeys(ctx, "")
	if err != nil {
		return err
	}
	keysOf := map[string][]api.AccessKey{}
	for _, k := range keys {
		keysOf[k.User] = append(keysOf[k.User], k)
	}
	wanted := map[string]minioiam.User{}
	for _, u := range m.plan.Users {
		wanted[u.Name] = u
	}
	for _, u := range own {
		m.own["user "+u.Name] = true
		for _, k := range keysOf[u.Name] {
			if err := m.withdrawKey(ctx, k, wanted[u.Name].Keys); err != nil {
				return err
			}
		}
		if err := m.withdrawUser(ctx, &u, wanted[u.Name]); err != nil {
			return err
		}
	}
	return nil
}

// withdrawKey removes an imported key, unless the source still has it as it is.
func (m *userImport) withdrawKey(ctx context.Context, k api.AccessKey, wanted []minioiam.Key) error {
	item := "key " + k.AccessKey
	madeHere := m.ledger.has("user "+k.User) && !m.ledger.has(item)
	if m.dry || madeHere || m.ledger.changedHere(item) {
		return nil
	}
	if i := slices.IndexFunc(wanted, func(w minioiam.Key) bool { return w.Access == k.AccessKey }); i >= 0 {
		if same, err := m.sameKey(ctx, k, wanted[i]); same || err != nil {
			return err
		}
	}
	if err := m.ledger.open(ctx, item, ""); err != nil {
		return err
	}
	if err := m.client.DeleteAccessKeyCascade(ctx, k.AccessKey, true); !ais.IsKind(err, ais.NotFound) {
		return err
	}
	return nil
}

// sameKey compares the secrets by signing a request. That must wait while the key opens nothing anyway.
func (m *userImport) sameKey(ctx context.Context, k api.AccessKey, wanted minioiam.Key) (bool, error) {
	if !m.ledger.current("key "+k.AccessKey, keyDigest(k.User, wanted)) {
		return false, nil
	}
	if k.Disabled || k.Suspended || k.Expired {
		return true, nil
	}
	_, err := api.WithKey(m.client, wanted.Access, wanted.Secret).WhoAmI(ctx)
	if ais.IsKind(err, ais.Denied) {
		return false, nil
	}
	return err == nil, err
}

// withdrawUser removes a user that the source no longer has, for which wanted is zero. A changed one loses its permissions.
func (m *userImport) withdrawUser(ctx context.Context, u *api.User, wanted minioiam.User) error {
	item := "user " + u.Name
	stays := wanted.Name != ""
	if m.ledger.changedHere(item) || stays && m.ledger.current(item, m.userDigest(wanted)) {
		return nil
	}
	if !stays {
		m.plan.Note("user", u.Name, "removed, because it can no longer be imported from the source")
	}
	if m.dry {
		return nil
	}
	if err := m.ledger.open(ctx, item, ""); err != nil {
		return err
	}
	if stays {
		return m.resetUser(ctx, wanted, u)
	}
	return m.tolerate("user", u.Name, m.client.DeleteUser(ctx, u.Name))
}

// userDigest covers all that decides what a user may do at the source. It also names the disabled keys, because a key is
// created enabled, and its user must have no permissions until it is disabled.
func (m *userImport) userDigest(u minioiam.User) string {
	parts := []any{u.Policies, u.Groups}
	for _, name := range u.Policies {
		parts = append(parts, m.sourceDigests["policy "+name])
	}
	for _, name := range u.Groups {
		parts = append(parts, m.sourceDigests["group "+name])
	}
	for _, key := range u.Keys {
		if key.Disabled {
			parts = append(parts, key.Access)
		}
	}
	return digest(parts...)
}

// sourceDigests describes the policies of a plan, and its groups with their policies.
func sourceDigests(plan *minioiam.Plan) map[string]string {
	all := map[string]string{}
	for _, p := range plan.Policies {
		all["policy "+p.Name] = digest(string(p.Document), strconv.FormatBool(p.Broken))
	}
	for _, g := range plan.Groups {
		parts := []any{g.Policies, strconv.FormatBool(g.Disabled)}
		for _, name := range g.Policies {
			parts = append(parts, all["policy "+name])
		}
		all["group "+g.Name] = digest(parts...)
	}
	return all
}

func keyDigest(user string, k minioiam.Key) string {
	return digest(user, keyTerms(k.Disabled, k.Expires, k.Policy))
}

func keyTerms(disabled bool, expires *time.Time, policy *json.RawMessage) []string {
	terms := []string{strconv.FormatBool(disabled), "", ""}
	if expires != nil {
		terms[1] = expires.UTC().Format(time.RFC3339Nano)
	}
	if policy != nil {
		terms[2] = string(*policy)
	}
	return terms
}

// claimGroups finds the groups of earlier runs.
func (m *userImport) claimGroups(groups []api.Group) {
	foreign := func(member string) bool { return !m.own["user "+member] }
	for _, g := range groups {
		if m.ledger.has("group "+g.Name) || len(g.Members) > 0 && !slices.ContainsFunc(g.Members, foreign) {
			m.own["group "+g.Name] = true
		}
	}
}

// prune removes the groups and policies of earlier runs that this one has not placed.
func (m *userImport) prune(ctx context.Context) error {
	for _, kind := range []struct {
		name   string
		remove func(context.Context, string) error
	}{{"group", m.client.DeleteGroup}, {"policy", m.client.DeletePolicy}} {
		for _, item := range slices.Sorted(maps.Keys(m.own)) {
			name, ofKind := strings.CutPrefix(item, kind.name+" ")
			if !ofKind || m.dry || m.ledger.changedHere(item) {
				continue
			}
			if err := m.ledger.open(ctx, item, ""); err != nil {
				return err
			}
			if err := m.tolerate(kind.name, name, kind.remove(ctx, name)); err != nil {
				return err
			}
		}
	}
	return nil
}

// tolerate notes that the cluster keeps something that is in use.
func (m *userImport) tolerate(kind, name string, err error) error {
	if ais.IsKind(err, ais.Precondition) || ais.IsKind(err, ais.Invalid) || ais.IsKind(err, ais.Exists) {
		m.plan.Note(kind, name, "the source no longer has it, but it stays: %v", err)
		return nil
	}
	return err
}
