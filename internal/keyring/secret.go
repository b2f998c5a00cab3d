package keyring

import (
	"strings"

	"github.com/ais/ais/seal"
)

// trimmedLevel is the command level from which all nodes ignore white space around the cluster secret.
const trimmedLevel = 3

// Secret is the cluster secret. White space around it is not part of it, but the first release wrapped keys with the
// secret exactly as given, so each spelling is kept and the common line ends are tried too.
type Secret struct {
	Current string
	Former  []string // every secret that the node has stored, the newest first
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
