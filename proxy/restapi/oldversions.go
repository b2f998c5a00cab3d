package restapi

import "github.com/ais/ais"

// readVersion sets the version of a request. The id may be one that an imported key had at its source.
func (r *objectRequest) readVersion(id string) error {
	v, err := ais.ParseVersionID(id)
	r.version = &v
	if id == "" || err == nil && !v.IsNull() {
		return err
	}
	imported, lookupErr := r.who.caller.ImportedVersion(r.bucket, r.name, id)
	if imported == nil && lookupErr == nil {
		return err
	}
	r.version = imported
	return lookupErr
}
