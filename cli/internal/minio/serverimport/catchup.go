package serverimport

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

// The import of a whole server may change and remove what it has created, and nothing else. It knows a user by the end of
// its display name, a policy by its Id, and a group by having only such users.

const importedFrom = " from remote "

func (m *userImport) displayName(user string) string {
	if m.remote == "" {
		return ""
	}
	return user + importedFrom + m.remote
}

func (m *userImport) ownsUser(u *api.User) bool {
	return m.remote != "" && u.ID == importedID(u.Name) && u.DisplayName == m.displayName(u.Name)
}

// ofAnotherRemote reports whether the import of another server has created a user.
func (m *userImport) ofAnotherRemote(u *api.User) bool {
	return m.remote != "" && strings.HasPrefix(u.DisplayName, u.Name+importedFrom) && !m.ownsUser(u)
}

func (m *userImport) policyStart() string { return `{"Id":"imported` + importedFrom + m.remote + `",` }

// marked returns a translated policy as it is stored.
func (m *userImport) marked(document json.RawMessage) json.RawMessage {
	if m.remote == "" {
		return document
	}
	return append([]byte(m.policyStart()), document[1:]...)
}

// withdraw removes the keys of the users of earlier runs, and the users that the source no longer has. No key thus ever works
// with a mixture of old and new policies.
func (m *userImport) withdraw(ctx context.Context, users []api.User) error {
	wanted := map[string]bool{}
	for _, u := range m.plan.Users {
		wanted[u.Name] = true
	}
	for _, u := range users {
		if !m.ownsUser(&u) {
			continue
		}
		m.own["user "+u.Name] = true
		stays := wanted[u.Name]
		if !stays {
			m.plan.Note("user", u.Name, "removed, because it can no longer be imported from the source")
		}
		if m.dry {
			continue
		}
		if err := m.withdrawUser(ctx, &u, stays); err != nil {
			return err
		}
	}
	return nil
}

func (m *userImport) withdrawUser(ctx context.Context, u *api.User, stays bool) error {
	for _, key := range u.Keys {
		if err := m.client.DeleteAccessKeyCascade(ctx, key, true); err != nil && !ais.IsKind(err, ais.NotFound) {
			return err
		}
	}
	if stays {
		return nil
	}
	return m.tolerate("user", u.Name, m.client.DeleteUser(ctx, u.Name))
}

// claimGroups finds the groups of earlier runs.
func (m *userImport) claimGroups(groups []api.Group) {
	foreign := func(member string) bool { return !m.own["user "+member] }
	for _, g := range groups {
		if len(g.Members) > 0 && !slices.ContainsFunc(g.Members, foreign) {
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
		for item := range m.own {
			name, ofKind := strings.CutPrefix(item, kind.name+" ")
			if !ofKind || m.dry {
				continue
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

// catchUp prepares the import of a whole server. It reports false if applications may already depend on the users as they are.
func (m *userImport) catchUp(ctx context.Context) (bool, error) {
	users, err := m.client.Users(ctx)
	if err != nil {
		return false, err
	}
	if m.cutOver && slices.ContainsFunc(users, func(u api.User) bool { return m.ownsUser(&u) }) {
		m.Notes = []Note{{Kind: "server", Name: m.remote, Reason: "its users stay as they were imported, because the cutover has begun"}}
		return false, nil
	}
	groups, err := m.client.Groups(ctx)
	if err != nil {
		return false, err
	}
	if err := m.withdraw(ctx, users); err != nil {
		return false, err
	}
	m.claimGroups(groups)
	return true, nil
}
