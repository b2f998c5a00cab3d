//go:build simulation

package thrash

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
)

// journal is the directory of a search. It is safe for concurrent use.
//
//	journal.jsonl      a line for each seed; those of several machines can be concatenated
//	report.txt         the groups of failures, and what no seed has reached
//	seed-N/first.*     the schedule, log and command of a failure
//	seed-N/short.*     the same after shortening, for one failure of each group
type journal struct {
	dir string

	mu      sync.Mutex
	entries []played
	seeds   map[uint64]bool
}

// played is what became of one seed.
type played struct {
	Seed       uint64         `json:"seed"`
	Order      order          `json:"order"`
	Commit     string         `json:"commit"`
	Failure    string         `json:"failure,omitempty"`
	CPUSeconds float64        `json:"cpu_seconds"`
	Features   []string       `json:"features"`
	Fired      map[string]int `json:"fired"`
	Marks      map[string]int `json:"marks"`
}

const journalFile = "journal.jsonl"

// lockJournal creates the directory of a search, and keeps other searches out of it until the file is closed.
func lockJournal(dir string) (*os.File, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	lock, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		return nil, errors.Join(fmt.Errorf("another search uses %s: %w", dir, err), lock.Close())
	}
	return lock, nil
}

// openJournal continues the search in a directory, or begins one. It drops a last line that a crash has cut short.
func openJournal(dir string) (*journal, error) {
	j := &journal{dir: dir, seeds: map[uint64]bool{}}
	file := filepath.Join(dir, journalFile)
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return j, nil
	}
	if err != nil {
		return nil, err
	}
	text = text[:bytes.LastIndexByte(text, '\n')+1]
	for line := range bytes.Lines(text) {
		var entry played
		if err := json.Unmarshal(line, &entry); err != nil {
			return nil, fmt.Errorf("%s, line %d: %w", file, len(j.entries)+1, err)
		}
		j.entries = append(j.entries, entry)
		j.seeds[entry.Seed] = true
	}
	return j, os.Truncate(file, int64(len(text)))
}

func (j *journal) has(seed uint64) bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.seeds[seed]
}

func (j *journal) failureDir(seed uint64) string {
	return filepath.Join(j.dir, fmt.Sprint("seed-", seed))
}

