package restapi

import (
	"net/http"

	"github.com/go-chi/chi/v5"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

// listFolders tells callers where to begin if they may not list what contains their folders.
func (h *Handler) listFolders(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	folders, err := askedOf(r).caller.Folders()
	if err != nil {
		return err
	}
	out := api.FolderList{Folders: []api.Folder{}}
	for _, f := range folders {
		out.Folders = append(out.Folders, api.Folder(f))
	}
	return answer(w, http.StatusOK, out)
}

// getFolderActions lets a client leave out the changes that can only be refused.
func getFolderActions(h *Handler, w http.ResponseWriter, r *http.Request) error {
	query, err := readQuery(r, "prefix")
	if err != nil {
		return err
	}
	prefix := query.Get("prefix")
	if len(prefix) > ais.NameMax {
		return ais.Errorf(ais.Invalid, "the prefix has %d bytes: at most %d", len(prefix), ais.NameMax)
	}
	b, err := h.gate.Readable(chi.URLParam(r, "bucket"))
	if err != nil {
		return err
	}
	return answer(w, http.StatusOK, api.FolderActions{Actions: askedOf(r).caller.PossibleChanges(b, prefix)})
}
