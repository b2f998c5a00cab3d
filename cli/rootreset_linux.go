package cli

import (
	"cmp"
	"os"
	"os/user"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/ais/rootreset"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cli/internal/offline"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/disk"
)

func resetRoot(_ *cobra.Command, s Surroundings, g *globals, dir string, yes bool) error {
	dir, record, err := nodeIn(dir)
	if err != nil {
		return err
	}
	question := "All root keys of cluster " + record.Cluster.String() + " will stop working when this node next starts."
	if err := askFor(s, yes, question, "reset-root"); err != nil {
		return err
	}
	by := cmp.Or(s.Getenv("SUDO_USER"), systemUser())
	if err := nodedir.BecomeOwner(dir, nil); err != nil {
		return err
	}
	r, err := rootreset.Request(disk.OS(), dir, by, time.Now())
	if err != nil {
		return err
	}
	notice(s.Stderr, "Save the new root key, and restart the node to make it work. To cancel, delete %s.", rootreset.File(dir))
	return printNewKey(s, g, &api.AccessKey{AccessKey: r.AccessKey, SecretKey: r.SecretKey, User: access.RootName, Created: r.At})
}

// nodeIn returns the directory and the record of the node that has run in dir, which may be that of 'ais server'.
func nodeIn(dir string) (string, nodedir.Record, error) {
	dir = offline.NodeDir(dir)
	record, err := nodedir.ReadRecord(disk.OS(), dir)
	if err == nil && record.Node == 0 {
		err = ais.Errorf(ais.NotFound, "no node has run on %s: name the directory of 'ais server', or the --dir of 'ais node'", dir)
	}
	return dir, record, err
}

// systemUser returns the name of this process's user, or else its number.
func systemUser() string {
	uid := strconv.Itoa(os.Getuid())
	if u, err := user.LookupId(uid); err == nil {
		return u.Username
	}
	return uid
}
