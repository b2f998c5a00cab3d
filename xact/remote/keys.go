package remote

import "strings"

// Keys are the secrets of a remote. They cannot be printed.
type Keys struct {
	Access, Secret string // empty if the remote is anonymous, or has a web identity
	Token          string // of a session
	ProxyLogin     string // USER:PASSWORD
}

// String hides the keys from logs.
func (Keys) String() string { return "(keys)" }

// GoString hides the keys from logs.
func (Keys) GoString() string { return "(keys)" }

func (k Keys) trimmed() Keys {
	return Keys{strings.TrimSpace(k.Access), strings.TrimSpace(k.Secret), strings.TrimSpace(k.Token), strings.TrimSpace(k.ProxyLogin)}
}

// encode returns what is sealed: a line for each field. Earlier releases read two, so the others are there only if one is set.
func (k Keys) encode() []byte {
	lines := []string{k.Access, k.Secret}
	if k.Token != "" || k.ProxyLogin != "" {
		lines = append(lines, k.Token, k.ProxyLogin)
	}
	return []byte(strings.Join(lines, "\n"))
}

func parseKeys(plain []byte) Keys {
	var lines [4]string
	copy(lines[:], strings.Split(string(plain), "\n"))
	return Keys{lines[0], lines[1], lines[2], lines[3]}
}
