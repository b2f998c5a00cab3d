package restapi

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/remote"
)

// Remotes reaches other S3 servers. *remote.Pool is one.
type Remotes interface {
	// DefineWith prepares a remote for the control state: it tries the keys and seals them.
	DefineWith(ctx context.Context, r control.Remote, keys remote.Keys) (control.Remote, error)
	Client(ctx context.Context, name string) (*remote.Client, error)
	// Survey finds out what can be read of a source.
	Survey(ctx context.Context, at remote.Location) (remote.Survey, error)
}

func showRemote(v *control.View, r *control.Remote) api.Remote {
	return api.Remote{Name: r.Name, URL: r.URL, Region: r.Region, CA: r.CA, Created: time.UnixMilli(r.CreatedUnix).UTC(),
		UsedBy: append([]string{}, v.RemoteUsers(r.Name)...), Anonymous: r.Anonymous, HasSessionToken: r.HasSessionToken,
		WebIdentityFile: r.WebIdentityFile, RoleARN: r.RoleARN, STSURL: r.STSURL, VirtualHost: r.VirtualHost, Proxy: r.Proxy, HasProxyLogin: r.HasProxyLogin}
}

func (h *Handler) listRemotes(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	view, out := h.config.State.View(), api.RemoteList{Remotes: []api.Remote{}}
	for _, one := range view.Remotes() {
		out.Remotes = append(out.Remotes, showRemote(view, one))
	}
	return answer(w, http.StatusOK, out)
}

func (h *Handler) createRemote(w http.ResponseWriter, r *http.Request) error {
	var in api.RemoteCreate
	if err := readInto(r, &in); err != nil {
		return err
	}
	if err := control.CheckRemoteName(in.Name); err != nil {
		return err
	}
	view := h.config.State.View()
	remote := control.Remote{Name: in.Name, URL: in.URL, Region: in.Region, CA: in.CA, CreatedUnix: time.Now().UnixMilli(),
		RemoteAccess: control.RemoteAccess{Anonymous: in.Anonymous, WebIdentityFile: in.WebIdentityFile, RoleARN: in.RoleARN, STSURL: in.STSURL,
			VirtualHost: in.VirtualHost, Proxy: in.Proxy}}
	if old, err := view.Remote(in.Name); err == nil && !in.Force {
		return ais.NounErrorf(ais.Exists, control.NounRemote, "remote %q exists: use --force to replace it", in.Name)
	} else if err == nil {
		remote.Revision, remote.CreatedUnix, remote.Abandoned = old.Revision, old.CreatedUnix, old.Abandoned
	}
	if _, linked := view.SiteLink(in.Name); linked && askedOf(r).caller.Root() != nil {
		return ais.NounErrorf(ais.Denied, ais.NounKey, "remote %q receives the secret keys of users, so replacing it requires a root key", in.Name)
	}
	if in.WebIdentityFile != "" && askedOf(r).caller.Root() != nil {
		return ais.NounErrorf(ais.Denied, ais.NounKey, "a web identity file is read on the nodes and sent to the remote's STS, so naming one requires a root key")
	}
	remote, err := h.config.Remotes.DefineWith(r.Context(), remote, remoteKeys(&in))
	if err != nil {
		return err
	}
	if _, _, err := h.config.State.Propose(r.Context(), control.RemotePut{Remote: remote}); err != nil {
		return err
	}
	warn(w, movedArchives(view, &remote)...)
	return answer(w, http.StatusCreated, showRemote(h.config.State.View(), &remote))
}

func remoteKeys(in *api.RemoteCreate) remote.Keys {
	return remote.Keys{Access: in.AccessKey, Secret: in.SecretKey, Token: in.SessionToken, ProxyLogin: in.ProxyLogin}
}

// movedArchives warns of the archives that a replaced remote now looks for at another address.
func movedArchives(before *control.View, r *control.Remote) (warnings []string) {
	old, err := before.Remote(r.Name)
	if err != nil || old.URL == r.URL {
		return nil
	}
	for _, b := range before.Buckets() {
		if strings.HasPrefix(b.Archive(), r.Name+"/") {
			warnings = append(warnings, fmt.Sprintf("bucket %s has archived to %s: its released objects can be restored only if %s has the same copies; otherwise set the old URL again",
				b.Name, old.URL, r.URL))
		}
	}
	return warnings
}

func (h *Handler) deleteRemote(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	name := chi.URLParam(r, "remote")
	return h.drop(w, r, control.RemoteDelete{Name: name})
}
