package cli

import (
	"context"
	"os"
	"path/filepath"
	"strings"

	"github.com/ais/ais"
)

// standardStream stands for standard input or output in place of a file.
const standardStream = "-"

// place is the source or the destination of a transfer: a local path or a location in a bucket.
type place struct {
	path string // "" for a location
	location
}

func (p place) local() bool { return p.path != "" }

func (p place) String() string {
	if p.local() {
		return p.path
	}
	return "s3://" + p.location.String()
}

// join returns the place of an item below p. In a bucket, p is a plain prefix.
func (p place) join(name string) place {
	if p.local() {
		path := filepath.Join(p.path, filepath.FromSlash(name))
		if path == standardStream { // a file of that name
			path = "." + string(os.PathSeparator) + path
		}
		return place{path: path}
	}
	return place{location: location{p.bucket, p.name + name}}
}

// folder ends a non-empty prefix with a slash, so that photos does not match photos-old.
func (l location) folder() location {
	if l.name != "" && !strings.HasSuffix(l.name, "/") {
		l.name += "/"
	}
	return l
}

// overlaps reports whether one prefix contains the other.
func (l location) overlaps(other location) bool {
	return l.bucket != "" && l.bucket == other.bucket && (strings.HasPrefix(l.name, other.name) || strings.HasPrefix(other.name, l.name))
}

// cutScheme removes a leading s3:// or ais://.
func cutScheme(s string) (rest string, found bool) {
	scheme, rest, found := strings.Cut(s, "://")
	if found && (strings.EqualFold(scheme, "s3") || strings.EqualFold(scheme, "ais")) {
		return rest, true
	}
	return s, false
}

// operand is an argument of cp, mv or sync. If it is bare, both of its readings are set.
type operand struct{ place }

func parseOperand(text string) (operand, error) {
	_, marked := cutScheme(text)
	at, err := parseReadable(text)
	first, _, _ := strings.Cut(text, "/")
	switch {
	case marked:
		return operand{place{location: at}}, err
	case text == "":
		return operand{}, usagef("a path must not be empty")
	case strings.HasPrefix(text, first+"//") && len(first) > 2 && strings.HasSuffix(first, ":"):
		return operand{}, usagef("%q: unknown scheme; write s3://BUCKET/KEY, ais://BUCKET/KEY or a local path", text)
	case at.inSnapshot() && existsLocally(text): // such as logo@2x.png
		return operand{place{path: text}}, nil
	}
	return operand{place{path: text, location: at}}, nil // at is empty unless text begins with a valid bucket name
}

func (o operand) bare() bool      { return o.path != "" && o.bucket != "" }
func (o operand) marked() bool    { return o.path == "" }
func (o operand) asLocal() place  { return place{path: o.path} }
func (o operand) asBucket() place { return place{location: o.location} }

// opposite reads o as the side of a transfer that other is not, or as a bucket if both are bare.
func (o operand) opposite(other operand) place {
	if o.bucket == "" || o.bare() && other.marked() {
		return o.asLocal()
	}
	return o.asBucket()
}

// operands are the source and the destination as the user typed them.
type operands struct{ from, to operand }

func parseOperands(from, to string) (o operands, err error) {
	if o.from, err = parseOperand(from); err != nil {
		return o, err
	}
	if o.to, err = parseOperand(to); err != nil {
		return o, err
	}
	if o.to.bare() && o.to.inSnapshot() {
		o.to = operand{o.to.asLocal()}
	}
	if err := o.to.checkLive(); err != nil {
		return o, err
	}
	if o.from.bucket == "" && o.to.bucket == "" {
		return o, usagef("%q and %q are both local paths: write s3:// in front of the one that is in a bucket", from, to)
	}
	return o, nil
}

func (o operands) bothBare() bool { return o.from.bare() && o.to.bare() }

func (o operands) ambiguous() error {
	return usagef("cannot tell whether %q and %q are local paths or buckets: write s3:// in front of each bucket", o.from.path, o.to.path)
}

// resolve applies the rule of mv, sync and cp -r. Two bare operands are buckets, unless the source exists locally.
func (o operands) resolve() (from, to place, err error) {
	if o.bothBare() && existsLocally(o.from.path) {
		return from, to, o.ambiguous()
	}
	return o.from.opposite(o.to), o.to.opposite(o.from), nil
}

// resolveCopy applies the rule of cp for one object. The first release read every bare operand as a bucket path, so
// that reading wins wherever it can succeed.
func (o operands) resolveCopy(ctx context.Context, r *remote, warn func(operand)) (from, to place, err error) {
	from, to = o.from.opposite(o.to), o.to.opposite(o.from)
	if o.from.bare() && o.to.bucket != "" {
		from = o.from.asBucket()
		switch exists := existsLocally(o.from.path); {
		case o.from.name == "" && (exists || o.to.marked()):
			from = o.from.asLocal()
		case exists:
			switch _, err := r.Stat(ctx, from.bucket, from.name, ""); {
			case ais.IsKind(err, ais.NotFound), ais.IsKind(err, ais.Denied):
				from = o.from.asLocal()
			case err != nil:
				return from, to, oneLine(err)
			default:
				warn(o.from)
			}
		}
	}
	if o.to.bare() && o.from.marked() {
		switch _, err := r.Bucket(ctx, o.to.bucket); {
		case ais.IsKind(err, ais.NotFound):
		case err != nil && !ais.IsKind(err, ais.Denied):
			return from, to, err
		default:
			if to = o.to.asBucket(); existsLocally(o.to.bucket) {
				warn(o.to)
			}
		}
	}
	return from, to, nil
}

func existsLocally(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// localPlace parses the local argument of put and get.
func localPlace(text string) (place, error) {
	if _, marked := cutScheme(text); marked {
		return place{}, usagef("%q is in a bucket, but this argument must be a local path: 'ais cp' copies in any direction", text)
	}
	if text == "" {
		return place{}, usagef("a path must not be empty")
	}
	return place{path: text}, nil
}

func (p place) isDirectory() bool {
	info, err := os.Stat(p.path)
	return p.path != standardStream && err == nil && info.IsDir()
}
