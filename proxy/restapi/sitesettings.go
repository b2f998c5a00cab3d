package restapi

import (
	"net/http"

	"github.com/go-chi/chi/v5"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/xact/remote"
	"github.com/ais/ais/xact/replicate/sitesettings"
)

func (h *Handler) getSiteSettings(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	view, name := h.config.State.View(), chi.URLParam(r, "remote")
	if _, err := view.Remote(name); err != nil {
		return err
	}
	state, last := sitesettings.StatusOf(view, name)
	return answer(w, http.StatusOK, api.SiteSettings{Remote: name, State: state, Error: last.Error, FailingSince: last.Since,
		Failed: showSiteFindings(last.Failed), FailedCount: last.Failed.Count, Skipped: showSiteFindings(last.Skipped), SkippedCount: last.Skipped.Count})
}

func showSiteFindings(all sitesettings.Findings) []api.SiteFinding {
	shown := []api.SiteFinding{}
	for _, f := range all.First {
		shown = append(shown, api.SiteFinding(f))
	}
	return shown
}

func (h *Handler) startSiteSettings(w http.ResponseWriter, r *http.Request) error {
	var in api.SiteSettingsRequest
	if err := readInto(r, &in); err != nil {
		return err
	}
	if err := sitesettings.Switch(r.Context(), h.config.State, chi.URLParam(r, "remote"), true, sitesettings.Request(in)); err != nil {
		return err
	}
	return h.getSiteSettings(w, r)
}

func (h *Handler) stopSiteSettings(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	if err := sitesettings.Switch(r.Context(), h.config.State, chi.URLParam(r, "remote"), false, sitesettings.Request{}); err != nil {
		return err
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

func (h *Handler) settingsReceiver(r *http.Request) (sitesettings.Receiver, error) {
	c, ok := h.config.Credentials.Secret(askedOf(r).identity.AccessKey)
	if !ok {
		return sitesettings.Receiver{}, ais.NounErrorf(ais.Denied, ais.NounKey, "site settings need a permanent root key")
	}
	check := func(old, next *ais.Bucket) error {
		return checkTrimSlashes(askedOf(r).caller, old, next)
	}
	return sitesettings.Receiver{State: h.config.State, SealSecret: h.config.Secrets.SealSecret, CheckBucket: check,
		Keys: remote.Keys{Access: c.AccessKey, Secret: c.Secret}}, nil
}

func (h *Handler) getSettingsInventory(w http.ResponseWriter, r *http.Request) error {
	query, err := readQuery(r, "from")
	if err != nil {
		return err
	}
	var from ais.ClusterID
	if from.UnmarshalText([]byte(query.Get("from"))) != nil {
		return ais.Errorf(ais.Invalid, "the parameter from must be the id of the sending cluster")
	}
	receiver, err := h.settingsReceiver(r)
	if err != nil {
		return err
	}
	out, err := receiver.Inventory(r.Context(), from)
	if err != nil {
		return err
	}
	return answer(w, http.StatusOK, out)
}

func (h *Handler) receiveSetting(w http.ResponseWriter, r *http.Request) error {
	var in sitesettings.Envelope
	if err := readInto(r, &in); err != nil {
		return err
	}
	receiver, err := h.settingsReceiver(r)
	if err != nil {
		return err
	}
	item, err := receiver.Apply(r.Context(), in)
	if record := auditlog.From(askedOf(r).facts.ctx); record != nil {
		record.SetParam("item", []byte(item))
	}
	if err == nil {
		w.WriteHeader(http.StatusNoContent)
	}
	return err
}
