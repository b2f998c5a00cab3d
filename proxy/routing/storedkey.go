package routing

import "github.com/ais/ais/proxy/gate"

// StoredKey implements proxy.Config.StoredKey.
func (p Places) StoredKey(bucket, key string) string {
	b, ok := p.state.View().Readable(bucket)
	if !ok {
		return key
	}
	return gate.StoredKey(b, key)
}
