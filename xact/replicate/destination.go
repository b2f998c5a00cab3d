package replicate

import (
	"context"
	"maps"
	"net/http/httptrace"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/remote"
	"github.com/ais/ais/xact/replicate/sitelink"
)

// destination is where the copies are. Its methods take local keys, and return errors that have a kind.
type destination struct {
	remote.Bucket
	at    remote.Location
	trace *httptrace.ClientTrace // counts the writes that get no answer
	// literal is probeLiteral, asked once for a batch.
	literal func() (bool, error)
}

func (d destination) key(name string) string { return d.at.Prefix + name }

func (d destination) link() *sitelink.Link { return &sitelink.Link{Bucket: d.Bucket} }

// vouching returns an ais destination that does not apply the policy of bucket b a second time. Under a prefix the same
// policy means other keys.
func (d destination) vouching(v *control.View, b *ais.Bucket) destination {
	if peer, _ := PeerOf(v, b); peer != 0 && d.at.Prefix == "" {
		d.Bucket = d.Noting(sitelink.PolicyParameter, sitelink.PolicyOf(b))
	}
	return d
}

// probe returns nil if the destination can be listed, or if what denies that may be a policy that bucket b shares.
func (d destination) probe(ctx context.Context, b *ais.Bucket) error {
	err := d.Probe(ctx, d.at.Prefix)
	if policy := sitelink.PolicyOf(b); policy != "" && ais.NounOf(err) == remote.NounDenied {
		if theirs, _ := d.link().Status(ctx); theirs.Policy == policy { // it is zero after an error
			return nil
		}
	}
	return err
}

// writing returns the context for a request that changes an object.
func (d destination) writing(ctx context.Context) context.Context {
	return httptrace.WithClientTrace(ctx, d.trace)
}

// stat returns nil if there is no copy.
func (d destination) stat(ctx context.Context, name string) (*copied, error) {
	o, err := d.Stat(ctx, d.key(name), remote.Read{})
	if remote.VerdictOf(err) == remote.Absent {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return &copied{size: o.Size, etag: o.ETag, header: o.Header, mark: markOf(o.Header)}, nil
}

// remove deletes a copy, or one version of it unless version is "".
func (d destination) remove(ctx context.Context, name, version string) error {
	if err := d.checkKey(name); err != nil {
		return err
	}
	return d.DeleteVersion(d.writing(ctx), d.key(name), version)
}

// hasTags reports whether a copy has the tags of its object.
func (d destination) hasTags(ctx context.Context, o *object) (bool, error) {
	have, err := d.Tags(ctx, d.key(o.Name), "")
	if ais.NounOf(err) == remote.NounUnsupported && len(o.tags) == 0 {
		return true, nil
	}
	return maps.Equal(have, o.tags), err
}

// list returns the entries that follow a key in the order of the store, under their local keys. It ends with the first
// key at which there are limit of them. Fewer mean that there are no more.
func (d destination) list(ctx context.Context, after string, limit int, versions bool) (entries []remote.Entry, err error) {
	query := remote.Query{Prefix: d.at.Prefix, PageSize: limit, Versions: versions}
	if after != "" {
		query.After = d.key(after)
	}
	for e, err := range d.List(ctx, query) {
		if err != nil {
			return nil, err
		}
		name, inside := strings.CutPrefix(e.Key, d.at.Prefix)
		if inside && name == "" { // the directory marker of the prefix
			continue
		}
		if !inside || name == after {
			return nil, ais.Errorf(ais.Invalid, "remote %q lists the key %.100q out of order", d.Remote(), e.Key)
		}
		if len(entries) >= limit && name != entries[len(entries)-1].Key {
			break
		}
		e.Key = name
		if !versions {
			e.Version = ""
		}
		entries = append(entries, e)
	}
	return entries, nil
}
