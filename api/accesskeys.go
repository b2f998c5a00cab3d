package api

import (
	"net/http"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/ais/ais"
	"github.com/ais/ais/access"
	"github.com/ais/ais/control"
)

func showKey(k *control.Key) AccessKey {
	user := k.User
	if k.Root {
		user = access.RootName
	}
	return AccessKey{AccessKey: k.AccessKey, User: user, Disabled: k.Disabled, Created: time.UnixMilli(k.CreatedUnix).UTC()}
}

func (h *Handler) listKeys(w http.ResponseWriter, r *http.Request) error {
	query, err := readQuery(r, "user")
	if err != nil {
		return err
	}
	out := AccessKeyList{Keys: []AccessKey{}}
	for _, k := range h.config.State.View().Keys() {
		if one := showKey(k); query.Get("user") == "" || query.Get("user") == one.User {
			out.Keys = append(out.Keys, one)
		}
	}
	return answer(w, http.StatusOK, out)
}

func (h *Handler) createKey(w http.ResponseWriter, r *http.Request) error {
	var in AccessKeyCreate
	if err := readInto(r, &in); err != nil {
		return err
	}
	if in.User == "" {
		return ais.NounErrorf(ais.Invalid, ais.NounUser, "the field user is required: name the owner of the key")
	}
	if _, err := h.userNamed(in.User); err != nil {
		return err
	}
	key, err := h.newKey(r, in.User, in.AccessKey, in.SecretKey)
	if err != nil {
		return err
	}
	if in.User == access.RootName {
		key.sealed.User, key.sealed.Root = "", true
	}
	if _, _, err := h.config.State.Propose(r.Context(), control.KeyPut{Key: key.sealed}); err != nil {
		return err
	}
	out := showKey(&key.sealed)
	out.SecretKey = key.secret
	return answer(w, http.StatusCreated, out)
}

func (h *Handler) changeKey(w http.ResponseWriter, r *http.Request) error {
	var in struct { // AccessKeyChange, in which an absent field would enable the key
		Disabled *bool `json:"disabled"`
	}
	if err := readInto(r, &in); err != nil {
		return err
	}
	old, ok := h.config.State.View().Key(chi.URLParam(r, "key"))
	if !ok {
		return ais.NounErrorf(ais.NotFound, ais.NounUser, "access key %q does not exist", chi.URLParam(r, "key"))
	}
	if in.Disabled == nil {
		return answer(w, http.StatusOK, showKey(old))
	}
	k := *old
	k.Disabled = *in.Disabled
	if _, _, err := h.config.State.Propose(r.Context(), control.KeyPut{Key: k}); err != nil {
		return err
	}
	return answer(w, http.StatusOK, showKey(&k))
}

func (h *Handler) deleteKey(w http.ResponseWriter, r *http.Request) error {
	return h.drop(w, r, control.KeyDelete{AccessKey: chi.URLParam(r, "key")})
}
