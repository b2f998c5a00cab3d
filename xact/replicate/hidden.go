package replicate

import (
	"context"
	"fmt"
	"strings"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/remote"
)

// hidden returns the outcome for a key that the destination stores, but omits from its listings or lets hide others.
// It must be called before a new copy is stored: afterwards no request shows the keys below it.
func (s *sender) hidden(ctx context.Context, it item, isNew bool) error {
	if !s.to.HidesKeys() {
		return nil
	}
	hides := func(above string) error {
		return skip(fmt.Sprintf("it was copied, but remote %q lists no key below the object %.100q, so an import would miss those: rename that object", s.to.Remote(), above))
	}
	for i := range len(it.Name) - 1 {
		if i == 0 || it.Name[i] != '/' {
			continue
		}
		if exists, err := s.has(ctx, it.Name[:i]); err != nil {
			return err
		} else if exists {
			return hides(it.Name[:i])
		}
	}
	below := it.Name + "/"
	if strings.HasSuffix(it.Name, "/") || len(s.to.key(below)) >= ais.NameMax {
		return nil
	}
	suspect := it.Listed
	if isNew && !suspect { // one request there is cheaper than a listing on all targets here
		for _, err := range s.to.List(ctx, remote.Query{Prefix: s.to.key(below), PageSize: 1}) {
			suspect = !refused(err)
			break
		}
	}
	if !suspect {
		return nil
	}
	page, err := s.env.Objects.List(ctx, &ais.ListRequest{Bucket: s.bucket, Prefix: below, After: below, Limit: 1})
	if err == nil && len(page.Entries) > 0 {
		err = hides(it.Name)
	}
	return err
}

// has reports whether the bucket has a current object under a key. It asks once in an order.
func (s *sender) has(ctx context.Context, name string) (bool, error) {
	ask, _ := s.exists.LoadOrStore(name, sync.OnceValues(func() (bool, error) {
		reader, err := s.open(ctx, name)
		if err != nil || reader == nil {
			return false, err
		}
		return true, reader.Close()
	}))
	return ask.(func() (bool, error))()
}
