package s3

import "github.com/ais/ais"

// versionIn is parseVersion for a key, which also knows the ids that an imported key had at its source.
func (r *request) versionIn(b *ais.Bucket, key, id string) (ais.VersionID, error) {
	v, err := parseVersion(id)
	if b == nil || err == nil && !v.IsNull() || err != nil && !isMissingVersion(err) {
		return v, err
	}
	imported, lookupErr := r.caller.ImportedVersion(b, key, id)
	if lookupErr != nil {
		return v, lookupErr
	}
	if imported != nil {
		return *imported, nil
	}
	return v, err
}
