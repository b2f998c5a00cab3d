//go:build linux

package minioserver

import (
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
)

// StateFolder is the folder in DIR that holds all state and data. No bucket name begins with a dot.
const StateFolder = ".ais.sys"

var (
	// ellipsis matches MinIO's ranges, and their usual misspellings: two dots, and the one character that editors make of three.
	ellipsis = regexp.MustCompile(`\{(\w+)(?:\.{2,}|…)(\w+)\}`)
	isURL    = regexp.MustCompile(`(?i)^[a-z][a-z0-9]*://`)
)

// readDrive finds the directory. As in MinIO, MINIO_VOLUMES overrides the arguments.
func (s *Server) readDrive(in *Input) (err error) {
	drives := in.Args
	if volumes := strings.Fields(s.env.take("MINIO_VOLUMES")); len(volumes) > 0 {
		drives = volumes
		if len(in.Args) > 0 && !slices.Equal(in.Args, volumes) {
			s.Ignored = append(s.Ignored, "the argument "+strings.Join(in.Args, " ")+", because MINIO_VOLUMES is set")
		}
	}
	switch {
	case len(drives) == 0 || len(drives) == 1 && drives[0] == "":
		return ais.Errorf(ais.Invalid, "no directory is given: run 'ais server DIR', or set MINIO_VOLUMES")
	case len(strings.Join(drives, " ")) > drivesBytesMax:
		return ais.Errorf(ais.Invalid, "the name of the directory has more than %d bytes: check the arguments and MINIO_VOLUMES", drivesBytesMax)
	case slices.ContainsFunc(drives, isURL.MatchString):
		return refuseURLs(drives)
	case len(drives) > 1 || ellipsis.MatchString(drives[0]):
		return refuseDrives(drives)
	}
	if s.Dir, err = filepath.Abs(drives[0]); err != nil {
		return ais.Errorf(ais.Invalid, "directory %q: %w", drives[0], err)
	}
	s.Node["dir"] = filepath.Join(s.Dir, StateFolder)
	return checkDir(s.Dir)
}

func refuseDrives(drives []string) error {
	paths := expand(drives)
	return ais.Errorf(ais.Invalid, "'ais server' takes one directory, but %s names several drives. For them, run:\n\n"+
		"  ais node --dir /var/lib/ais --listen 0.0.0.0:9000%s%s", strings.Join(drives, " "), mountpathFlags(paths), importAdvice(paths...))
}

// importAdvice follows a suggested `ais node`, if one of its directories holds MinIO's data.
func importAdvice(dirs ...string) string {
	i := slices.IndexFunc(dirs, miniodrive.Holds)
	if i < 0 {
		return ""
	}
	return "\n\nThat node would start empty: " + dirs[i] + " holds MinIO's data, which 'ais node' does not read. " +
		"To move the data, run the node on other directories and ports beside MinIO, and use 'ais import REMOTE'"
}

func refuseURLs(drives []string) error {
	var hosts, paths []string
	for _, drive := range expand(drives) {
		u, err := url.Parse(drive)
		if err != nil || u.Hostname() == "" {
			continue
		}
		host := u.Host
		if u.Port() == "" {
			host += ":9000"
		}
		if !slices.Contains(hosts, host) {
			hosts = append(hosts, host)
		}
		if host == hosts[0] && u.Path != "" {
			paths = append(paths, u.Path)
		}
	}
	if len(hosts) == 0 {
		hosts = []string{"HOST:9000", "..."}
	}
	return ais.Errorf(ais.Invalid, "'ais server' runs one node on one directory, and takes no URLs. For a cluster, run this on each host, with the same AIS_CLUSTER_SECRET:\n\n"+
		"  ais node --dir /var/lib/ais --listen 0.0.0.0:%s --advertise THIS_HOST --bootstrap %s%s%s",
		hosts[0][strings.LastIndex(hosts[0], ":")+1:], strings.Join(hosts, ","), mountpathFlags(paths), importAdvice(paths...))
}

func mountpathFlags(paths []string) string {
	var flags strings.Builder
	for _, p := range paths {
		flags.WriteString(" --mountpath " + p)
	}
	return flags.String()
}

const (
	drivesBytesMax = 4096
	expandedMax    = 1024 // drives in a message
)

// expand replaces decimal ranges. Others, and those that would make too many drives, stay as they are.
func expand(drives []string) []string {
	all := slices.Clone(drives)
	for i := 0; i < len(all); {
		each := expandFirst(all[i], expandedMax-len(all))
		if each == nil {
			i++
			continue
		}
		all = slices.Replace(all, i, i+1, each...)
	}
	return all
}

// expandFirst replaces the first range of a drive, or returns nil if that would add more than room drives.
func expandFirst(drive string, room int) (each []string) {
	at := ellipsis.FindStringSubmatchIndex(drive)
	if at == nil {
		return nil
	}
	from, to := drive[at[2]:at[3]], drive[at[4]:at[5]]
	first, firstErr := strconv.Atoi(from)
	last, lastErr := strconv.Atoi(to)
	if firstErr != nil || lastErr != nil || last < first || last-first > room {
		return nil
	}
	for n := range last - first + 1 {
		number := strconv.Itoa(first + n)
		padding := strings.Repeat("0", max(len(from)-len(number), 0))
		each = append(each, drive[:at[0]]+padding+number+drive[at[1]:])
	}
	return each
}

// checkDir refuses a directory whose data the server would not show.
func checkDir(dir string) error {
	has := func(name string) bool {
		_, err := os.Lstat(filepath.Join(dir, name))
		return err == nil
	}
	switch {
	case has(".") && !isDir(dir):
		return ais.Errorf(ais.Invalid, "%s is not a directory", dir)
	case has("node.json") && has(".minio.sys"):
		return ais.Errorf(ais.Precondition, "%s holds both a node and MinIO's data: run 'ais node --dir %[1]s', and then 'ais import --drive %[1]s'", dir)
	case has("node.json") && has("control"):
		return ais.Errorf(ais.Precondition, "%s is the directory of a node: run 'ais node --dir %[1]s', or give 'ais server' the directory that holds %s", dir, StateFolder)
	}
	return refuseMounts(dir)
}
