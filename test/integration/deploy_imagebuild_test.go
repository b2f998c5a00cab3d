package integration

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais/test/prereq"
)

// image is a stage of deploy/Dockerfile. The tests have no container engine, so they run its commands in a chroot
// with their own network namespace and host name. BusyBox stands in for the base image.
type image struct {
	entrypoint, cmd, healthcheck []string
	env                          []string
	uid, gid                     int
	volumes                      []string
	root                         string // host directory with its files
}

// stage is a FROM line, and the instructions up to the next.
type stage struct {
	from         string
	instructions []string
}

func readStages(t *testing.T) (stages []stage) {
	for line := range strings.Lines(shipped(t, "Dockerfile", nil)) {
		line = strings.TrimSpace(line)
		switch {
		case line == "" || strings.HasPrefix(line, "#"):
		case strings.HasPrefix(line, "FROM "):
			stages = append(stages, stage{from: line})
		default:
			last := &stages[len(stages)-1]
			last.instructions = append(last.instructions, line)
		}
	}
	return stages
}

// readImage builds the last stage, as docker build does without --target.
func readImage(t *testing.T) *image {
	t.Helper()
	stages := readStages(t)
	im := buildImage(t, stages[0], stages[len(stages)-1])
	if im.uid == 0 {
		t.Fatal("the image runs as root")
	}
	return im
}

// readTarget builds a named stage, as docker build does with --target.
func readTarget(t *testing.T, name string) *image {
	t.Helper()
	stages := readStages(t)
	i := slices.IndexFunc(stages, func(s stage) bool { return strings.HasSuffix(s.from, " AS "+name) })
	if i < 0 {
		t.Fatalf("the Dockerfile has no target %s", name)
	}
	return buildImage(t, stages[0], stages[i])
}

func buildImage(t *testing.T, build, final stage) *image {
	t.Helper()
	prereq.Root(t, "to give the image's files their owners")
	built := runBuildStage(t, build)
	im := &image{root: t.TempDir(), env: []string{"PATH=/usr/bin:/bin"}}
	im.installBase(t)
	for _, line := range final.instructions {
		if err := im.apply(t, built, line); err != nil {
			t.Fatalf("Dockerfile: %s: %v", line, err)
		}
	}
	return im
}

// runBuildStage runs the stage's commands on the host, and returns the directory that stands for its root.
// The program under test stands for what go build makes.
func runBuildStage(t *testing.T, build stage) string {
	root := t.TempDir()
	for _, line := range build.instructions {
		command, isRun := strings.CutPrefix(line, "RUN ")
		command = strings.ReplaceAll(command, "/out/", root+"/out/")
		if output := regexp.MustCompile(`go build .* -o (\S+)`).FindStringSubmatch(command); output != nil {
			stdoutOf(t, "install", "-D", "-m", "755", program, output[1])
		} else if isRun && !strings.HasPrefix(command, "go ") {
			stdoutOf(t, "env", "-C", "../..", "sh", "-ec", "umask 022; "+command)
		}
	}
	return root
}

func (im *image) installBase(t *testing.T) {
	succeed(t, os.Chmod(im.root, 0o755))
	stdoutOf(t, "install", "-D", "-m", "755", requireProgram(t, "busybox"), filepath.Join(im.root, "usr/bin/busybox"))
	succeed(t, os.Symlink("usr/bin", filepath.Join(im.root, "bin")))
	stdoutOf(t, "install", "-d", "-m", "1777", filepath.Join(im.root, "tmp"))
	stdoutOf(t, "install", "-D", "-m", "666", os.DevNull, filepath.Join(im.root, os.DevNull)) // a plain file will do
	for _, name := range []string{"sh", "wget", "mkdir", "cat", "sleep", "id", "env", "sed", "timeout"} {
		succeed(t, os.Symlink("busybox", filepath.Join(im.root, "usr/bin", name)))
	}
}

// installProgram copies a program of the host with its libraries. It stands in for Alpine's package.
func (im *image) installProgram(t *testing.T, name string) {
	path := requireProgram(t, name)
	stdoutOf(t, "install", "-m", "755", path, filepath.Join(im.root, "usr/bin"))
	libraries := regexp.MustCompile(`/\S+`).FindAllString(stdoutOf(t, "ldd", path), -1)
	stdoutOf(t, "cp", append([]string{"--parents", "--dereference", "--target-directory", im.root}, libraries...)...)
}

// apply carries out one instruction. built is the root of the build stage.
func (im *image) apply(t *testing.T, built, line string) error {
	instruction, rest, _ := strings.Cut(line, " ")
	fields := strings.Fields(rest)
	switch {
	case instruction == "ENTRYPOINT":
		return json.Unmarshal([]byte(rest), &im.entrypoint)
	case instruction == "CMD":
		return json.Unmarshal([]byte(rest), &im.cmd)
	case instruction == "HEALTHCHECK":
		_, command, _ := strings.Cut(rest, "CMD ")
		return json.Unmarshal([]byte(command), &im.healthcheck)
	case instruction == "USER":
		_, err := fmt.Sscanf(rest, "%d:%d", &im.uid, &im.gid)
		return err
	case instruction == "ENV":
		im.env = append(im.env, fields...)
	case instruction == "VOLUME":
		im.volumes = append(im.volumes, fields...)
		stdoutOf(t, "mkdir", "-p", filepath.Join(im.root, rest))
	case instruction == "COPY" && len(fields) == 3 && fields[0] == "--from=build":
		im.copyIn(t, filepath.Join(built, fields[1]), fields[2])
	case strings.HasPrefix(line, "RUN apk add --no-cache "):
		for _, name := range fields[3:] {
			im.installProgram(t, name)
		}
	case instruction == "EXPOSE":
	default:
		return fmt.Errorf("the test does not model this form of %s", instruction)
	}
	return nil
}

// copyIn copies a file, or the entries of a directory. The directory's own mode and owner are not copied.
func (im *image) copyIn(t *testing.T, source, destination string) {
	destination = filepath.Join(im.root, destination)
	entries, err := os.ReadDir(source)
	if err != nil {
		stdoutOf(t, "cp", "--archive", source, destination)
		return
	}
	stdoutOf(t, "install", "-d", destination)
	for _, entry := range entries {
		stdoutOf(t, "cp", "--archive", filepath.Join(source, entry.Name()), destination)
	}
}
