package access

import "strings"

// LoginPrefix begins the key of a login, which stands in for the access key of an identity provider's user. No access
// key has a slash.
const LoginPrefix = "login/"

// IsLogin reports whether a key is that of a login.
func IsLogin(key string) bool { return strings.HasPrefix(key, LoginPrefix) }

// ExternalName returns the name of an identity provider's user. No other user's name has a colon.
func ExternalName(provider, name string) string { return provider + ":" + name }

// IsExternal reports whether a user's name is one that ExternalName returns.
func IsExternal(name string) bool { return strings.Contains(name, ":") }
