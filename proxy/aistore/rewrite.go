package aistore

import (
	"cmp"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/kms"
	"github.com/ais/ais/internal/sse"
	"github.com/ais/ais/proxy/gate"
)

// revision is how an object differs from the one that it replaces.
type revision struct {
	tail     *scratchFile                    // follows the old content. With it, the object need not exist
	sum      *checksum                       // of the new content; may be nil
	metadata func(old []ais.Pair) []ais.Pair // may be nil
}

// rewrite replaces an object, unless somebody else writes it meanwhile. It reports whether the object may have changed.
func (r *request) rewrite(on gate.Resource, change revision) (changed bool, err error) {
	put := &ais.PutRequest{Bucket: on.Bucket, Name: on.Key, Body: strings.NewReader("")}
	var kept ais.Attributes
	on.Latest = true // the backend of a cached bucket evaluates the condition
	old, err := r.open(on, "")
	switch {
	case ais.IsKind(err, ais.NotFound) && change.tail != nil:
		put.Condition.IfNoneMatchAny = true
	case err != nil:
		return false, err
	default:
		defer func() { _ = old.Close() }() // it was only read
		o := old.Object()
		if err := r.checkProtection(on.Bucket, o.Attributes.Encryption); err != nil {
			return false, err
		}
		head, end, err := r.readOld(on.Bucket, old)
		if err != nil {
			return false, err
		}
		defer end()
		put.Size = o.Size
		put.Body = head
		put.Condition.IfMatch = []ais.ETag{o.Attributes.ETag}
		kept = keptAttributes(&o.Attributes)
	}
	if change.tail != nil {
		put.Size += change.tail.size
		put.Body = io.MultiReader(put.Body, change.tail.content())
	}
	if change.metadata != nil {
		kept.User = change.metadata(kept.User)
		if err := checkMetadata(kept.User); err != nil {
			return false, err
		}
	}
	err = r.store(put, kept, change.sum, nothingToFinish)
	if ais.IsKind(err, ais.NotFound) && ais.NounOf(err) != ais.NounBucket {
		err = ais.Errorf(ais.Precondition, "the object was deleted meanwhile")
	}
	return !ais.IsKind(err, ais.Precondition) && !ais.IsKind(err, ais.StaleMap), err
}

// checkProtection refuses to take an object out of its envelope if the bucket's default, which the new one gets, is weaker.
func (r *request) checkProtection(b *ais.Bucket, envelope []byte) error {
	if len(envelope) == 0 {
		return nil
	}
	if b.Properties["encryption"] == "" {
		return ais.Errorf(ais.Invalid, "the change would store the object unencrypted, because its bucket has no default encryption")
	}
	old, err := sse.Decode(envelope)
	if err != nil || old.Root < kms.FirstNumber {
		return err
	}
	if envelope, err = r.Envelopes.NewEnvelope(r.context(), b, false, true); err != nil {
		return err
	}
	next, err := sse.Decode(envelope)
	if err != nil {
		return err
	}
	sameName := next.Root >= kms.FirstNumber && kms.Name(next.KeyID) == kms.Name(old.KeyID) // a key gets a further root at each rotation
	if next.Root != old.Root && !sameName {
		return ais.Errorf(ais.Invalid, "the change would take the object from its KMS key %q, because that is not the default of its bucket", old.KeyID)
	}
	return nil
}

// readOld returns the content of the object that is being replaced. The caller calls end before it closes old.
func (r *request) readOld(b *ais.Bucket, old ais.ObjectReader) (content io.Reader, end func(), err error) {
	if !b.Cached() {
		content, end = r.pipe(old)
		return content, end, nil
	}
	// MinIO does not take the body of a conditional write while the same key is being downloaded.
	file, err := r.Scratch.create()
	if err != nil {
		return nil, nil, err
	}
	end = func() { _ = file.Close() } // it was only a copy
	if err := old.WriteRange(r.context(), file, 0, old.Object().Size); err != nil {
		end()
		return nil, nil, err
	}
	return file.content(), end, nil
}

// setMetadata writes a new version, because the metadata of a stored one never changes.
func (r *request) setMetadata(on gate.Resource) error {
	var m struct{ Value map[string]string }
	replace, err := r.flag("set-new-custom")
	if err = cmp.Or(err, r.readMessage(&m, messageBytesMax)); err != nil {
		return err
	}
	if len(m.Value) == 0 && !replace {
		return ais.Errorf(ais.Invalid, "the request has no metadata")
	}
	var given []ais.Pair
	for _, name := range slices.Sorted(maps.Keys(m.Value)) {
		given = append(given, ais.Pair{Name: strings.ToLower(name), Value: m.Value[name]})
	}
	if err := r.caller.Precheck(gate.PutObject, on); err != nil {
		return err
	}
	_, err = r.rewrite(on, revision{metadata: func(old []ais.Pair) []ais.Pair {
		kept := slices.DeleteFunc(slices.Clone(old), func(p ais.Pair) bool {
			return replace || slices.ContainsFunc(given, func(g ais.Pair) bool { return g.Name == p.Name })
		})
		return append(kept, given...)
	}})
	return err
}
