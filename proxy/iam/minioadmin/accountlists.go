package minioadmin

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/policy/miniopolicy"
	"github.com/ais/ais/proxy/accounts"
)

type accountInfo struct {
	AccessKey     string    `json:"accessKey"`
	ParentUser    string    `json:"parentUser"`
	AccountStatus string    `json:"accountStatus"`
	ImpliedPolicy bool      `json:"impliedPolicy"`
	Name          string    `json:"name,omitempty"`
	Description   string    `json:"description,omitempty"`
	Expiration    time.Time `json:"expiration"`
}

// showExpiry returns the Unix epoch for a key that never expires, or is gone.
func showExpiry(k *control.Key) time.Time {
	if k == nil {
		return time.Unix(0, 0).UTC()
	}
	return time.UnixMilli(k.ExpiryUnix).UTC()
}

func (r *request) showAccount(v *control.View, k *control.Key) accountInfo {
	info := accountInfo{AccessKey: k.AccessKey, ParentUser: r.shownUser(v, k.User), AccountStatus: "on", ImpliedPolicy: k.Policy == "",
		Name: k.Account.Name, Description: k.Account.Description, Expiration: showExpiry(k)}
	if k.Disabled {
		info.AccountStatus = "off"
	}
	return info
}

func describeAccount(r *request) (any, error) {
	v := r.view()
	k, err := r.namedAccount(v, viewsUsers)
	if err != nil {
		return nil, err
	}
	if err := r.accounts.AllowListKeys(r.call, k.User); err != nil {
		return nil, err
	}
	out := struct {
		accountInfo
		Expiration   *time.Time `json:"expiration,omitempty"` // here, never is no time at all
		Policy       string     `json:"policy"`
		UserType     string     `json:"userType"`
		UserProvider string     `json:"userProvider"`
	}{accountInfo: r.showAccount(v, k), Policy: cmp.Or(k.Account.Source, k.Policy), UserType: "Service Account", UserProvider: "builtin"}
	out.Expiration = expiryOf(&out.accountInfo.Expiration)
	if k.Policy == "" {
		out.Policy, err = r.impliedPolicy(v, k.User)
	}
	return out, err
}

// impliedPolicy joins the policies of a user. It has no statements for a caller who may not read them.
func (r *request) impliedPolicy(v *control.View, user string) (string, error) {
	statements := []json.RawMessage{}
	if u, ok := v.User(user); ok && r.accounts.AllowRead(r.call, accounts.User, user) == nil {
		for _, p := range control.PoliciesOf(v, u) {
			statements = append(statements, statementsOf(shownDocument(v, u, p))...)
		}
	}
	text, err := json.Marshal(map[string]any{"Version": "2012-10-17", "Statement": statements})
	return string(text), err
}

func shownDocument(v *control.View, u *control.User, p control.AttachedPolicy) string {
	switch {
	case isStandIn(u) && p.Name == standInPolicy:
		return miniopolicy.BuiltIn["consoleAdmin"]
	case p.Inline:
		return p.Document
	}
	return sourceOf(v, shownName(v, p.Name))
}

// statementsOf takes a stored document, whose Statement is a list or a single one.
func statementsOf(document string) (statements []json.RawMessage) {
	var parsed struct{ Statement json.RawMessage }
	if json.Unmarshal([]byte(document), &parsed) != nil || len(parsed.Statement) == 0 {
		return nil
	}
	if json.Unmarshal(parsed.Statement, &statements) != nil {
		return []json.RawMessage{parsed.Statement}
	}
	return statements
}

// accountsOf returns the service accounts of some users, in one pass over the keys.
func (r *request) accountsOf(v *control.View, users []string) map[string][]accountInfo {
	byUser := map[string][]accountInfo{}
	for _, user := range users {
		byUser[user] = []accountInfo{}
	}
	for _, k := range v.Keys() {
		if listed, wanted := byUser[k.User]; wanted && isAccount(k) {
			byUser[k.User] = append(listed, r.showAccount(v, k))
		}
	}
	return byUser
}

// listedUser resolves a name, and allows listing the keys of that user.
func (r *request) listedUser(name string) (string, error) {
	user, err := r.accountUser(name, viewsUsers)
	if err != nil {
		return "", err
	}
	return user, r.accounts.AllowListKeys(r.call, user)
}

func listAccounts(r *request) (any, error) {
	user, err := r.listedUser(r.Form.Get("user"))
	if err != nil {
		return nil, err
	}
	return map[string]any{"accounts": r.accountsOf(r.view(), []string{user})[user]}, nil
}

// listAccountsByUser lists no temporary credentials, because ais stores none.
func listAccountsByUser(r *request) (any, error) {
	listType := r.Form.Get("listType")
	if !slices.Contains([]string{"all", "svcacc-only", "sts-only", "users-only"}, listType) {
		return nil, ais.Errorf(ais.Invalid, "listType %.40q: want all, svcacc-only, sts-only or users-only", listType)
	}
	v := r.view()
	users, err := r.listedUsers(v)
	if err != nil {
		return nil, err
	}
	shown := map[string]any{}
	for user, listed := range r.accountsOf(v, users) {
		switch {
		case listType == "users-only":
			listed = nil
		case listType == "sts-only", listType == "svcacc-only" && len(listed) == 0:
			continue
		}
		shown[r.shownUser(v, user)] = map[string]any{"serviceAccounts": listed, "stsKeys": nil}
	}
	return shown, nil
}

func (r *request) listedUsers(v *control.View) (users []string, err error) {
	if r.Form.Get("all") == "true" {
		if viewsUsers(r) != nil { // after exactly this message, mc asks for the caller's own keys
			return nil, accessDenied.errorf(deniedText)
		}
		for _, u := range allUsers(v) {
			users = append(users, u.Name)
		}
		users = with(users, standInName)
		return users, r.accounts.AllowList(r.call, accounts.User, users)
	}
	names := slices.Compact(slices.Sorted(slices.Values(r.Form["users"])))
	if len(names) == 0 {
		names = []string{""}
	}
	for _, name := range names {
		user, err := r.listedUser(name)
		if err != nil {
			return nil, err
		}
		users = append(users, user)
	}
	return users, nil
}
