package nodedir

import (
	"errors"
	"io/fs"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/transport/clusterca"
)

// LoadIdentity reads the node's key and certificates.
func (d *Dir) LoadIdentity() (*clusterca.Identity, error) {
	return clusterca.LoadFrom(identityFiles{d.Machine.FS}, d.IdentityDir())
}

// SaveIdentity stores them durably.
func (d *Dir) SaveIdentity(id *clusterca.Identity) error {
	files := identityFiles{d.Machine.FS}
	if err := errors.Join(files.MkdirAll(d.IdentityDir()), files.SyncDir(d.Path)); err != nil {
		return ais.Errorf(ais.Unavailable, "identity: %w", err)
	}
	return clusterca.SaveOn(files, d.IdentityDir(), id)
}

type identityFiles struct{ disk.FS }

func (f identityFiles) Permissions(name string) (fs.FileMode, error) {
	return disk.Permissions(f.FS, name)
}