func (j *journal) add(entry played) error {
	line, err := json.Marshal(entry)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(filepath.Join(j.dir, journalFile), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	_, err = file.Write(append(line, '\n'))
	j.mu.Lock()
	j.entries = append(j.entries, entry)
	j.seeds[entry.Seed] = true
	j.mu.Unlock()
	return errors.Join(err, file.Close(), j.writeReport())
}

func (j *journal) all() []played {
	j.mu.Lock()
	defer j.mu.Unlock()
	return slices.Clone(j.entries)
}

// particulars are the words of a failure that differ between seeds with one cause: ids, numbers, keys and times.
var particulars = regexp.MustCompile(`[^\s:]*\d[^\s:]*`)

var nineLetters = regexp.MustCompile(`\b[A-Za-z]{9}\b`)

// hideJobID replaces a word that has a capital after its first letter, as the id of a job nearly always does.
func hideJobID(word string) string {
	if word[1:] == strings.ToLower(word[1:]) {
		return word
	}
	return "_"
}

// groupOf returns the start of a failure without its particulars.
func groupOf(failure string) string {
	const wordsMax = 16 // the rest mostly quotes the state of the cluster
	failure = nineLetters.ReplaceAllStringFunc(failure, hideJobID)
	words := strings.Fields(particulars.ReplaceAllString(failure, "_"))
	return strings.Join(words[:min(len(words), wordsMax)], " ")
}

// groups returns the seeds that have failed, by group.
func (j *journal) groups() map[string][]uint64 {
	groups := map[string][]uint64{}
	for _, entry := range j.all() {
		if entry.Failure != "" {
			groups[groupOf(entry.Failure)] = append(groups[groupOf(entry.Failure)], entry.Seed)
		}
	}
	return groups
}

// shortened returns the file that describes the shortened failure of a group, or "".
func (j *journal) shortened(group string) string {
	for _, seed := range j.groups()[group] {
		file := filepath.Join(j.failureDir(seed), "short.txt")
		if _, err := os.Stat(file); err == nil {
			return file
		}
	}
	return ""
}

func (j *journal) writeReport() error {
	text := j.report()
	j.mu.Lock()
	defer j.mu.Unlock()
	return os.WriteFile(filepath.Join(j.dir, "report.txt"), []byte(text), 0o644)
}

func (j *journal) report() string {
	entries := j.all()
	var text strings.Builder
	line := func(format string, args ...any) { text.WriteString(fmt.Sprintf(format, args...) + "\n") }
	line("%d seeds were played. The last %d have passed in a row, on one commit.", countSeeds(entries), passedInARow(entries))
	groups := j.groups()
	for _, group := range slices.Sorted(maps.Keys(groups)) {
		line("\nFailed: %s\n  seeds: %v", group, groups[group])
		if file := j.shortened(group); file != "" {
			line("  shortened: %s", file)
		}
	}
	marks, faults, pairs := unreached(entries)
	line("\nMarks that no seed has reached: %s", listOrNone(marks))
	line("\nKinds of steps that no seed has performed: %s", listOrNone(faults))
	line("\nPairs of features that no seed has had: %s", listOrNone(pairs))
	return text.String()
}

func listOrNone(all []string) string {
	if len(all) == 0 {
		return "none"
	}
	return strings.Join(all, ", ")
}

// countSeeds counts a seed once, even if concatenated journals repeat it.
func countSeeds(entries []played) int {
	seeds := map[uint64]bool{}
	for _, entry := range entries {
		seeds[entry.Seed] = true
	}
	return len(seeds)
}

func passedInARow(entries []played) int {
	for i, entry := range slices.Backward(entries) {
		if entry.Failure != "" || entry.Commit != entries[len(entries)-1].Commit {
			return countSeeds(entries[i+1:])
		}
	}
	return countSeeds(entries)
}

// unreached returns the marks, kinds of steps and pairs of features that no entry has.
func unreached(entries []played) (marks, faults, pairs []string) {
	marks = slices.Sorted(maps.Keys(schedulesByMark()))
	for _, k := range stepKinds() {
		faults = append(faults, k.name)
	}
	had := map[string]bool{}
	for _, entry := range entries {
		marks = slices.DeleteFunc(marks, func(mark string) bool { return entry.Marks[mark] > 0 })
		faults = slices.DeleteFunc(faults, func(kind string) bool { return entry.Fired[kind] > 0 })
		for _, pair := range pairsOf(entry.Features) {
			had[pair] = true
		}
	}
	pairs = slices.DeleteFunc(pairsOf(slices.Collect(maps.Keys(shape{}.switches()))), func(pair string) bool {
		return had[pair] || slices.Contains(exclusivePairs(), pair)
	})
	return marks, faults, pairs
}

func pairsOf(features []string) (pairs []string) {
	features = slices.Sorted(slices.Values(features))
	for i, first := range features {
		for _, second := range features[i+1:] {
			pairs = append(pairs, first+"+"+second)
		}
	}
	return pairs
}

func TestSimulationKeepsASecondSearchOut(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "search")
	first, err := lockJournal(dir)
	must(err)
	if _, err := lockJournal(dir); !errors.Is(err, syscall.EWOULDBLOCK) {
		t.Errorf("got %v, want that a second search is refused", err)
	}
	must(first.Close())
	next, err := lockJournal(dir)
	must(err)
	must(next.Close())
}

func TestSimulationContinuesAJournal(t *testing.T) {
	dir := t.TempDir()
	first, err := openJournal(dir)
	must(err)
	for _, entry := range []played{
		{Seed: 1, Commit: "a", Failure: "lost: key k/17 of node 3f9c has no value at 12.5s, after job sKkYSRPUT"},
		{Seed: 2, Commit: "a", Failure: "lost: key k/4 of node 77ab has no value at 1m3s, after job gUzWWQMHv"},
		{Seed: 3, Commit: "a"},
		{Seed: 4, Commit: "b", Features: []string{"undo", "compressed"}, Fired: map[string]int{"reboot": 1}, Marks: map[string]int{stopRefused: 1}},
	} {
		must(first.add(entry))
	}
	file := filepath.Join(dir, journalFile)
	whole, err := os.ReadFile(file)
	must(err)
	must(os.WriteFile(file, append(whole, `{"seed":5,"comm`...), 0o644))

	second, err := openJournal(dir)
	must(err)
	must(second.add(played{Seed: 6, Commit: "b"}))
	must(second.add(played{Seed: 6, Commit: "b"})) // as from another machine
	third, err := openJournal(dir)
	must(err)
	if !third.has(4) || third.has(5) || !third.has(6) {
		t.Errorf("got the seeds %v, want all but the one that was cut short", third.seeds)
	}
	report := third.report()
	for text, want := range map[string]bool{"5 seeds were played. The last 2 have": true, "seeds: [1 2]": true,
		"compressed+undo": false, "compressed+zoned": true, "reboot": false, "blackout": true, stopRefused: false, stopAllowed: true} {
		if strings.Contains(report, text) != want {
			t.Errorf("want %q in the report = %t:\n%s", text, want, report)
		}
	}
}
