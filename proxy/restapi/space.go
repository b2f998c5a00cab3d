package restapi

import (
	"encoding/json"
	"net/http"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/proxy/clusterspace"
)

func (h *Handler) getSpace(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	space, err := h.cluster.Space(r.Context(), askedOf(r).caller)
	if err != nil {
		return err
	}
	return answer(w, http.StatusOK, space)
}

// outlook measures the cluster before a request changes it.
func (h *Handler) outlook(r *http.Request) *clusterspace.Outlook {
	return h.cluster.Outlook(r.Context(), askedOf(r).caller)
}

// tellRoom puts the room before and after a change into the response, if that is known.
func tellRoom(w http.ResponseWriter, change *clusterspace.Change) {
	if change == nil {
		return
	}
	text, _ := json.Marshal(change.RoomChange) // numbers and strings
	w.Header().Set(api.HeaderRoom, string(text))
}
