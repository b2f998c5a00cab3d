package restapi

import (
	"net/http"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/proxy/identity"
)

// The routes of a sign-in take requests without an access key.
const (
	loginPath      = "/v1/login"
	loginBeginPath = "/v1/login/begin"
)

func isLoginPath(path string) bool { return path == loginPath || path == loginBeginPath }

func (h *Handler) listLoginChoices(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	out := api.LoginChoices{Providers: []api.LoginChoice{}}
	for _, p := range h.config.State.View().Providers() {
		if p.ServesPeople() {
			out.Providers = append(out.Providers, api.LoginChoice{Name: p.Name, Kind: p.Kind})
		}
	}
	return answer(w, http.StatusOK, out)
}

func (h *Handler) beginLogin(w http.ResponseWriter, r *http.Request) error {
	var in api.LoginBegin
	if err := readInto(r, &in); err != nil {
		return err
	}
	start, err := h.config.Identity.Begin(r.Context(), in.Provider, in.RedirectURI)
	if err != nil {
		return err
	}
	return answer(w, http.StatusOK, api.LoginStart(start))
}

func (h *Handler) completeLogin(w http.ResponseWriter, r *http.Request) error {
	var in api.LoginProof
	if err := readInto(r, &in); err != nil {
		return err
	}
	if in.Code != "" && in.DeviceCode != "" || in.Code+in.DeviceCode != "" && in.Username+in.Password != "" {
		return ais.Errorf(ais.Invalid, "give only one of code, device_code, and username with password")
	}
	record := auditlog.From(askedOf(r).facts.ctx)
	s, err := h.config.Identity.SignIn(r.Context(), identity.Proof{Provider: in.Provider, Code: in.Code, Verifier: in.Verifier,
		RedirectURI: in.RedirectURI, DeviceCode: in.DeviceCode, Username: in.Username, Password: in.Password}, identity.Terms{})
	if state := map[ais.Noun]string{identity.NounPending: api.LoginPending, identity.NounSlowDown: api.LoginSlowDown}[ais.NounOf(err)]; state != "" {
		if record != nil {
			record.Administrative = false // a poll changes nothing
		}
		return answer(w, http.StatusOK, api.Login{State: state})
	}
	identity.Audit(record, s, err)
	if err != nil {
		return err
	}
	w.Header().Set("Cache-Control", "no-store")
	return answer(w, http.StatusOK, api.Login{State: api.LoginDone, User: s.User(), DisplayName: s.Login.DisplayName,
		AccessKey: s.AccessKey, SecretKey: s.Secret, SessionToken: s.Token, Expires: s.Expiry.UTC()})
}
