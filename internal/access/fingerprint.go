package access

// KeyFingerprint returns what a credential that is derived from an access key records besides the key's name, which can
// be used again. It is "" for a nil user, and for a login, whose name cannot.
func (u *User) KeyFingerprint(accessKey string) string {
	if u == nil {
		return ""
	}
	return u.KeyFingerprints[accessKey]
}

// KeyReplaced reports whether an access key is another than the one whose fingerprint was recorded. Releases up to 0.3.0
// record none.
func (u *User) KeyReplaced(accessKey, fingerprint string) bool {
	return fingerprint != "" && fingerprint != u.KeyFingerprint(accessKey)
}
