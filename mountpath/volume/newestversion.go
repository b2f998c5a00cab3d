package volume

import "github.com/ais/ais"

// Newest returns the newest version of the name, which may be a delete marker, or nil if there is none.
func (t *Tx) Newest() (*ais.Object, error) {
	r, _, err := t.s.lookup(t.bucket, t.name, nil)
	switch {
	case err == nil, ais.NounOf(err) == ais.NounMarker:
		return r.object(t.bucket, t.name), nil
	case ais.IsKind(err, ais.NotFound) && ais.NounOf(err) == ais.NounObject:
		return nil, nil
	}
	return nil, err
}
