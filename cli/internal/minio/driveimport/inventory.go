package driveimport

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/cli/internal/minio/minioiam"
	"github.com/ais/ais/cli/internal/minio/serverimport"
)

// KindSetting is the kind of a note about MinIO's stored configuration.
const KindSetting = "setting"

func note(kind, name, format string, args ...any) serverimport.Note {
	return serverimport.Note{Kind: kind, Name: name, Reason: fmt.Sprintf(format, args...)}
}

func (m *Import) inventory() (*serverimport.Inventory, error) {
	users, err := minioiam.ReadFiles(m.Survey.Users)
	if err != nil {
		return nil, fmt.Errorf("the users on MinIO's drive: %w", err)
	}
	users.LDAP = slices.ContainsFunc(m.Survey.Configured, func(part string) bool { return strings.HasPrefix(part, "identity_ldap") })
	all := &serverimport.Inventory{MinIO: true, ConfigRead: true, IAM: users}
	for _, b := range m.Survey.Buckets {
		all.Buckets = append(all.Buckets, bucketOf(b))
		if b.Strays > 0 {
			all.Notes = append(all.Notes, note("bucket", b.Name,
				"files that belong to no object are not copied, and the command that deletes MinIO's files spares their folder: %d, such as %q", b.Strays, b.Stray))
		}
	}
	for _, damage := range m.Survey.Damaged {
		all.Notes = append(all.Notes, note("object", damage.Key, "not imported: %v", damage.Err))
	}
	if more := m.Survey.DamagedCount - int64(len(m.Survey.Damaged)); more > 0 {
		all.Notes = append(all.Notes, note("object", "*", "%d further objects are damaged", more))
	}
	for _, name := range m.Survey.Configured {
		all.Notes = append(all.Notes, note(KindSetting, name, "not imported: ais has no such setting"))
	}
	all.Notes = append(all.Notes, m.Notes...)
	switch {
	case m.Survey.RootOff:
		all.Notes = append(all.Notes, note("user", "root", "root's service accounts are left out, because MinIO has disabled root's access"))
	case m.Root == "":
		all.Notes = append(all.Notes, note("user", "root", "the drive does not name its root user: set MINIO_ROOT_USER to import root's service accounts"))
	default:
		users.Root = m.Root
	}
	return all, nil
}

func bucketOf(b miniodrive.Bucket) serverimport.Bucket {
	settings := map[serverimport.Setting][]byte{}
	for name, document := range b.Settings {
		settings[serverimport.Setting(name)] = document
	}
	return serverimport.Bucket{Name: b.Name, Versions: b.Versions, Bytes: b.Bytes, Markers: b.Markers, Settings: settings}
}
