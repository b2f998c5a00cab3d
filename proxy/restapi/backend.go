package restapi

import (
	"context"
	"maps"
	"strconv"
	"strings"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/userinput"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/xact/remote"
)

// Caches answers what the control state does not hold about cached buckets.
type Caches interface {
	Figures(ctx context.Context, b *ais.Bucket) ais.CacheFigures
}

// backendPrefixMax leaves room for the keys below it.
const backendPrefixMax = 512

func showMaxAge(b *ais.Bucket) string {
	switch age := b.BackendMaxAge(); {
	case !b.Cached():
		return ""
	case age == ais.BackendAgeUnlimited:
		return "none"
	default:
		return control.FormatDuration(age)
	}
}

// setMaxAge takes the empty text for the default, so that a form or a manifest that leaves the age out trusts no copy.
func setMaxAge(b *ais.Bucket, text string) error {
	delete(b.Properties, ais.PropertyBackendMaxAge)
	age, err := userinput.Duration(text)
	switch unlimited := userinput.Off(text); {
	case text == "", unlimited && !b.Cached():
		return nil
	case unlimited:
		age = ais.BackendAgeUnlimited
	case err != nil:
		return ais.Errorf(ais.Invalid, "backend_max_age %.40q: want a duration such as 10m, 0s to check on every read, or none to trust copies for ever", text)
	}
	b.Properties[ais.PropertyBackendMaxAge] = strconv.FormatInt(age.Milliseconds(), 10)
	return nil
}

func cacheFigures(ctx context.Context, caches Caches, b *ais.Bucket) *api.CacheFigures {
	if !b.Cached() {
		return nil
	}
	return new(api.CacheFigures(caches.Figures(ctx, b)))
}

// setBackend applies the properties of a cache that the change names.
func setBackend(c *api.BucketChange, caller *gate.Caller, view *control.View, b *ais.Bucket) error {
	if c.Backend == nil && c.BackendSize == nil && c.BackendMaxAge == nil {
		return nil
	}
	if caller.AllowAsRoot(b) != nil { // before anything is said about the remotes
		return ais.NounErrorf(ais.Denied, ais.NounKey, "only a root key or the policy admin may change the backend of a bucket")
	}
	properties := map[string]string{} // others read b.Properties
	maps.Copy(properties, b.Properties)
	b.Properties = properties
	if c.Backend != nil {
		location, err := readBackend(view, strings.TrimSpace(*c.Backend))
		if err != nil {
			return err
		}
		if properties[ais.PropertyBackend] = location; location == "" {
			delete(properties, ais.PropertyBackend)
			delete(properties, ais.PropertyBackendSize)
			delete(properties, ais.PropertyBackendMaxAge)
		}
	}
	if size := c.BackendSize; size != nil {
		if *size < 0 {
			return ais.Errorf(ais.Invalid, "backend_size %d: want a positive limit, or 0 for none", *size)
		}
		if delete(properties, ais.PropertyBackendSize); *size > 0 {
			properties[ais.PropertyBackendSize] = strconv.FormatInt(*size, 10)
		}
	}
	if text := c.BackendMaxAge; text != nil {
		if err := setMaxAge(b, strings.TrimSpace(*text)); err != nil {
			return err
		}
	}
	if !b.Cached() && (properties[ais.PropertyBackendMaxAge] != "" || b.BackendSize() > 0) {
		return ais.Errorf(ais.Invalid, "backend_size and backend_max_age need a backend, and bucket %q has none", b.Name)
	}
	return nil
}

func readBackend(view *control.View, text string) (string, error) {
	if text == "" {
		return "", nil
	}
	at, err := remote.ParseLocation(text)
	if err != nil {
		return "", err
	}
	if at.Prefix != "" && (len(at.Prefix) > backendPrefixMax || ais.CheckName(at.Prefix) != nil || remote.Ambiguous(at.Prefix)) {
		return "", ais.Errorf(ais.Invalid, "backend: the prefix may have %d bytes, and no empty, . or .. segment", backendPrefixMax)
	}
	if _, err := view.Remote(at.Remote); err != nil {
		return "", ais.NounErrorf(ais.Invalid, control.NounRemote, "%w: define it with 'ais remote add'", err)
	}
	return strings.TrimSuffix(at.String(), "/"), nil
}

// checkBackend checks the settings of a cached bucket. One whose backend changes must hold nothing: objects would be taken
// for copies, or copies for objects.
func (h *Handler) checkBackend(ctx context.Context, caller *gate.Caller, old, b *ais.Bucket, force bool) error {
	if err := control.CheckBackend(b); err != nil || b.Backend() == old.Backend() {
		return err
	}
	switch empty, err := caller.HoldsNothing(old); {
	case err != nil:
		return err
	case !empty && old.Cached():
		return ais.Errorf(ais.Exists, "bucket %q holds copies or open uploads: stop its readers, run 'ais start evict %s', and abort the uploads", old.Name, old.Name)
	case !empty:
		return ais.Errorf(ais.Exists, "bucket %q is not empty: only an empty bucket can get a backend", old.Name)
	case force || !b.Cached():
		return nil
	}
	at, err := remote.ParseLocation(b.Backend() + "/")
	if err != nil {
		return err
	}
	return h.probe(ctx, at)
}
