package restapi

import (
	"net/http"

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
