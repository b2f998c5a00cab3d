package cli

import (
	"strings"

	"github.com/ais/ais"
)

// location is BUCKET or BUCKET/NAME. The name may have any characters, slashes too.
type location struct {
	bucket string
	name   string // or a prefix; may be empty
}

func (l location) String() string {
	if l.name == "" {
		return l.bucket
	}
	return l.bucket + "/" + l.name
}

// within adds the last part of name where l names a bucket or, by a slash, a directory.
func (l location) within(name string) location {
	if l.name == "" || strings.HasSuffix(l.name, "/") {
		l.name += name[strings.LastIndexByte(name, '/')+1:]
	}
	return l
}

// inSnapshot reports whether the bucket is BUCKET@NAME.
func (l location) inSnapshot() bool { return strings.Contains(l.bucket, "@") }

// checkLive refuses a snapshot.
func (l location) checkLive() error {
	if l.inSnapshot() {
		return usagef("%s is a read-only snapshot, which allows only listing and reading its objects", l.bucket)
	}
	return nil
}

// parseReadable splits at the first slash; s3:// and ais:// in front are taken for what they mean.
func parseReadable(s string) (location, error) {
	s = cutProvider(s)
	bucket, name, _ := strings.Cut(s, "/")
	if err := ais.CheckReadableName(bucket); err != nil {
		return location{}, usageError{err}
	}
	return location{bucket: bucket, name: name}, nil
}

// parseLocation is parseReadable where a snapshot makes no sense.
func parseLocation(s string) (location, error) {
	l, err := parseReadable(s)
	if err != nil {
		return l, err
	}
	return l, l.checkLive()
}

// parseObject is parseLocation where a name is needed.
func parseObject(s string) (location, error) {
	l, err := parseReadableObject(s)
	if err != nil {
		return l, err
	}
	return l, l.checkLive()
}

// parseReadableObject is parseReadable where a name is needed.
func parseReadableObject(s string) (location, error) {
	l, err := parseReadable(s)
	if err != nil {
		return l, err
	}
	if l.name == "" {
		return l, usagef("%q names a bucket: write BUCKET/KEY", s)
	}
	return l, nil
}

// parseBucket is parseLocation where only a bucket makes sense.
func parseBucket(s string) (string, error) {
	l, err := parseLocation(s)
	if err != nil {
		return "", err
	}
	if l.name != "" {
		return "", usagef("%q names an object: write only BUCKET", s)
	}
	return l.bucket, nil
}

// parseBuckets checks all names before a command acts on the first.
func parseBuckets(args []string) (names []string, _ error) {
	for _, arg := range args {
		name, err := parseBucket(arg)
		if err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	return names, nil
}

// cutProvider is cutScheme that also removes the schemes by which AIStore's clients name cached buckets. Commands that
// copy between buckets refuse those, because there they would suggest another store.
func cutProvider(s string) string {
	for _, scheme := range [...]string{"aws://", "gs://", "gcp://"} {
		if rest, ok := strings.CutPrefix(s, scheme); ok {
			return rest
		}
	}
	s, _ = cutScheme(s)
	return s
}
