package api

import (
	"context"
	"fmt"

	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/jobs/remote"
	"github.com/ais/ais/xact/importbucket"
)

// keyHider is the optional part of Remotes that knows which stores omit keys from their listings.
type keyHider interface {
	HidesKeys(ctx context.Context, at remote.Location) bool
}

// hiddenKeys warns of the keys that an import cannot see.
func hiddenKeys(ctx context.Context, all Remotes, x *control.Xaction) []string {
	remotes, known := all.(keyHider)
	at, err := remote.ParseLocation(x.Parameters[control.RemoteParameter])
	if !known || err != nil || x.Kind != importbucket.Name {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, askMax)
	defer cancel()
	if !remotes.HidesKeys(ctx, at) {
		return nil
	}
	return []string{fmt.Sprintf("remote %s is MinIO, which does not list a key such as report/q1 while the object report exists; "+
		"no import can see or copy such keys, so look for them on its drives before you retire it", at.Remote)}
}
