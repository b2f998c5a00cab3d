package control

import (
	"slices"
	"strings"
)

// SplitSecrets returns the state without the secrets that it holds as plain text, and the commands that put them back.
// Secrets that the state holds sealed stay in it. Job errors that quote a URL are dropped, because a webhook's URL can
// contain a token.
func (v *View) SplitSecrets() (public *View, secrets []Command) {
	rest, settings := SplitSecretSettings(v)
	next := *rest
	next.secrets, next.keys = nil, nil
	if v.secrets != nil {
		secrets = append(secrets, ClusterSecrets{*v.secrets})
	}
	for _, k := range v.keys {
		if k.Secret == "" {
			next.keys = append(next.keys, k)
		} else {
			secrets = append(secrets, KeyPut{Key: *k})
		}
	}
	next.usage = rest.usageAfter(&next)
	return &next, append(secrets, settings...)
}

// SplitSecretSettings is SplitSecrets for the settings alone, such as the passwords of brokers.
func SplitSecretSettings(v *View) (public *View, secrets []Command) {
	next := *v
	for i := range settings {
		name := string(settings[i].Name)
		if value, ok := v.set[""][name]; ok && settings[i].secret {
			secrets = append(secrets, ConfigSet{Values: map[string]string{name: value}})
			_, _ = ConfigUnset{Names: []string{name}}.apply(&next, 0) // never refused
		}
	}
	next.xactions = slices.Clone(v.xactions)
	for i, x := range next.xactions {
		if strings.Contains(x.Error, "://") {
			redacted := *x
			redacted.Error = "(error not kept in this copy)"
			next.xactions[i] = &redacted
		}
	}
	next.usage = v.usageAfter(&next)
	return &next, secrets
}
