package volume

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// An index on a separate device is trusted only while the mountpath's own index directory holds nothing but a link to it,
// and the link's token is in the token file beside it. Whatever builds an index on the mountpath, an older release too,
// thereby disowns the other one. Each open and each clean end replace the token, which disowns older copies
// of either side.
// docs/internals/disk-format.md has the layout.
const (
	indexName   = "index"
	rebuildName = "index.rebuild"
	linkName    = "link"  // in the mountpath's index directory: the token, a newline, the directory of the index
	tokenName   = "token" // beside a separate index: one token, or two lines while it is being replaced
)

// IndexDevice says where stores keep their indexes. The zero value means on their own mountpaths.
type IndexDevice struct {
	// FS reaches Dir, and the directories that indexes were in before. Nil means Options.FS.
	FS disk.FS
	// Dir is an existing directory, or "". Several nodes may share it.
	Dir string
	// Stay, if Dir is "", leaves an index on the separate device that it is on.
	Stay bool
	// Refuge, if Dir is "", takes its place for a mountpath that has no space at all. It is created then, and needs FS.
	Refuge string
}

// RemoveOthers removes the indexes of a target's former mountpaths.
func (d IndexDevice) RemoveOthers(target ais.TargetID, keep []ais.MountpathID) error {
	dir := path.Join(cmp.Or(d.Dir, d.Refuge), target.String())
	names, err := d.FS.List(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, name := range names {
		if !slices.ContainsFunc(keep, func(id ais.MountpathID) bool { return id.String() == name }) {
			err = errors.Join(err, indexPlace{d.FS, path.Join(dir, name), true}.remove())
		}
	}
	return err
}

// indexPlace is a directory that holds an index, and the next one while that is built.
type indexPlace struct {
	fs       disk.FS
	dir      string
	separate bool
}

func (p indexPlace) index() string   { return path.Join(p.dir, indexName) }
func (p indexPlace) rebuilt() string { return path.Join(p.dir, rebuildName) }
func (p indexPlace) link() string    { return path.Join(p.index(), linkName) }
func (p indexPlace) token() string   { return path.Join(p.dir, tokenName) }

// blame marks an error of a separate device as one of the index, because the mountpath may well be healthy.
func (p indexPlace) blame(err error) error {
	if err == nil || !p.separate {
		return err
	}
	return fmt.Errorf("index in %s: %w", p.dir, errors.Join(errIndex, err))
}

// placeIndex sets s.place. Afterwards the index there is this mountpath's newest, or there is none.
func (s *Store) placeIndex(ctx context.Context) error {
	own, device := indexPlace{fs: s.opt.FS, dir: s.opt.Dir}, s.opt.Index
	s.place = own
	token, linked, err := readLink(own)
	if err != nil {
		return err
	}
	from, to := own, own
	if linked != "" {
		from = indexPlace{device.FS, linked, true}
	}
	switch {
	case device.Dir != "":
		to = indexPlace{device.FS, path.Join(device.Dir, s.opt.Target.String(), s.opt.Mountpath.String()), true}
		s.place = to
		if err := to.create(); err != nil {
			return to.blame(err)
		}
		if to.accepts(token) {
			from = to // also if the device is mounted elsewhere now
		}
	case linked == "":
		return nil
	case device.Stay && !s.opt.Rebuild && !from.accepts(token):
		return ais.Errorf(ais.Unavailable, "its index in %s is missing or outdated: mount that device, or run 'ais volume rebuild'", linked)
	case device.Stay && from.accepts(token):
		to, s.place = from, from
	}
	trusted := !from.separate || from.accepts(token)
	if !trusted {
		s.opt.Logger.Warn("the separate index is missing or outdated and will be rebuilt", "mountpath", s.opt.Mountpath, "dir", from.dir)
	}
	if from.dir != to.dir || !trusted {
		return s.moveIndex(ctx, own, from, to, trusted)
	}
	s.linkToken = token
	return s.renewLink()
}

// moveIndex leaves a copy of a trusted index at to, or else no index, and links a separate place. The mountpath keeps its
// own index until the link is durable. A crash at any point costs at most a rebuild.
func (s *Store) moveIndex(ctx context.Context, own, from, to indexPlace, trusted bool) error {
	if err := removeDir(to.fs, to.rebuilt()); err != nil {
		return to.blame(err)
	}
	copied := false
	if names, _ := from.fs.List(from.index()); trusted && !s.opt.Rebuild && len(names) > 0 { // what cannot be listed is rebuilt
		s.opt.Logger.Info("moving the index", "mountpath", s.opt.Mountpath, "from", from.dir, "to", to.dir)
		err := copyIndex(ctx, from, to, names)
		if copied = err == nil; ctx.Err() != nil {
			return ais.Errorf(ais.Canceled, "move the index: %w", ctx.Err())
		}
		if !copied && !from.separate {
			return to.blame(err) // the index stays on the mountpath
		}
		if !copied {
			s.opt.Logger.Warn("cannot copy the index; it will be rebuilt", "mountpath", s.opt.Mountpath, "err", err)
		}
	}
	if err := removeDir(to.fs, to.index()); err != nil {
		return to.blame(err)
	}
	if copied {
		if err := to.fs.Rename(to.rebuilt(), to.index()); err != nil {
			return to.blame(err)
		}
		if err := to.fs.SyncDir(to.dir); err != nil {
			return to.blame(err)
		}
	}
	if to.separate {
		// Pebble does not need its record of the options, whose block may be the only one for the link.
		err := own.discard(s.opt.Space, func(name string) bool { return strings.HasPrefix(name, "OPTIONS-") })
		if err == nil {
			err = s.renewLink()
		}
		if err == nil {
			err = own.discard(s.opt.Space, func(name string) bool { return name != linkName })
		}
		if err != nil {
			return err
		}
	}
	if trusted && from.separate {
		if err := from.remove(); err != nil {
			s.opt.Logger.Warn("cannot remove the old index, which is no longer used", "dir", from.dir, "err", err)
		}
	}
	return nil
}

// readLink returns the link of a mountpath. dir is "" if it has none, or a void one, which is removed.
func readLink(own indexPlace) (token, dir string, err error) {
	text, err := own.fs.ReadFile(own.link())
	if errors.Is(err, fs.ErrNotExist) {
		return "", "", nil
	}
	if disk.IsUnreadable(err) { // as void as a garbled one
		text, err = nil, nil
	}
	names, listErr := own.fs.List(own.index())
	if err := errors.Join(err, listErr); err != nil {
		return "", "", fmt.Errorf("link to the index: %w", err)
	}
	token, dir, _ = strings.Cut(string(text), "\n")
	if path.IsAbs(dir) && !slices.ContainsFunc(names, func(name string) bool { return !strings.HasPrefix(name, linkName) }) {
		return token, dir, nil
	}
	if err := own.fs.Remove(own.link()); err != nil {
		return "", "", fmt.Errorf("link to the index: %w", err)
	}
	return "", "", own.fs.SyncDir(own.index())
}

func (p indexPlace) accepts(token string) bool {
	text, err := p.fs.ReadFile(p.token())
	return err == nil && slices.Contains(strings.Fields(string(text)), token)
}

// renewLink links the mountpath to its separate index under a new token. The old token stays valid until the link is durable.
func (s *Store) renewLink() error {
	own, to, token := indexPlace{fs: s.opt.FS, dir: s.opt.Dir}, s.place, rand.Text()
	if err := to.fs.WriteFileSync(to.token(), []byte(token+"\n"+s.linkToken)); err != nil {
		return to.blame(err)
	}
	if err := makeDir(own.fs, own.index()); err != nil {
		return err
	}
	link := []byte(token + "\n" + to.dir)
	if err := s.writeLink(own.link(), link); err != nil {
		return fmt.Errorf("link to the index: %w", err)
	}
	s.opt.regain(int64(len(link)))
	s.linkToken = token
	return to.blame(to.fs.WriteFileSync(to.token(), []byte(token+"\n")))
}

// create makes the two directories below IndexDevice.Dir. If that is missing, the device is not mounted.
func (p indexPlace) create() error {
	if _, err := p.fs.Stat(path.Dir(path.Dir(p.dir))); err != nil {
		return err
	}
	if err := makeDir(p.fs, path.Dir(p.dir)); err != nil {
		return err
	}
	return makeDir(p.fs, p.dir)
}

// remove removes a separate place.
func (p indexPlace) remove() error {
	return errors.Join(removeDir(p.fs, p.index()), removeDir(p.fs, p.rebuilt()), removeDir(p.fs, p.dir))
}

func makeDir(on disk.FS, dir string) error {
	if err := on.MkdirAll(dir); err != nil {
		return err
	}
	return on.SyncDir(path.Dir(dir))
}

// copyIndex copies the files of a closed index durably to to.rebuilt.
func copyIndex(ctx context.Context, from, to indexPlace, names []string) error {
	if err := to.fs.MkdirAll(to.rebuilt()); err != nil {
		return err
	}
	buf := make([]byte, 1<<20)
	for _, name := range names {
		err := ctx.Err()
		if err == nil {
			err = copyIndexFile(from, to, name, buf)
		}
		if err != nil {
			return errors.Join(err, removeDir(to.fs, to.rebuilt()))
		}
	}
	return to.fs.SyncDir(to.rebuilt())
}

func copyIndexFile(from, to indexPlace, name string, buf []byte) (err error) {
	in, err := from.fs.OpenFile(path.Join(from.index(), name), disk.ReadOnly)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, in.Close()) }()
	out, err := to.fs.OpenFile(path.Join(to.rebuilt(), name), disk.Create)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	if _, err := io.CopyBuffer(io.NewOffsetWriter(out, 0), io.NewSectionReader(in, 0, 1<<62), buf); err != nil {
		return err
	}
	return out.Sync()
}
