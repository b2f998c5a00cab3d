package minioadmin

import (
	"crypto/sha256"
	"fmt"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
)

// The service accounts of MinIO's root belong to an administrator that stands in for root. A root key could have no
// policy or expiry, and would reveal the secrets of all users.
const (
	standInName   = "root-accounts"
	standInPolicy = access.RolePrefix + "admin"
)

// standInID tells the stand-in from another user of its name.
func standInID() string { return fmt.Sprintf("%x", sha256.Sum256([]byte("minio root"))) }

func isStandIn(u *control.User) bool { return u.Name == standInName && u.ID == standInID() }

// meansRoot reports whether mc names root, which it does by an access key.
func meansRoot(v *control.View, name string) bool {
	k, isKey := v.Key(name)
	return name == access.RootName || isKey && k.Root
}

// createStandIn does nothing if it exists.
func (r *request) createStandIn() error {
	if err := r.Caller.Admin(); err != nil {
		return err
	}
	return r.edit(func(v *control.View) error {
		u, exists := v.User(standInName)
		switch {
		case !exists:
			return r.accounts.StoreUser(r.call, control.User{Name: standInName, ID: standInID(), DisplayName: "service accounts of root",
				Policies: []string{standInPolicy}, CreatedUnix: r.now().UnixMilli()})
		case !isStandIn(u):
			return ais.Errorf(ais.Invalid, "the service accounts of root need the user name %s, which another user has", standInName)
		}
		return nil
	})
}

// shownUser returns the name by which mc knows the user of service accounts.
func (r *request) shownUser(v *control.View, name string) string {
	if u, exists := v.User(name); name != standInName || exists && !isStandIn(u) {
		return name
	}
	if r.Identity.Root && r.Identity.Session == nil {
		return r.Identity.AccessKey
	}
	return access.RootName
}
