package minioadmin

import (
	"cmp"
	"encoding/json"
	"regexp"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy/miniopolicy"
)

// isAccount reports whether an access key is a service account.
func isAccount(k *control.Key) bool { return !k.Root && k.User != "" && k.AccessKey != k.User }

// missingAccount has the text by which Terraform's provider recognizes a removed account.
func missingAccount() error {
	return noSuchAccount.errorf("The specified service account is not found (Specified service account does not exist)")
}

// accountUser resolves whose service accounts a request means; "" is the caller. Only a caller whom mayNameOthers allows
// learns which other users exist.
func (r *request) accountUser(name string, mayNameOthers func(*request) error) (string, error) {
	self := r.Identity.User
	if !self.Root && (name == "" || name == self.Name) {
		return self.Name, nil
	}
	if err := mayNameOthers(r); err != nil {
		return "", err
	}
	if name == "" || meansRoot(r.view(), name) {
		return standInName, nil
	}
	_, err := findUser(r.view(), name)
	return name, err
}

// expiryOf returns nil for the times that mean never.
func expiryOf(t *time.Time) *time.Time {
	if t == nil || t.Unix() <= 0 {
		return nil
	}
	return t
}

// The forms of the keys that mc generates when its user chooses none.
var (
	generatedID     = regexp.MustCompile(`^[0-9A-Z]{20}$`)
	generatedSecret = regexp.MustCompile(`^[0-9A-Za-z+]{40}$`)
)

func addAccount(r *request) (any, error) {
	var in struct {
		TargetUser, AccessKey, SecretKey string
		Name, Description, Comment       string // older clients send Comment
		Policy                           json.RawMessage
		Expiration                       *time.Time
	}
	if err := r.read(&in); err != nil {
		return nil, err
	}
	r.auditParameter("user", in.TargetUser)
	r.auditDocument(in.Policy)
	user, err := r.accountUser(in.TargetUser, administers)
	if err != nil {
		return nil, err
	}
	key := api.AccessKeyCreate{User: user, AccessKey: in.AccessKey, SecretKey: in.SecretKey, Expires: expiryOf(in.Expiration)}
	mayChoose := r.admin && !access.IsExternal(user)
	if !mayChoose && generatedID.MatchString(key.AccessKey) && generatedSecret.MatchString(key.SecretKey) {
		// Only an administrator may choose a key. mc always sends one, and displays that of the reply.
		key.AccessKey = ""
		key.SecretKey = ""
	}
	if _, isUser := r.view().User(key.AccessKey); isUser && r.admin {
		return nil, ais.Errorf(ais.Invalid, "access key %q is the name of a user", key.AccessKey)
	}
	limit, err := r.translateLimit(in.Policy, user)
	if err != nil {
		return nil, err
	}
	if limit.document != "" {
		key.Policy = new(json.RawMessage(limit.document))
	}
	account := control.ServiceAccount{Name: in.Name, Description: cmp.Or(in.Description, in.Comment), Source: limit.source}
	if user == standInName && user != r.Identity.User.Name {
		if err := r.createStandIn(); err != nil {
			return nil, err
		}
	}
	made, err := r.accounts.CreateKey(r.call, key, account)
	if err != nil {
		return nil, err
	}
	r.auditNewKey(made.AccessKey)
	r.logLosses(limit, "key", made.AccessKey)
	stored, _ := r.view().Key(made.AccessKey)
	return map[string]any{"credentials": map[string]any{"accessKey": made.AccessKey, "secretKey": made.SecretKey, "expiration": showExpiry(stored)}}, nil
}

// translateLimit translates the policy of a user's service account. As in MinIO, a blank one is no limit.
func (r *request) translateLimit(document []byte, user string) (translated, error) {
	if miniopolicy.IsBlank(document) {
		return translated{}, nil
	}
	o := r.policyOptions()
	o.OfRoot = user == standInName
	return r.translate(document, o)
}

// namedAccount returns the service account in the query. Only a caller whom mayNameOthers allows learns which keys of other
// users exist.
func (r *request) namedAccount(v *control.View, mayNameOthers func(*request) error) (*control.Key, error) {
	id, err := r.parameter("accessKey")
	if err != nil {
		return nil, err
	}
	k, ok := v.Key(id)
	if !ok || k.User != r.Identity.User.Name {
		if err := mayNameOthers(r); err != nil {
			return nil, err
		}
	}
	if !ok || !isAccount(k) {
		return nil, missingAccount()
	}
	return k, nil
}

// accountChange leaves alone what it does not name.
type accountChange struct {
	NewStatus, NewSecretKey string
	NewName, NewDescription string
	NewPolicy               json.RawMessage
	NewExpiration           *time.Time
}

func isGiven(field json.RawMessage) bool { return len(field) > 0 && string(field) != "null" }

// switchesOnly reports whether the change is one that the key's own user may make.
func (c *accountChange) switchesOnly() bool {
	return c.NewSecretKey+c.NewName+c.NewDescription == "" && !isGiven(c.NewPolicy) && c.NewExpiration == nil
}

// accountStatuses says which values of NewStatus disable a key.
var accountStatuses = map[string]bool{"on": false, enabled: false, "off": true, disabled: true}

func updateAccount(r *request) error {
	var in accountChange
	if err := r.read(&in); err != nil {
		return err
	}
	r.auditAccountChange(&in)
	k, err := r.namedAccount(r.view(), administers)
	if err != nil {
		return err
	}
	off, switches := accountStatuses[in.NewStatus]
	if !switches && in.NewStatus != "" {
		return ais.Errorf(ais.Invalid, "status %.40q: want on or off", in.NewStatus)
	}
	if !in.switchesOnly() {
		if err := r.changeAccount(&in, k.User); err != nil {
			return err
		}
	}
	if !switches {
		return nil
	}
	return r.switchKey(k.AccessKey, off)
}

func (r *request) auditAccountChange(in *accountChange) {
	r.auditParameter("status", in.NewStatus)
	r.auditDocument(in.NewPolicy)
	if in.NewSecretKey != "" {
		r.auditParameter("newSecret", "true")
	}
	if in.NewExpiration != nil {
		r.auditParameter("expiration", in.NewExpiration.Format(time.RFC3339))
	}
}

func (r *request) changeAccount(in *accountChange, user string) error {
	if err := administers(r); err != nil {
		return err
	}
	limit, err := r.translateLimit(in.NewPolicy, user)
	if err != nil {
		return err
	}
	var expiryUnix int64
	if end := expiryOf(in.NewExpiration); end != nil {
		if !end.After(r.now()) {
			return ais.Errorf(ais.Invalid, "the expiry %s is in the past", end.UTC().Format(time.RFC3339))
		}
		expiryUnix = end.UnixMilli()
	}
	err = r.edit(func(v *control.View) error {
		old, err := r.namedAccount(v, administers)
		if err != nil {
			return err
		}
		k := *old
		k.Account.Name = cmp.Or(in.NewName, k.Account.Name)
		k.Account.Description = cmp.Or(in.NewDescription, k.Account.Description)
		if isGiven(in.NewPolicy) {
			k.Policy = limit.document
			k.Account.Source = limit.source
		}
		if in.NewExpiration != nil {
			k.ExpiryUnix = expiryUnix
		}
		return r.replaceKey(old, k, in.NewSecretKey)
	})
	if err == nil {
		r.logLosses(limit, "key", r.Form.Get("accessKey"))
	}
	return err
}

func deleteAccount(r *request) error {
	k, err := r.namedAccount(r.view(), administers)
	if err != nil {
		return err
	}
	return r.accounts.DeleteKey(r.call, k.AccessKey, nil)
}
