package control

import (
	"cmp"
	"slices"

	"github.com/ais/ais/internal/access"
)

// holderIndex finds the users whom principals mean in one state, without a pass over all users for each.
type holderIndex struct {
	view *View
	byID map[string][]*User // without root; made when it is first needed
}

// of returns the canonical ids of the users whom a principal means. Root, whose id can change, goes by its name.
// The order is part of the rules: root, the other users by name, and then the user of a provider.
func (h *holderIndex) of(principal string) (ids []string) {
	name := access.NameOf(principal)
	names := []string{name}
	if k, ok := h.view.Key(principal); ok && k.Root {
		names = append(names, access.RootName)
	} else if ok {
		names = append(names, k.User)
	}
	if slices.Contains(names, access.RootName) || principal == RootUser(h.view).ID {
		ids = append(ids, access.RootName)
	}
	users := slices.Clone(h.withID(principal))
	for _, name := range names {
		if u, ok := h.view.User(name); ok && name != access.RootName {
			users = append(users, u)
		}
	}
	slices.SortFunc(users, func(a, b *User) int { return cmp.Compare(a.Name, b.Name) })
	for _, u := range slices.Compact(users) {
		ids = append(ids, u.ID)
	}
	if u, ok := ExternalUser(h.view, name); ok {
		ids = append(ids, u.ID)
	}
	return ids
}

// withID returns the users other than root that have a canonical id.
func (h *holderIndex) withID(id string) []*User {
	if h.byID == nil {
		h.byID = make(map[string][]*User, len(h.view.users))
		for _, u := range h.view.users {
			if u.Name != access.RootName {
				h.byID[u.ID] = append(h.byID[u.ID], u)
			}
		}
	}
	return h.byID[id]
}
