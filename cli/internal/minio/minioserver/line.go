//go:build linux

package minioserver

import (
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/ais/ais"
)

const (
	argumentBytesMax = 4096
	entriesMax       = 1 << 14
)

// line is the drives of all hosts, in the order in which they were given.
type line struct {
	scheme  string // "" for plain directories
	entries []entry
}

// entry is one drive of a line.
type entry struct {
	endpoint        // zero for a plain directory
	path     string // absolute and clean
}

// endpoint is the public address of a node.
type endpoint struct {
	host string // in lower case
	port int    // 0 if the URL has none
}

func (e endpoint) String() string { return net.JoinHostPort(e.host, strconv.Itoa(e.port)) }

var (
	// ellipsis matches MinIO's ranges, and their usual misspellings: two dots, and the one character that editors make of three.
	ellipsis = regexp.MustCompile(`\{(\w+)(\.{2,}|…)(\w+)\}`)
	isURL    = regexp.MustCompile(`(?i)^[a-z][a-z0-9]*://`)
	// isTypo matches a broken range, a list in one argument, and a broken URL. A start would found a new store there.
	isTypo = regexp.MustCompile(`[{}]|[, ]/|^[^/]+:\d*/`)
)

// readLine reads the drives. As in MinIO, MINIO_VOLUMES overrides the arguments.
func (s *Server) readLine(in *Input) (err error) {
	args := in.Args
	if volumes := strings.Fields(s.env.take("MINIO_VOLUMES")); len(volumes) > 0 {
		args = volumes
		if len(in.Args) > 0 && !slices.Equal(in.Args, volumes) {
			s.Ignored = append(s.Ignored, "the argument "+strings.Join(in.Args, " ")+", because MINIO_VOLUMES is set")
		}
	}
	if len(args) == 0 || slices.Contains(args, "") {
		return ais.Errorf(ais.Invalid, "no directory is given: run 'ais server DIR', or set MINIO_VOLUMES")
	}
	s.line, err = parseLine(args)
	return err
}

func parseLine(args []string) (l line, _ error) {
	for _, arg := range args {
		if len(arg) > argumentBytesMax {
			return l, ais.Errorf(ais.Invalid, "the name of a drive has more than %d bytes: check the arguments and MINIO_VOLUMES", argumentBytesMax)
		}
		names, err := expand(arg, entriesMax-len(l.entries))
		if err != nil {
			return l, ais.Errorf(ais.Invalid, "%.200s: %w", arg, err)
		}
		for _, name := range names {
			scheme, e, err := parseEntry(name)
			if err != nil {
				return l, err
			}
			if len(l.entries) > 0 && scheme != l.scheme {
				return l, ais.Errorf(ais.Invalid, "%s and %s have different forms: write all drives as directories, or all as URLs with one scheme", args[0], name)
			}
			l.scheme = scheme
			l.entries = append(l.entries, e)
		}
	}
	return l, nil
}

func parseEntry(name string) (scheme string, _ entry, _ error) {
	if !isURL.MatchString(name) {
		if _, err := os.Lstat(name); err != nil && isTypo.MatchString(name) {
			return "", entry{}, ais.Errorf(ais.Invalid, "%q does not exist, and looks like a mistyped list of drives: write /disk{1...4}, "+
				"/disk1 /disk2 or http://HOST/DIR. To use a directory of this name, create it first", name)
		}
		path, err := filepath.Abs(name)
		if err != nil {
			return "", entry{}, ais.Errorf(ais.Invalid, "directory %q: %w", name, err)
		}
		return "", entry{path: path}, nil
	}
	malformed := ais.Errorf(ais.Invalid, "%s is no drive of a host: write http://HOST/DIR or https://HOST:PORT/DIR", name)
	u, err := url.Parse(name)
	switch {
	case strings.Contains(strings.SplitN(name, "/", 4)[2], "@"): // the URL is not quoted, because it may hold a password
		return "", entry{}, ais.Errorf(ais.Invalid, "the URL of a drive has a user: remove it, and set MINIO_ROOT_USER and MINIO_ROOT_PASSWORD")
	case err != nil, u.Scheme != "http" && u.Scheme != "https", u.Hostname() == "", strings.ContainsAny(name, "?#"), strings.Trim(u.Path, "/") == "":
		return "", entry{}, malformed
	}
	e := entry{endpoint: endpoint{host: strings.ToLower(u.Hostname())}, path: filepath.Clean(u.Path)}
	if u.Port() != "" {
		port, err := strconv.ParseUint(u.Port(), 10, 16)
		if err != nil || port == 0 {
			return "", entry{}, malformed
		}
		e.port = int(port)
	}
	return u.Scheme, e, nil
}

// expand replaces each range of an argument by its values, of which the last varies fastest. It makes at most room names.
func expand(arg string, room int) ([]string, error) {
	names := []string{""}
	for {
		at := ellipsis.FindStringSubmatchIndex(arg)
		if at == nil {
			break
		}
		from, dots, to := arg[at[2]:at[3]], arg[at[4]:at[5]], arg[at[6]:at[7]]
		if dots != "..." {
			return nil, ais.Errorf(ais.Invalid, "write a range with three dots, as in {%s...%s}", from, to)
		}
		values, err := rangeValues(from, to, room/len(names))
		if err != nil {
			return nil, err
		}
		var longer []string
		for _, name := range names {
			for _, value := range values {
				longer = append(longer, name+arg[:at[0]]+value)
			}
		}
		names = longer
		arg = arg[at[1]:]
	}
	for i := range names {
		names[i] += arg
	}
	return names, nil
}

// rangeValues counts in decimal, or else in hexadecimal. A bound with a leading zero sets the width.
func rangeValues(from, to string, room int) (values []string, _ error) {
	base, format := 10, "%0*d"
	if strings.Trim(from+to, "0123456789") != "" {
		base, format = 16, "%0*x"
	}
	first, firstErr := strconv.ParseUint(from, base, 32)
	last, lastErr := strconv.ParseUint(to, base, 32)
	if firstErr != nil || lastErr != nil || last < first {
		return nil, ais.Errorf(ais.Invalid, "{%s...%s} is no range: write two numbers, the lower one first, as in {1...4}", from, to)
	}
	if last-first >= uint64(max(room, 0)) {
		return nil, ais.Errorf(ais.Invalid, "the line has more than %d drives", entriesMax)
	}
	width := 0
	if len(from) > 1 && from[0] == '0' || to[0] == '0' {
		width = len(to)
	}
	for n := first; n <= last; n++ {
		values = append(values, fmt.Sprintf(format, width, n))
	}
	return values, nil
}

// endpoints returns each node of the line once. They are sorted, so the order of a line does not matter.
func (l *line) endpoints() []endpoint {
	var all []endpoint
	for _, e := range l.entries {
		all = append(all, e.endpoint)
	}
	slices.SortFunc(all, func(a, b endpoint) int { return strings.Compare(a.String(), b.String()) })
	return slices.Compact(all)
}

// paths returns the directories of the entries for which ok is true.
func (l *line) paths(ok func(endpoint) bool) (paths []string) {
	for _, e := range l.entries {
		if ok(e.endpoint) {
			paths = append(paths, e.path)
		}
	}
	return paths
}
