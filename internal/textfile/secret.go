package textfile

import (
	"io"
	"os"
	"strings"

	"github.com/ais/ais"
)

// secretMax is the largest file that is taken for a secret, in bytes.
const secretMax = 64 << 10

// ReadSecret returns the text of a file without a byte order mark and without the white space around it. A file that is
// missing, empty or larger than 64 KiB is Invalid. Errors never quote the contents.
func ReadSecret(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", ais.Errorf(ais.Invalid, "%w", err)
	}
	defer func() { _ = f.Close() }()
	b, err := io.ReadAll(io.LimitReader(f, secretMax+1))
	if err != nil {
		return "", ais.Errorf(ais.Invalid, "%w", err)
	}
	if len(b) > secretMax {
		return "", ais.Errorf(ais.Invalid, "%s is larger than 64 KiB: the file must hold only the secret", path)
	}
	secret := strings.TrimSpace(string(Decode(b)))
	if secret == "" {
		return "", ais.Errorf(ais.Invalid, "%s is empty: write the secret into it", path)
	}
	return secret, nil
}
