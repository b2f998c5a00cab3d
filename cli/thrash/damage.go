package thrash

import (
	"context"
	crand "crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"path/filepath"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact"
)

const (
	wounds     = 20       // places that are damaged at a time
	stretchMax = 64 << 10 // bytes that are zeroed at a time
)

// damage damages the volumes on the disks of a node that runs, while every other copy is whole. Reads heal what they come upon; in
// the end an inspection of the node has to repair all.
func (s *scheduler) damage(c chance) func(load, whole context.Context) {
	if !s.settles {
		s.skipped(c.nemesis)
		return nil
	}
	m := s.take(c, true)
	if m == nil {
		s.skipped(c.nemesis)
		return nil
	}
	s.mu.Lock()
	s.mu.lonely = true
	s.mu.Unlock()
	return func(load, whole context.Context) {
		defer func() {
			s.mu.Lock()
			s.mu.lonely = false
			s.mu.Unlock()
			s.giveBack(m, true)
		}()
		if err := s.certain(load); err != nil {
			s.skipped(c.nemesis)
			return
		}
		files, err := filepath.Glob(filepath.Join(m.dir, "*", ".ais", "volumes", "*.vol"))
		if err != nil || len(files) == 0 {
			s.skipped(c.nemesis)
			return
		}
		random := rand.New(rand.NewPCG(uint64(c.other), uint64(c.node)))
		what, hurt := "bits flipped", flipBit
		switch {
		case c.flavour < 20:
			what, hurt = "ranges zeroed", zeroStretch
		case c.flavour < 40:
			what, hurt = "a file truncated", cutOff
		}
		s.ledger.event("volumes of %s are damaged: %s", m.name(), what)
		for range wounds {
			// Vacuum may have removed the file.
			if err := hurt(disk.OS(), files[random.IntN(len(files))], random); err != nil && !errors.Is(err, fs.ErrNotExist) {
				s.ledger.event("damage of %s: %v", m.name(), err)
			}
			if c.flavour >= 20 && c.flavour < 40 {
				break
			}
		}
		_ = flow.Sleep(load, c.span)
		if err := s.inspect(whole, m); err != nil && whole.Err() == nil {
			s.ledger.violation(&Violation{Kind: Unhealed, Message: fmt.Sprintf("inspection of %s after damage: %v", m.name(), err)})
			return
		}
		s.ledger.event("volumes of %s are repaired", m.name())
		s.done(c.nemesis)
	}
}

// inspect has a node read, verify and repair all that it has, and waits until that is done.
func (s *scheduler) inspect(ctx context.Context, m *member) error {
	ctx, cancel := context.WithTimeout(ctx, wholeMax)
	defer cancel()
	var job *api.Xaction
	for job == nil || job.Ended == nil {
		err := s.operate(ctx, func(c *api.Client) (err error) {
			if job != nil {
				job, err = c.Xaction(ctx, job.ID)
				return err
			}
			job, err = c.StartXaction(ctx, api.XactionStart{Kind: xact.Inspect, Key: crand.Text(), Parameters: map[string]string{xact.ParameterTarget: s.fleet.idOf(m)}})
			return err
		})
		if err != nil || job.DuplicateOf != "" { // of one that may have looked before there was damage
			job = nil
		}
		if flow.Sleep(ctx, askEvery) != nil {
			return errors.Join(err, ctx.Err())
		}
	}
	if job.State != "completed" {
		return ais.Errorf(ais.Unavailable, "job %s is %s: %s", job.ID, job.State, job.Error)
	}
	return nil
}

// openVolume opens a file in which something is to be damaged, and gives its size, which is above 0.
func openVolume(fsys disk.FS, name string) (disk.File, int64, error) {
	f, err := fsys.OpenFile(name, disk.ReadWrite)
	if err != nil {
		return nil, 0, err
	}
	size, err := f.Size()
	if err == nil && size == 0 {
		err = fs.ErrNotExist
	}
	if err != nil {
		return nil, 0, errors.Join(err, f.Close())
	}
	return f, size, nil
}

func flipBit(fsys disk.FS, name string, random *rand.Rand) error {
	f, size, err := openVolume(fsys, name)
	if err != nil {
		return err
	}
	at, b := random.Int64N(size), []byte{0}
	if _, err = f.ReadAt(b, at); err == nil || err == io.EOF {
		b[0] ^= 1 << random.IntN(8)
		_, err = f.WriteAt(b, at)
	}
	return errors.Join(err, f.Close())
}

func zeroStretch(fsys disk.FS, name string, random *rand.Rand) error {
	f, size, err := openVolume(fsys, name)
	if err != nil {
		return err
	}
	at := random.Int64N(size)
	_, err = f.WriteAt(make([]byte, min(size-at, random.Int64N(stretchMax)+1)), at)
	return errors.Join(err, f.Close())
}

func cutOff(fsys disk.FS, name string, random *rand.Rand) error {
	f, size, err := openVolume(fsys, name)
	if err != nil {
		return err
	}
	return errors.Join(f.Truncate(random.Int64N(size)), f.Close())
}
