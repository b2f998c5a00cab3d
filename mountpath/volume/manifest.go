package volume

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/kv"
)

// Pebble's manifest logs the first and last key of every table that the index has had, and so names deleted keys. Pebble
// begins a new one, with only the current tables, when it exceeds manifestBytes, and keeps one before that. No call does
// so at once. Reopening the store would take the disk out of service, so the index fills the manifest with tables of one long key.

const (
	manifestBytes = 1 << 20
	fillerBytes   = 32 << 10
	manifestsMax  = 8 // that may begin before the old ones are gone
)

// replaceManifests returns when the index has none of the manifests that it has now.
func (w Sweep) replaceManifests(ctx context.Context) error {
	s := w.s
	old, err := w.manifests()
	if err != nil {
		return err
	}
	filler := bytes.Repeat([]byte{0xfe}, fillerBytes) // in no key space
	seen := map[string]bool{}
	for len(seen) <= len(old)+manifestsMax {
		if ctx.Err() != nil {
			return ais.Errorf(ais.Canceled, "new manifest of the index: %w", context.Cause(ctx))
		}
		if err := s.fuse.Check(kv.Unwrap(s.db).Delete(filler, pebble.NoSync)); err != nil {
			return s.readError(s.indexError(err))
		}
		if err := s.flushIndex(); err != nil {
			return err
		}
		present, err := w.manifests()
		if err != nil || !slices.ContainsFunc(present, func(name string) bool { return slices.Contains(old, name) }) {
			return err
		}
		for _, name := range present {
			seen[name] = true
		}
	}
	return ais.Errorf(ais.Unavailable, "the index of mountpath %s has not removed its old manifest", s.opt.Mountpath)
}

func (w Sweep) manifests() ([]string, error) {
	names, err := disk.PebbleFS(w.s.place.fs).List(w.s.indexDir())
	if err != nil {
		return nil, ais.Errorf(ais.Unavailable, "list the index of mountpath %s: %w", w.s.opt.Mountpath, err)
	}
	return slices.DeleteFunc(names, func(name string) bool { return !strings.HasPrefix(name, "MANIFEST-") }), nil
}
