package keyring

import (
	"crypto/pbkdf2"
	"crypto/sha256"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/seal"
	"github.com/ais/ais/internal/seal/kdf"
)

// Secret is the cluster secret. White space around it is not part of it, but the first release wrapped keys with the
// secret exactly as given, so each spelling is kept and the common line ends are tried too.
type Secret struct {
	Current string
	Former  []string // the earlier secrets that the node has, the newest first
}

// Unwrap opens a key with the cluster secret or a former one, and returns the spelling that opened it. Each attempt
// takes a tenth of a second.
func (s Secret) Unwrap(wrapped []byte) (key *seal.Key, used string, err error) {
	tried := map[string]bool{}
	for _, given := range append([]string{s.Current}, s.Former...) {
		trimmed := strings.TrimSpace(given)
		for _, spelling := range [...]string{trimmed, given, trimmed + "\n", trimmed + "\r\n", trimmed + "\r"} {
			if tried[spelling] {
				continue
			}
			tried[spelling] = true
			if key, err = seal.Unwrap(wrapped, spelling); err == nil {
				return key, spelling, nil
			}
		}
	}
	return nil, "", err
}

// fingerprintRounds makes a guess at the secret as slow from its fingerprint as from a wrapped key.
const fingerprintRounds = kdf.Rounds

// fingerprint lets the nodes of a cluster compare their current secrets without sending them.
func (s Secret) fingerprint(cluster ais.ClusterID) ([]byte, error) {
	b, err := pbkdf2.Key(sha256.New, strings.TrimSpace(s.Current), []byte("ais secret fingerprint "+cluster.String()), fingerprintRounds, sha256.Size)
	if err != nil {
		return nil, ais.Errorf(ais.Internal, "derive the fingerprint of the cluster secret: %w", err)
	}
	return b, nil
}
