package archive

import (
	"context"
	"encoding/base64"
	"errors"
	"slices"
	"strings"

	"github.com/ais/ais"
	steps "github.com/ais/ais/internal/lifecycle/archivestate"
	"github.com/ais/ais/xact/remote"
)

// A copy is stored as DIRECTORY/LOCATOR.VERSION.KEY, so that the cleanup finds its version from a listing. KEY is in URL-safe
// base64, with a slash after each segmentMax characters. A key of more than keyMax bytes is in the metadata instead.
const (
	keyMax      = 512
	segmentMax  = 180 // stores that keep objects in files allow 255 bytes between slashes
	keyMetadata = "X-Amz-Meta-Ais-Key"
)

// errDamaged marks a copy that is missing, or differs from what was uploaded.
var errDamaged = errors.New("the archived copy")

// remoteCopy identifies one upload of one version.
type remoteCopy struct {
	locator string
	version ais.VersionID
	key     string
}

func copyOf(o *ais.Object, locator string) remoteCopy { return remoteCopy{locator, o.Version, o.Name} }

// store is the directory on a remote that holds the copies of one bucket.
type store struct {
	remote remote.Bucket
	at     remote.Location
	moved  func(bytes int) error
	alive  func() error // of an upload; any goroutine calls it
}

func (n Needs) openStore(ctx context.Context, location string) (*store, error) {
	at, err := remote.ParseLocation(location)
	if err != nil {
		return nil, err
	}
	client, err := n.Remote(ctx, at.Remote)
	if err != nil {
		return nil, err
	}
	return &store{remote: client.Bucket(at.Bucket), at: at}, nil
}

func (s *store) damaged(how string) error {
	return ais.Errorf(ais.Corrupt, "%w on remote %q %s", errDamaged, s.at.Remote, how)
}

// path returns the key of a copy on the remote.
func (s *store) path(c remoteCopy) string {
	var segments []string
	if len(c.key) <= keyMax {
		for segment := range slices.Chunk(base64.RawURLEncoding.AppendEncode(nil, []byte(c.key)), segmentMax) {
			segments = append(segments, string(segment))
		}
	}
	return s.at.Prefix + "/" + c.locator + "." + c.version.String() + "." + strings.Join(segments, "/") + suffix
}

// suffix ends every copy's key, which would otherwise end with a dot if the object's key is long.
const suffix = ".data"

// parse reads what path wrote. The key is empty if it is in the metadata.
func (s *store) parse(path string) (c remoteCopy, ok bool) {
	fields := strings.Split(strings.TrimPrefix(path, s.at.Prefix+"/"), ".")
	if len(fields) != 4 || !steps.IsCopy(path) || strings.Contains(fields[0], "/") {
		return c, false
	}
	version, versionErr := ais.ParseVersionID(fields[1])
	key, keyErr := base64.RawURLEncoding.DecodeString(strings.ReplaceAll(fields[2], "/", ""))
	c = remoteCopy{fields[0], version, string(key)}
	return c, versionErr == nil && keyErr == nil && s.path(c) == path
}

// longKey reads the key of a copy from its metadata. It returns "" if that has none.
func (s *store) longKey(ctx context.Context, path string) (string, error) {
	info, err := s.remote.Stat(ctx, path, remote.Read{})
	if err != nil {
		return "", err
	}
	key, err := base64.RawURLEncoding.DecodeString(info.Header.Get(keyMetadata))
	if err != nil || len(key) <= keyMax {
		return "", nil
	}
	return string(key), nil
}

func (s *store) remove(ctx context.Context, c remoteCopy) error {
	return s.remote.Delete(ctx, s.path(c))
}
