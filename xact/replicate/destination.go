package replicate

import (
	"context"
	"maps"
	"net/http/httptrace"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/jobs/remote"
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
	return &copied{size: o.Size, etag: o.ETag, header: o.Header, mark: parseMark(o.Header.Get(markHeader))}, nil
}

func (d destination) remove(ctx context.Context, name string) error {
	if err := d.checkKey(name); err != nil {
		return err
	}
	return d.Delete(d.writing(ctx), d.key(name))
}

// retag gives a matching copy the tags of its object.
func (d destination) retag(ctx context.Context, o *object) error {
	have, err := d.Tags(ctx, d.key(o.Name), "")
	switch {
	case ais.NounOf(err) == remote.NounUnsupported && len(o.tags) == 0:
		return nil
	case err != nil || maps.Equal(have, o.tags):
		return err
	}
	return d.SetTags(d.writing(ctx), d.key(o.Name), o.tags)
}

// list returns up to limit keys that follow one in the order of the store. Fewer mean that there are no more.
func (d destination) list(ctx context.Context, after string, limit int) (names []string, err error) {
	query := remote.Query{Prefix: d.at.Prefix, PageSize: limit}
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
		if names = append(names, name); len(names) == limit {
			break
		}
	}
	return names, nil
}
