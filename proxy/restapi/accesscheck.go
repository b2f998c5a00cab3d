package restapi

import (
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
	"github.com/ais/ais/proxy/gate"
)

const (
	anonymousName = "anonymous"
	// sourceCredentials is AccessCheck.Source for a caller who would not pass authentication.
	sourceCredentials = "credentials"
)

func (h *Handler) checkAccess(w http.ResponseWriter, r *http.Request) error {
	query, err := readQuery(r, "user", "action", "bucket", "key", "context")
	if err != nil {
		return err
	}
	given, err := readContext(query.Get("context"))
	if err != nil {
		return err
	}
	who, err := h.findChecked(query.Get("user"))
	if err != nil {
		return err
	}
	inquiry := gate.Inquiry{Asker: askedOf(r).caller, User: who.user, Given: given}
	action, on, err := inquiry.Resolve(query.Get("action"), query.Get("bucket"), query.Get("key"))
	if err != nil {
		return err
	}
	if who.barred != "" {
		return answer(w, http.StatusOK, api.AccessCheck{User: who.name, Action: action, Source: sourceCredentials, By: "authentication: " + who.barred})
	}
	v, err := inquiry.Decide(action, on)
	if err != nil {
		return err
	}
	out := api.AccessCheck{Allowed: v.Allowed, User: who.name, Action: action, Source: string(v.Reason.Source), By: v.Reason.String()}
	switch {
	case v.Reason.Statement != nil:
		out.Statement = v.Reason.Statement.Text
	case v.Reason.Source == access.ByRestriction:
		out.By += ": " + v.Refusal.Error()
	case v.Reason.Source == access.ByDefault && v.Allowed:
		out.By = "default: no policy denies it"
	}
	for _, c := range v.Conditions {
		out.Conditions = append(out.Conditions, api.ConditionValue(c))
	}
	warn(w, who.warnings...)
	return answer(w, http.StatusOK, out)
}

// readContext reads condition keys in the form of a query. An empty value makes a key absent.
func readContext(text string) (map[string][]string, error) {
	pairs, err := url.ParseQuery(text)
	if err != nil {
		return nil, ais.Errorf(ais.Invalid, "context: %w", err)
	}
	given := map[string][]string{}
	for written, values := range pairs {
		key := strings.ToLower(written)
		for _, value := range values {
			if err := checkContextValue(key, value); err != nil {
				return nil, err
			}
			given[key] = append(given[key], gate.One(value)...)
		}
	}
	return given, nil
}

// checkContextValue refuses what no request can have, because it would silently fail every comparison.
func checkContextValue(key, value string) error {
	if !policy.KnownKey(key) {
		return ais.Errorf(ais.Invalid, "unknown condition key %.100q", key)
	}
	var want string
	switch key {
	case "aws:sourceip":
		if _, err := netip.ParseAddr(value); err != nil {
			want = "an IP address"
		}
	case "aws:securetransport":
		if value != "true" && value != "false" {
			want = "true or false"
		}
	case "aws:currenttime":
		if _, err := time.Parse(time.RFC3339, value); err != nil {
			want = "a time such as 2030-01-31T12:00:00Z"
		}
	}
	if want != "" {
		return ais.Errorf(ais.Invalid, "%s=%.100q: want %s", key, value, want)
	}
	return nil
}

// checkedUser is whom an access check is about.
type checkedUser struct {
	name     string
	user     *access.User // nil for an anonymous caller
	barred   string       // why no request of theirs is authenticated
	warnings []string
}

// findChecked resolves a user, an access key, or the anonymous caller, in this order.
func (h *Handler) findChecked(name string) (checkedUser, error) {
	view := h.config.State.View()
	record, err := control.FindUser(view, name)
	key, isKey := view.Key(name)
	switch {
	case err == nil:
		return h.checkedByName(record)
	case isKey:
		credential, works := h.config.Credentials.Secret(name)
		if !works {
			return checkedUser{name: "key " + key.AccessKey, barred: "the access key has expired, or it, its parent or its user is disabled"}, nil
		}
		return checkedUser{name: credential.User.Name, user: credential.User}, nil
	case name == "*" || name == anonymousName:
		return checkedUser{name: anonymousName}, nil
	}
	return checkedUser{}, err
}

func (h *Handler) checkedByName(record *control.User) (checkedUser, error) {
	u, err := h.rightsOf(record)
	if err != nil {
		return checkedUser{}, err
	}
	who := checkedUser{name: u.Name, user: u}
	signsOn := access.IsExternal(u.Name)
	switch {
	case u.Disabled:
		who.barred = "the user is disabled"
	case signsOn && len(record.Groups)+len(record.Policies) == 0:
		who.barred = "no rule of the identity provider matches the last known claims of the user"
	case signsOn:
		who.warnings = []string{"the answer follows the claims of the user's last sign-in"}
	case len(u.AccessKeys) == 0:
		who.warnings = []string{u.Name + " has no enabled access key"}
	}
	return who, nil
}

// rightsOf returns a user as requests see it.
func (h *Handler) rightsOf(record *control.User) (*access.User, error) {
	u, ok := h.config.Users.User(record.ID)
	if !ok {
		return nil, ais.NounErrorf(ais.NotFound, ais.NounUser, "user %q has just been removed", record.Name)
	}
	return u, nil
}
