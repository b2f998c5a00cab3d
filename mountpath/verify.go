package mountpath

import (
	"errors"
	"io/fs"

	"github.com/ais/ais"
)

// Verify says why what is at the mountpath's place now is not the mountpath; nil if it is. While it serves its filesystem
// must be the one that it was opened on, too. It may hang with the disk.
func (p *Path) Verify() error {
	u, err := p.probeFS.Usage(p.Dir)
	if err != nil {
		return err
	}
	if was := p.device.Load(); was != 0 && was != u.DeviceID && p.Err() == nil {
		return absentError{ais.Errorf(ais.Unavailable, "%s is now on a different filesystem: was its disk unmounted?", p.Dir)}
	}
	b, err := p.probeFS.ReadFile(identityName(p.Dir))
	if errors.Is(err, fs.ErrNotExist) { // on FUSE, an open can miss a file that a rename is replacing
		b, err = p.probeFS.ReadFile(identityName(p.Dir))
	}
	var id *identity
	if err == nil {
		id, err = decodeIdentity(b)
	}
	if isDamage(err) && p.Err() == nil {
		// Its volumes say whose it is, and the next change or start writes the file again.
		if h := newestHeader(p.probeFS, p.Dir); h != nil && h.Mountpath == p.ID {
			return nil
		}
	}
	if err != nil {
		return err
	}
	if id.Mountpath != p.ID {
		return ais.Errorf(ais.Unavailable, "%s is mountpath %s now, not %s", p.Dir, id.Mountpath, p.ID)
	}
	return nil
}
