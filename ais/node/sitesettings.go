package node

import (
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/keyring"
	"github.com/ais/ais/xact/replicate/sitesettings"
)

func (n *node) siteSettings() sitesettings.Sender {
	return sitesettings.Sender{State: n.state, Remote: n.remotes.Client, Log: n.log,
		OpenSecret: func(k *control.Key) (string, bool) { return keyring.OpenSecret(n.keys.Opened(), k) }}
}
