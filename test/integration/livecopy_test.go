package integration

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

// copySeconds is about how long a program is made to take for a copy, so that vacuum gets in between.
const copySeconds = 4

// copier is a backup program. Its scripts run with SOURCE, KIB (its size), SECONDS_WANTED, STORE (kept between the
// copies) and COPY in the environment. Each accepts the exit status for files that have changed or vanished.
type copier struct{ name, backup, restore string }

var copiers = []copier{
	{"tar", `tar -cf "$COPY.tar" -C "$SOURCE" --checkpoint=$((KIB / 10 / SECONDS_WANTED + 1)) --checkpoint-action=sleep=1 . || [ $? = 1 ]`,
		`mkdir "$COPY" && tar -xf "$COPY.tar" -C "$COPY" && rm "$COPY.tar"`},
	{"rsync", `rsync -a --delete --bwlimit=$((KIB / SECONDS_WANTED + 1)) "$SOURCE/" "$STORE/" || [ $? = 24 ]`,
		`cp -a "$STORE" "$COPY"`},
	{"restic", `export RESTIC_PASSWORD=test; [ -d "$STORE" ] || restic -r "$STORE" init; cd "$SOURCE"
		restic -r "$STORE" --no-cache backup --pack-size 4 --limit-upload $((KIB / SECONDS_WANTED + 1)) . || [ $? = 3 ]`,
		`RESTIC_PASSWORD=test restic -r "$STORE" --no-cache restore latest --target "$COPY"`},
}

// churned is the objects of a node, by path. Each has the values since a copy began, of which nil is none.
type churned struct {
	t       *testing.T
	c       *raw
	rng     *rand.Rand
	buckets []string
	values  map[string][][]byte
}

// change writes or deletes one of the first keys.
func (w *churned) change(keys int) {
	path := fmt.Sprintf("/%s/k%d", w.buckets[w.rng.IntN(len(w.buckets))], w.rng.IntN(keys))
	var body []byte
	if w.rng.IntN(4) == 0 {
		w.c.must(w.t, call{method: "DELETE", path: path})
	} else {
		body = make([]byte, []int{1000, 40_000, 40_000, 300_000, 600_000}[w.rng.IntN(5)])
		_, _ = rand.NewChaCha8([32]byte{byte(w.rng.Uint32()), byte(w.rng.Uint32()), byte(w.rng.Uint32())}).Read(body)
		w.c.must(w.t, call{method: "PUT", path: path, body: body})
	}
	if len(w.values[path]) == 0 {
		w.values[path] = [][]byte{nil}
	}
	w.values[path] = append(w.values[path], body)
}

// during changes a third of the keys while a command runs, and returns the values of that time.
func (w *churned) during(keys int, cmd *exec.Cmd) map[string][][]byte {
	for path, values := range w.values {
		w.values[path] = [][]byte{values[len(values)-1]}
	}
	ended := make(chan error, 1)
	go func() { ended <- runScript(cmd) }()
	pace := time.NewTicker(40 * time.Millisecond)
	defer pace.Stop()
	for changes := 0; ; changes++ {
		select {
		case err := <-ended:
			importOK(w.t, err)
			return maps.Clone(w.values)
		case <-pace.C:
		}
		if changes < 200 { // a slow machine must not make the copy ever larger
			w.change(keys / 3)
		}
	}
}

func runScript(cmd *exec.Cmd) error {
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%v: %w\n%s", cmd.Args, err, out)
	}
	return nil
}

func TestCopiesOfARunningNodeRestore(t *testing.T) {
	t.Parallel()
	for _, k := range copiers {
		requireProgram(t, k.name)
	}
	t.Run("one disk", func(t *testing.T) {
		t.Parallel()
		copyAndRestore(t, 1, 0, sized(1, 9))
	})
	t.Run("three disks", func(t *testing.T) {
		t.Parallel()
		copyAndRestore(t, 3, 1, sized(2, 11))
	})
}

// copyAndRestore takes copies with the copiers in turn, from the first on.
func copyAndRestore(t *testing.T, disks, first, copies int) {
	const keys = 60
	source := filepath.Join(t.TempDir(), "source")
	args := []string{"--allow-shared-filesystem"}
	for i := range disks {
		disk := filepath.Join(source, fmt.Sprint("disk", i))
		importOK(t, os.MkdirAll(disk, 0o700))
		args = append(args, "--mountpath", disk)
	}
	n := startNodeIn(t, source, args...)
	w := &churned{t: t, c: newRaw(n), rng: rand.New(rand.NewPCG(1, uint64(disks))), values: map[string][][]byte{}}
	wantCLI(t, n, "", "config", "cluster", "volume.size=16MiB")
	for bucket, policy := range map[string]string{"single": "copies=1", "mirrored": "copies=2", "coded": "ec=2+1"} {
		if disks > 1 || bucket == "single" {
			wantCLI(t, n, "", "bucket", "create", bucket, "--policy", policy)
			w.buckets = append(w.buckets, bucket)
		}
	}
	slices.Sort(w.buckets)
	wantCLI(t, n, "", "wait", "rebalance")
	for range keys * len(w.buckets) {
		w.change(keys)
	}

	var allowed []map[string][][]byte
	waited := false
	for i := range copies {
		k := copiers[(first+i)%len(copiers)]
		script := func(text string) *exec.Cmd {
			cmd := exec.CommandContext(t.Context(), "sh", "-ec", text)
			cmd.Env = append(environment(), "SOURCE="+source, "STORE="+source+"."+k.name, fmt.Sprint("COPY=", source, ".", i),
				fmt.Sprint("KIB=", bytesToCopy(source)>>10), fmt.Sprint("SECONDS_WANTED=", copySeconds))
			return cmd
		}
		for range keys / 2 * len(w.buckets) { // so that vacuum is about to begin
			w.change(keys)
		}
		if disks > 1 {
			wantCLI(t, n, "", "start", "ec", "coded")
		}
		allowed = append(allowed, w.during(keys, script(k.backup)))
		importOK(t, runScript(script(k.restore)))
		wantExtractedOneOf(t, n, fmt.Sprint(source, ".", i), allowed[i])
		if !waited {
			awaitStatus(t, n, "of emptied files stay")
			waited = true
		}
		if i+1 < copies {
			wantCLI(t, n, "completed", "start", "vacuum", "--progress")
		}
	}

	for i, values := range allowed {
		n.kill()
		n.wantNoViolation(t)
		importOK(t, errors.Join(os.RemoveAll(source), os.Rename(fmt.Sprint(source, ".", i), source)))
		n.start()
		for path, values := range values {
			wantOneOf(t, w.c, fmt.Sprintf("copy %d, by %s", i, copiers[(first+i)%len(copiers)].name), path, values)
		}
		awaitStatus(t, n, " is ok")
		w.c.put(t, "single", "new", []byte("the node takes writes"))
	}
}

