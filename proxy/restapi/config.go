package restapi

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/internal/userinput"
	"github.com/ais/ais/proxy/gate"
)

func (h *Handler) getConfig(w http.ResponseWriter, r *http.Request) error {
	return h.answerConfig(w, r, "")
}

func (h *Handler) getNodeConfig(w http.ResponseWriter, r *http.Request) error {
	id, err := h.nodeNamed(chi.URLParam(r, "node"))
	if err != nil {
		return err
	}
	return h.answerConfig(w, r, id.String())
}

func (h *Handler) changeConfig(w http.ResponseWriter, r *http.Request) error {
	return h.setConfig(w, r, "")
}

func (h *Handler) changeNodeConfig(w http.ResponseWriter, r *http.Request) error {
	id, err := h.nodeNamed(chi.URLParam(r, "node"))
	if err != nil {
		return err
	}
	return h.setConfig(w, r, id.String())
}

// answerConfig shows the configuration that holds on a node, or for the cluster if node is "".
func (h *Handler) answerConfig(w http.ResponseWriter, r *http.Request, node string) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	return answer(w, http.StatusOK, showSettings(askedOf(r).caller, h.config.State.View(), node))
}

func showSettings(caller *gate.Caller, view *control.View, node string) api.Settings {
	c, out := view.ConfigOf(node), api.Settings{Settings: []api.Setting{}}
	for _, s := range control.Settings() {
		value := c.Get(s.Name).String()
		if s.Name == control.NotifyWebhooks {
			value = notify.Redact(value, caller.Admin() != nil)
		}
		hidesBrokers := s.Name == control.NotifyBrokers && caller.Admin() != nil
		if s.Name == control.NotifyWebhookTokens || s.Name == control.NotifyBrokerPasswords || hidesBrokers {
			value = notify.Redact(value, true)
		}
		shown := api.Setting{Name: string(s.Name), Value: value, Default: s.Default,
			Set: c.IsSet(s.Name), AtStart: s.Restart, Type: s.Type.String(), Scope: s.Scope.String(), Description: s.Help,
			Inherited: view.Inherits(node, s.Name), Locked: allowSetting(caller, string(s.Name)) != nil}
		shown.ETag = settingValidator(shown)
		out.Settings = append(out.Settings, shown)
	}
	return out
}

// checkSettingsUnchanged requires If-Match, if there is one, to have the ETag of each key that a request changes.
func (h *Handler) checkSettingsUnchanged(w http.ResponseWriter, r *http.Request, node string, change map[string]json.RawMessage) error {
	if r.Header.Get("If-Match") == "" {
		return nil
	}
	if err := h.config.State.CatchUp(); err != nil {
		return err
	}
	for _, s := range showSettings(askedOf(r).caller, h.config.State.View(), node).Settings {
		if _, changed := change[s.Name]; !changed {
			continue
		}
		if err := checkUnchanged(w, r, s.ETag, "setting", s.Name); err != nil {
			return err
		}
	}
	return nil
}

// setConfig sets keys first and unsets others after; each of the two is all or none, and a bad name
// or value in either is found before anything is done.
func (h *Handler) setConfig(w http.ResponseWriter, r *http.Request, node string) error {
	var in map[string]json.RawMessage // SettingsChange, whose values may also be numbers and booleans
	if err := readInto(r, &in); err != nil {
		return err
	}
	set := map[string]string{}
	var unset []string
	for _, name := range slices.Sorted(maps.Keys(in)) {
		if err := allowSetting(askedOf(r).caller, name); err != nil {
			return err
		}
		if string(in[name]) == "null" {
			if err := control.CheckSettingName(name); err != nil {
				return err
			}
			unset = append(unset, name)
			continue
		}
		text, err := settingText(name, in[name])
		if err == nil && name == string(control.NotifyWebhooks) {
			text, err = notify.Unredact(text, h.config.State.View().Config().Get(control.NotifyWebhooks).Text())
		}
		if err == nil && (name == string(control.NotifyWebhookTokens) || name == string(control.NotifyBrokerPasswords)) {
			text, err = notify.UnredactTokens(text, h.config.State.View().Config().Get(control.Name(name)).Text())
		}
		if err != nil {
			return err
		}
		if set[name], err = control.NormalizeChange(name, text, storedSetting(h.config.State.View().ConfigOf(node), name)); err != nil {
			return err
		}
		if plain, _ := control.NormalizeSetting(name, text); userinput.Off(text) && plain != set[name] {
			warn(w, fmt.Sprintf("%s already has the value %s, which an earlier release stored as a name: reset the setting to turn it off", name, text))
		}
	}
	if err := h.checkSettingsUnchanged(w, r, node, in); err != nil {
		return err
	}
	var commands []control.Command
	if len(set) > 0 {
		commands = append(commands, control.ConfigSet{Node: node, Values: set})
	}
	if len(unset) > 0 {
		commands = append(commands, control.ConfigUnset{Node: node, Names: unset})
	}
	for _, c := range commands {
		if err := h.propose(r, c); err != nil {
			return err
		}
	}
	return h.answerConfig(w, r, node)
}

// storedSetting returns the value of a key, or "" if it is unknown or not set.
func storedSetting(c *control.Config, name string) string {
	if !c.IsSet(control.Name(name)) {
		return ""
	}
	return c.Get(control.Name(name)).String()
}

// createToken makes a bearer token for whoever signed the request with a secret key: a token begets
// no token, so that it cannot be prolonged.
func (h *Handler) createToken(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	var in api.TokenRequest
	if r.ContentLength > 0 {
		if err := readInto(r, &in); err != nil {
			return err
		}
	}
	who := askedOf(r).identity
	if who.Kind != auth.Header {
		return ais.Errorf(ais.Denied, "to create a token, sign the request with SigV4 in the Authorization header")
	}
	life := tokenLife
	if in.Life != "" {
		var err error
		if life, err = userinput.Duration(in.Life); err != nil {
			return ais.Errorf(ais.Invalid, "life: %w", err)
		}
	}
	if life <= 0 || life > tokenLifeMax {
		return ais.Errorf(ais.Invalid, "life %s: want more than 0, at most %s", control.FormatDuration(life), control.FormatDuration(tokenLifeMax))
	}
	expires := askedOf(r).at.Add(life)
	if end := askedOf(r).caller.Expiry(); !end.IsZero() && end.Before(expires) {
		expires = end
		warn(w, "the token ends with your credentials, at "+end.UTC().Format(time.RFC3339))
	}
	token, err := newToken(&h.config, who, expires)
	if err != nil {
		return err
	}
	return answer(w, http.StatusCreated, api.Token{Token: token, Expires: expires.UTC()})
}

func newToken(c *Config, who auth.Identity, expires time.Time) (string, error) {
	if who.Session == nil {
		cred, ok := c.Credentials.Secret(who.AccessKey)
		if !ok {
			return "", ais.NounErrorf(ais.Denied, ais.NounKey, "the access key no longer exists")
		}
		return auth.NewToken(cred, expires), nil
	}
	view := c.State.View()
	return auth.NewSessionBearer(view.Secrets().TicketKey, rand.Reader, who, expires)
}
