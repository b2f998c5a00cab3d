package restapi

import (
	"context"
	"net/http"
	"strings"

	"github.com/go-chi/chi/v5"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/remote"
)

// remoteVersionsMin is when a page ends at the next key. It is a little below a multiple of the source's pages, whose rest is wasted.
const remoteVersionsMin = 4900

// A cursor is one of these, and then the last key.
const (
	cursorVersions = "v"
	cursorObjects  = "o"
)

// remoteOf returns the client of the remote in the path.
func (h *Handler) remoteOf(r *http.Request) (*remote.Client, error) {
	return h.config.Remotes.Client(r.Context(), chi.URLParam(r, "remote"))
}

func (h *Handler) remoteBucketOf(r *http.Request) (remote.Bucket, error) {
	c, err := h.remoteOf(r)
	if err != nil {
		return remote.Bucket{}, err
	}
	at, err := remote.ParseLocation(c.Name + "/" + chi.URLParam(r, "source"))
	return c.Bucket(at.Bucket), err
}

func (h *Handler) listRemoteBuckets(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	c, err := h.remoteOf(r)
	if err != nil {
		return err
	}
	names, minio, err := c.Buckets(r.Context())
	if err != nil {
		return err
	}
	return answer(w, http.StatusOK, api.RemoteBucketList{Buckets: append([]string{}, names...), MinIO: minio})
}

func (h *Handler) getRemoteBucket(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	b, err := h.remoteBucketOf(r)
	if err != nil {
		return err
	}
	found, err := b.Survey(r.Context(), "")
	if err != nil {
		return err
	}
	out := api.RemoteBucket{Omissions: append([]string{}, found.Omissions()...)}
	if out.Settings, out.Unreadable, err = b.Settings(r.Context()); err != nil {
		return err
	}
	return answer(w, http.StatusOK, out)
}

func (h *Handler) listRemoteVersions(w http.ResponseWriter, r *http.Request) error {
	query, err := readQuery(r, "cursor")
	if err != nil {
		return err
	}
	b, err := h.remoteBucketOf(r)
	if err != nil {
		return err
	}
	kind, after, err := readRemoteCursor(r.Context(), b, query.Get("cursor"))
	if err != nil {
		return err
	}
	page, last := api.RemoteVersionPage{Versions: []api.RemoteVersion{}}, after
	for e, err := range b.List(r.Context(), remote.Query{After: after, Versions: kind == cursorVersions, Details: true}) {
		if err != nil {
			return err
		}
		if e.Key != last && len(page.Versions) >= remoteVersionsMin {
			page.Next = kind + last
			break
		}
		if e.Key != after {
			page.Versions = append(page.Versions, showRemoteVersion(&e))
			last = e.Key
		}
	}
	return answer(w, http.StatusOK, page)
}

// readRemoteCursor asks the source, for the first page, whether an import would list its versions.
func readRemoteCursor(ctx context.Context, b remote.Bucket, cursor string) (kind, after string, _ error) {
	if strings.HasPrefix(cursor, cursorVersions) || strings.HasPrefix(cursor, cursorObjects) {
		return cursor[:1], cursor[1:], nil
	}
	if cursor != "" {
		return "", "", ais.Errorf(ais.Invalid, "the parameter cursor must be the field next of the previous page")
	}
	found, err := b.Survey(ctx, "")
	if found.Versioned {
		return cursorVersions, "", err
	}
	return cursorObjects, "", err
}

func showRemoteVersion(e *remote.Entry) api.RemoteVersion {
	v := api.RemoteVersion{Name: e.Key, Modified: e.Modified, Deleted: e.Marker, Obstacle: e.Obstacle()}
	if !e.Marker {
		v.Size = e.Size
	}
	if e.StorageClass != "STANDARD" {
		v.StorageClass = e.StorageClass
	}
	return v
}

func (h *Handler) getRemoteUsers(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	c, err := h.remoteOf(r)
	if err != nil {
		return err
	}
	export, err := c.ExportIAM(r.Context())
	if err != nil {
		return err
	}
	w.Header().Set("Cache-Control", "no-store")
	return answer(w, http.StatusOK, api.RemoteUsers(*export))
}

func (h *Handler) getImportLedger(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	view := h.config.State.View()
	if err := control.CheckLevel(view, control.ImportNote{}); err != nil {
		return err
	}
	remote, err := view.Remote(chi.URLParam(r, "remote"))
	if err != nil {
		return err
	}
	return answer(w, http.StatusOK, api.ImportLedger{Entries: view.ImportLedger(remote.Name)})
}

func (h *Handler) changeImportLedger(w http.ResponseWriter, r *http.Request) error {
	var in api.ImportLedger
	if err := readInto(r, &in); err != nil {
		return err
	}
	remote, err := h.config.State.View().Remote(chi.URLParam(r, "remote"))
	if err != nil {
		return err
	}
	if len(in.Entries) > 0 {
		if err := h.propose(r, control.ImportNote{Remote: remote.Name, Entries: in.Entries}); err != nil {
			return err
		}
	}
	return answer(w, http.StatusOK, in)
}