func TestExtractFromACopyWhoseTickIsNewerThanItsVolumes(t *testing.T) {
	t.Parallel()
	_, n, source := layOutServer(t)
	n.startServer()
	c := newRaw(n)
	c.makeBucket(t, "files")
	c.put(t, "files", "before", []byte("kept"))

	const tickFile = ".ais.sys/mountpath/.ais/tick"
	var tick []byte
	awaitTick := func() {
		eventually(t, hangMax, "a new tick is written", func() error {
			now, err := os.ReadFile(filepath.Join(source, tickFile))
			if err != nil {
				return err
			}
			if bytes.Equal(now, tick) {
				return errors.New("it is the same")
			}
			tick = now
			return nil
		})
	}
	awaitTick()
	n.signal(syscall.SIGSTOP) // cp fails if a temporary file vanishes
	x := newExtraction(t, n, source)
	n.signal(syscall.SIGCONT)
	for i := range 3 { // the first two ticks may have begun before the first write
		c.put(t, "files", fmt.Sprint("during", i), []byte("not copied"))
		awaitTick()
	}
	importOK(t, os.WriteFile(filepath.Join(x.dir, tickFile), tick, 0o600))

	x.run(0, x.all())
	x.wantFiles(map[string][]byte{"files/before": []byte("kept")})
}

// bytesToCopy returns the size of the volumes and shards below a folder.
func bytesToCopy(dir string) (size int64) {
	files, _ := filepath.Glob(filepath.Join(dir, "disk*", ".ais", "volumes", "*")) // the pattern is valid
	shards, _ := filepath.Glob(filepath.Join(dir, "disk*", ".ais", "shards", "*"))
	for _, name := range append(files, shards...) {
		if info, err := os.Stat(name); err == nil {
			size += info.Size()
		}
	}
	return size
}

func awaitStatus(t *testing.T, n *node, want string) {
	t.Helper()
	eventually(t, hangMax, fmt.Sprintf("the status says %q", want), func() error {
		out, err := runAIS(t.Context(), n, nil, "status")
		if !strings.Contains(string(out), want) {
			return fmt.Errorf("got %s, error %v", out, err)
		}
		return nil
	})
}

func isAbsent(value []byte) bool { return value == nil }

// wantOneOf accepts each value that an object had during a copy.
func wantOneOf(t *testing.T, c *raw, when, path string, values [][]byte) {
	t.Helper()
	var got reply
	eventually(t, hangMax, "the node serves "+path, func() (err error) {
		if got, err = c.do(t.Context(), call{method: "GET", path: path}); err == nil && got.status == http.StatusServiceUnavailable {
			err = errors.New(got.String())
		}
		return err
	})
	switch {
	case got.status == http.StatusNotFound && slices.ContainsFunc(values, isAbsent):
	case got.status == http.StatusOK && slices.ContainsFunc(values, func(v []byte) bool { return bytes.Equal(v, got.body) }):
	default:
		t.Errorf("%s: %s had %d values during the copy, and is now %d %s with %d bytes", when, path, len(values), got.status, got.code, len(got.body))
	}
}

// wantExtractedOneOf is wantOneOf for the files that 'ais extract' gets from a copy.
func wantExtractedOneOf(t *testing.T, n *node, copied string, allowed map[string][][]byte) {
	t.Helper()
	to := t.TempDir()
	said, _ := runOffline(t, n.cli(), nil, slices.Concat([]string{"extract", "--to", to}, matches(t, copied, "d*"))...) // data, and the disks
	if strings.Contains(said, "may lack") {
		t.Errorf("%s: %s", copied, said)
	}
	for path, values := range allowed {
		got, err := os.ReadFile(filepath.Join(to, path))
		absent := err != nil && slices.ContainsFunc(values, isAbsent)
		if !absent && (err != nil || !slices.ContainsFunc(values, func(v []byte) bool { return bytes.Equal(v, got) })) {
			t.Errorf("%s: %s had %d values during the copy, and is extracted with %d bytes, error %v:\n%s", copied, path, len(values), len(got), err, said)
		}
	}
}
