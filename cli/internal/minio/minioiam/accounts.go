package minioiam

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/ais/ais/internal/policy/miniopolicy"
)

// serviceKeys returns the keys of the service accounts, by user.
func (e *Export) serviceKeys(p *Plan, o miniopolicy.Options) map[string][]Key {
	keys := map[string][]Key{}
	for _, name := range names(e.accounts) {
		a := e.accounts[name]
		_, isUser := e.users[a.Parent]
		if !isUser && (e.Root == "" || a.Parent != e.Root) {
			p.Note("key", name, "not imported: it belongs to %s, which is MinIO's root or an external identity", a.Parent)
			continue
		}
		o.OfRoot = !isUser
		key, losses, err := a.key(name, o)
		for _, loss := range losses {
			p.Note("key", name, "%s", loss)
		}
		if err != nil {
			p.Note("key", name, "not imported: %v", err)
			continue
		}
		keys[a.Parent] = append(keys[a.Parent], key)
	}
	return keys
}

func (a serviceAccount) key(name string, o miniopolicy.Options) (k Key, losses []string, err error) {
	k = Key{Access: name, Secret: a.SecretKey, Disabled: a.Status != "on" && a.Status != "enabled"}
	if a.SecretKey == "" {
		return k, nil, errors.New("the export has no secret key for it")
	}
	if k.Expires, err = a.expiry(); err != nil {
		return k, nil, err
	}
	if k.Expires != nil && !k.Expires.After(time.Now()) {
		return k, nil, errors.New("it has expired")
	}
	document, err := a.policy()
	if err != nil || document == nil {
		return k, nil, err
	}
	translated, losses, err := miniopolicy.Translate(document, o)
	switch {
	case err != nil:
		return k, nil, fmt.Errorf("its policy: %w", err)
	case translated == nil:
		return k, losses, errors.New("its policy allows nothing in ais")
	}
	k.Policy = &translated
	return k, losses, nil
}

// expiry returns the earlier of the two times that an export can have. MinIO writes the Unix epoch for never.
func (a serviceAccount) expiry() (end *time.Time, _ error) {
	if a.Expiration != nil && a.Expiration.Unix() > 0 {
		end = a.Expiration
	}
	claim, has := a.Claims["exp"]
	seconds, isNumber := claim.(float64)
	if has && !isNumber {
		return nil, errors.New("its expiry cannot be read")
	}
	if at := time.Unix(int64(seconds), 0).UTC(); seconds > 0 && (end == nil || at.Before(*end)) {
		end = &at
	}
	return end, nil
}

// policy returns nil for an account that has the permissions of its user.
func (a serviceAccount) policy() (json.RawMessage, error) {
	if len(a.SessionPolicy) > 0 && string(a.SessionPolicy) != "null" {
		return a.SessionPolicy, nil
	}
	claim, embedded := a.Claims["sessionPolicy"]
	if !embedded && a.Claims["sa-policy"] == "inherited-policy" {
		return nil, nil
	}
	text, _ := claim.(string)
	document, err := base64.StdEncoding.DecodeString(text)
	if err != nil || len(document) == 0 {
		return nil, errors.New("it has a policy of its own, which the export lacks")
	}
	return document, nil
}
