package miniodrive

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"strings"
	"time"

	"github.com/ais/ais/internal/policy/miniopolicy"
)

const (
	usersFolder = SystemFolder + "/config/iam"
	usersMax    = 256 << 20 // bytes of all their files
)

// userFiles says which file of an export has the objects with a prefix and a suffix. Temporary keys are in none.
var userFiles = [...]struct {
	prefix, suffix, file string
	convert              func(*record) any
}{
	{"users/", "/identity.json", "users.json", (*record).user},
	{"service-accounts/", "/identity.json", "svcaccts.json", (*record).serviceAccount},
	{"groups/", "/members.json", "groups.json", (*record).whole},
	{"policies/", "/policy.json", "policies.json", (*record).policy},
	{"policydb/users/", ".json", "user_mappings.json", (*record).whole},
	{"policydb/groups/", ".json", "group_mappings.json", (*record).whole},
	{"policydb/sts-users/", ".json", "stsuser_mappings.json", (*record).whole},
}

// record is any of those objects.
type record struct {
	Credentials struct {
		SecretKey, SessionToken, Status, ParentUser string
		Expiration                                  *time.Time
	}
	Policy        json.RawMessage
	RevokedBefore time.Time // only in Silo

	text json.RawMessage
}

// users returns the files that 'mc admin cluster iam export' would write.
func (d *Drive) users() (map[string][]byte, error) {
	entries := map[string]map[string]any{}
	for _, kind := range userFiles {
		entries[kind.file] = map[string]any{}
	}
	for name, document := range miniopolicy.BuiltIn { // the drive has one of these only if it was changed
		entries["policies.json"][name] = json.RawMessage(document)
	}
	total := 0
	for _, kind := range userFiles {
		for cursor := d.list(usersFolder, kind.prefix, ""); ; {
			o, err := cursor.Next()
			if err != nil {
				return nil, d.refuseDamaged("a user, group or policy", err)
			}
			if o == nil {
				break
			}
			name, matches := strings.CutSuffix(strings.TrimPrefix(o.Key, kind.prefix), kind.suffix)
			if !matches {
				continue
			}
			r, err := d.record(o)
			if err != nil {
				return nil, err
			}
			total += len(r.text)
			if total > usersMax {
				return nil, d.refuse("its users and policies have more than %d MiB", usersMax>>20)
			}
			entries[kind.file][name] = kind.convert(r)
		}
	}
	files := map[string][]byte{}
	for file, byName := range entries {
		text, err := json.Marshal(byName)
		if err != nil {
			return nil, err
		}
		files[file] = text
	}
	return files, nil
}

func (d *Drive) record(o *Object) (*record, error) {
	text, err := d.content(o)
	if err == nil && len(text) == 0 {
		err = errors.New("it is empty")
	}
	if err != nil {
		return nil, d.refuseDamaged(o.Key, err)
	}
	r := &record{text: text}
	return r, d.decodeJSON(o.Key, text, r)
}

func (r *record) whole() any { return r.text }

func (r *record) policy() any {
	if r.Policy == nil { // the oldest form is the document alone
		return r.text
	}
	return r.Policy
}

func (r *record) user() any {
	status := "disabled"
	if r.Credentials.Status == "on" || r.Credentials.Status == "enabled" {
		status = "enabled"
	}
	user := map[string]any{"secretKey": r.Credentials.SecretKey, "status": status}
	if !r.RevokedBefore.IsZero() {
		user["revokedBefore"] = r.RevokedBefore
	}
	return user
}

// serviceAccount has the account's policy in its claims. Without readable claims it is not imported.
func (r *record) serviceAccount() any {
	c := &r.Credentials
	var claims map[string]any
	if token := strings.Split(c.SessionToken, "."); len(token) == 3 {
		text, err := base64.RawURLEncoding.DecodeString(token[1])
		if err != nil || json.Unmarshal(text, &claims) != nil {
			claims = nil
		}
	}
	return map[string]any{"parent": c.ParentUser, "secretKey": c.SecretKey, "status": c.Status, "expiration": c.Expiration, "claims": claims}
}
