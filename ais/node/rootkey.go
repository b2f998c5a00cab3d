package node

import (
	"log/slog"
	"slices"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/keyring"
)

// warnOfIgnoredRootKey logs a configured root key that the cluster does not have. The setting counts only when the
// cluster is created, and an operator who has changed it may believe that the old key is revoked.
func warnOfIgnoredRootKey(cfg *Config, v *control.View, ring *keyring.Ring, log *slog.Logger) {
	roots := slices.DeleteFunc(slices.Clone(v.Keys()), func(k *control.Key) bool { return !k.Root })
	if cfg.RootAccessKey == "" || len(roots) == 0 { // a node that has just joined may not have the keys yet
		return
	}
	cause := "the cluster has no root key with this access key"
	if i := slices.IndexFunc(roots, func(k *control.Key) bool { return k.AccessKey == cfg.RootAccessKey }); i >= 0 {
		secret, known := roots[i].Secret, true
		if roots[i].Sealed != nil {
			secret, known = keyring.OpenSecret(ring.Opened(), roots[i])
		}
		if !known || secret == cfg.RootSecretKey {
			return
		}
		cause = "the cluster has another secret key for it, which stays valid"
	}
	log.Warn("the configured root key is ignored: it counts only when the cluster is created", "access_key", cfg.RootAccessKey, "cause", cause,
		"hint", "rotate the key with 'ais key create root' and 'ais key rm', or a lost one with 'ais key reset-root'; then update or remove root-access-key and root-secret-key")
}
