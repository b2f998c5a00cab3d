package replicate

import (
	"context"
	"crypto/md5"
	"crypto/rand"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/replicamark"
	"github.com/ais/ais/xact/remote"
)

// nounForeignKey marks a key under which the destination cannot hold a copy.
const nounForeignKey ais.Noun = "foreign-key"

// refused reports whether the store has answered that this one request is invalid.
func refused(err error) bool { return ais.NounOf(err) == remote.NounRefused }

// checkKey fails if a request for a key could reach the copy of another.
func (d destination) checkKey(name string) error {
	if !remote.Ambiguous(d.key(name)) {
		return nil
	}
	if literal, err := d.literal(); err != nil || literal {
		return err
	}
	return ais.NounErrorf(ais.Invalid, nounForeignKey,
		"remote %q treats keys as paths, and would reject this one or take it for another: rename or delete the object", d.Remote())
}

// probeLiteral reports whether the store keeps ambiguous keys apart. It starts an upload under each form of such a key, and
// tries to continue it under the plain form. No object is created.
func (d destination) probeLiteral(ctx context.Context) (bool, error) {
	dir := "ais-probe-" + rand.Text()
	for _, name := range []string{dir + "//x", "/" + dir + "/x", dir + "/./x", dir + "/y/../x"} {
		id, err := d.CreateUpload(ctx, d.key(name), nil)
		if refused(err) {
			return false, nil
		} else if err != nil {
			return false, err
		}
		_, err = d.PutPart(ctx, d.key(dir+"/x"), id, 1, remote.Content{Body: strings.NewReader("x"), Size: 1, MD5: md5.Sum([]byte("x"))})
		_ = d.Abort(ctx, d.key(name), id) // a failure costs only space
		if remote.VerdictOf(err) != remote.Absent {
			return false, err
		}
	}
	return true, nil
}

// lists reports whether the store lists exactly this key.
func (d destination) lists(ctx context.Context, name string) (bool, error) {
	for e, err := range d.List(ctx, remote.Query{Prefix: d.key(name), PageSize: 1}) {
		if refused(err) {
			return false, d.Probe(ctx, d.at.Prefix) // if other listings work, the key is the reason
		}
		return e.Key == d.key(name), err
	}
	return false, nil
}

// copyOf returns the copy of a key, or nil. An error with nounForeignKey means that there is none and can be none.
func (s *sender) copyOf(ctx context.Context, name string) (*copied, error) {
	d := s.to
	if err := d.checkKey(name); err != nil {
		return nil, err
	}
	there, err := d.stat(ctx, name)
	var foreign error
	switch {
	case refused(err):
		foreign = ais.NounErrorf(ais.Invalid, nounForeignKey, "%w", err)
	case there != nil && there.mark.Source == replicamark.SourceOf(s.bucket) && there.mark.Key != replicamark.Digest(name):
		foreign = ais.NounErrorf(ais.Invalid, nounForeignKey, "remote %q takes this key for another one, whose copy was kept: rename or delete the object", d.Remote())
	default:
		return there, err
	}
	if listed, err := d.lists(ctx, name); err != nil {
		return nil, err
	} else if !listed {
		return nil, foreign
	}
	return there, err
}
