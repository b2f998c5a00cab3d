package minioiam

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"time"

	"github.com/ais/ais/internal/textfile"
)

// BytesMax bounds an export and each file in it.
const BytesMax = 256 << 20

// Export is the content of the zip file that 'mc admin cluster iam export' writes.
type Export struct {
	// Root is the access key of MinIO's root, or "" if it is unknown. The export does not tell root from an external identity.
	Root string
	// LDAP says that MinIO is known to use LDAP, which shuts out its own users.
	LDAP bool

	policies map[string]json.RawMessage
	users    map[string]user
	groups   map[string]group
	accounts map[string]serviceAccount

	ofUser, ofGroup, ofExternal map[string]struct{ Policy string } // names with commas
}

type user struct {
	SecretKey, Status string
	RevokedBefore     time.Time // when Silo last removed a user of this name
}

type group struct {
	Status       string
	Members      []string
	MemberGrants map[string]time.Time // when Silo added each member
}

type serviceAccount struct {
	Parent, SecretKey, Status string
	Claims                    map[string]any
	SessionPolicy             json.RawMessage
	Expiration                *time.Time
}

// ReadZip reads an export from the bytes of its zip file.
func ReadZip(b []byte) (*Export, error) {
	archive, err := zip.NewReader(bytes.NewReader(b), int64(len(b)))
	if err != nil {
		return nil, fmt.Errorf("not a complete zip file, as 'mc admin cluster iam export' writes it: %w", err)
	}
	return Read(archive)
}

// ReadFiles reads an export from its files, by names such as users.json.
func ReadFiles(files map[string][]byte) (*Export, error) {
	var b bytes.Buffer
	archive := zip.NewWriter(&b)
	for name, content := range files {
		file, err := archive.CreateHeader(&zip.FileHeader{Name: name})
		if err == nil {
			_, err = file.Write(content)
		}
		if err != nil {
			return nil, err
		}
	}
	if err := archive.Close(); err != nil {
		return nil, err
	}
	return ReadZip(b.Bytes())
}

// Read reads an export that may be anywhere in a tree of files.
func Read(tree fs.FS) (*Export, error) {
	dir, err := locate(tree)
	if err != nil {
		return nil, err
	}
	e := &Export{}
	for _, file := range []struct {
		name     string
		into     any
		optional bool // without any other, a Deny could be lost
	}{
		{"policies.json", &e.policies, false}, {"users.json", &e.users, false}, {"groups.json", &e.groups, false},
		{"user_mappings.json", &e.ofUser, false}, {"group_mappings.json", &e.ofGroup, false},
		{"svcaccts.json", &e.accounts, true}, {"stsuser_mappings.json", &e.ofExternal, true},
	} {
		if err := readJSON(tree, path.Join(dir, file.name), file.into); errors.Is(err, os.ErrNotExist) && !file.optional {
			return nil, fmt.Errorf("the export is incomplete: it has no %s", file.name)
		} else if err != nil && !errors.Is(err, os.ErrNotExist) {
			return nil, fmt.Errorf("%s: %w", file.name, err)
		}
	}
	return e, nil
}

func locate(tree fs.FS) (string, error) {
	var found []string
	for _, pattern := range []string{"users.json", "*/users.json", "*/*/users.json", "*/*/*/users.json"} {
		matches, err := fs.Glob(tree, pattern)
		if err != nil {
			return "", err
		}
		found = append(found, matches...)
	}
	switch len(found) {
	case 0:
		return "", errors.New("not an IAM export of MinIO: it has no iam-assets/users.json")
	case 1:
		return path.Dir(found[0]), nil
	}
	return "", fmt.Errorf("it holds more than one export: %s and %s", found[0], found[1])
}

// readJSON decodes a file. Its errors quote no content, which includes secret keys.
func readJSON(tree fs.FS, name string, into any) error {
	file, err := tree.Open(name)
	if err != nil {
		return err
	}
	b, err := io.ReadAll(io.LimitReader(file, BytesMax))
	if err = errors.Join(err, file.Close()); err != nil {
		return err
	}
	b = textfile.Decode(b)
	err = json.Unmarshal(b, into)
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf("invalid JSON in line %d, at byte %d", 1+bytes.Count(b[:syntax.Offset], []byte("\n")), syntax.Offset)
	}
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return fmt.Errorf("the value at byte %d has the wrong type (%s)", wrong.Offset, wrong.Value)
	}
	return err
}
