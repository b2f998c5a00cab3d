//go:build linux

package firststart

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ais/ais/ais/node"
	"github.com/ais/ais/ais/provision"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/cli/internal/minio/serverimport"
	"github.com/ais/ais/cmap/control"
)

const (
	formatFile = ".minio.sys/format.json"
	format     = `{"format":"xl-single","xl":{"version":"3","sets":[["a"]]}}`
	recordFile = ".ais.sys/" + recordBase
)

func serverOn(t *testing.T, files map[string]string) Server {
	dir := t.TempDir()
	for name, content := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	state := filepath.Join(dir, ".ais.sys")
	if err := os.MkdirAll(state, 0o700); err != nil { // as the lock does
		t.Fatal(err)
	}
	return Server{Dir: dir, Config: node.Config{Dir: state, Listen: "127.0.0.1:0", Mountpaths: []string{state + "/mountpath"}}, Getenv: func(string) string { return "" },
		Around: node.Surroundings{Log: slog.New(slog.DiscardHandler), Plan: &provision.Plan{AccessKey: "root"}}}
}

func TestRefusals(t *testing.T) {
	rootOff, err := os.ReadFile("testdata/root-off.meta")
	if err != nil {
		t.Fatal(err)
	}
	for want, files := range map[string]map[string]string{
		`the format "fs"`:                       {formatFile: `{"format":"fs"}`},
		"is not a drive of MinIO":               {".minio.sys/other": ""},
		"a format that ais does not read":       {formatFile: format, "photos/cat/xl.json": ""},
		"both ais and MinIO":                    {formatFile: format, ".ais.sys/node.json": ""},
		"MinIO's files are gone":                {recordFile: `{"finished":false}`},
		"since its unfinished takeover":         {formatFile: format, recordFile: `{"finished":false,"drive":{"digest":"other"}}`},
		"root_access=off":                       {formatFile: format, ".minio.sys/config/config.json/xl.meta": string(rootOff)},
		"takeover.json is damaged":              {recordFile: `{`},
		`"finished" is missing`:                 {formatFile: format, recordFile: `{"gidished":true}`},
		"objects in MinIO's format":             {"photos/cat/xl.meta": ""},
		"has the only copy of some objects":     {recordFile: `{"finished":"moving"}`},
		"Mount or restore that folder":          {formatFile: format, miniodrive.MoveFile: ""},
		`otherwise with {"finished": "moving"}`: {formatFile: format, miniodrive.MoveFile: "", recordFile: `{`},
	} {
		s := serverOn(t, files)
		used := exists(s.Config.Dir, recordBase)
		if _, err := Run(t.Context(), s); !strings.Contains(fmt.Sprint(err), want) || exists(s.Config.Dir, recordBase) != used {
			t.Errorf("got %v, want an error with %q and no new record", err, want)
		}
	}
	s := serverOn(t, map[string]string{formatFile: format})
	s.Around.Plan.AccessKey = ""
	if _, err := Run(t.Context(), s); !strings.Contains(fmt.Sprint(err), "MINIO_ROOT_USER") {
		t.Errorf("without a root key: got %v", err)
	}
}

func TestSpace(t *testing.T) {
	s := serverOn(t, nil)
	for _, b := range []miniodrive.Bucket{{Versions: 1, Bytes: 1 << 60}, {Markers: 1 << 48}} {
		if err := s.checkSpace(&miniodrive.Survey{Buckets: []miniodrive.Bucket{b}}, false, nil); !strings.Contains(fmt.Sprint(err), "AIS_TAKEOVER=move") {
			t.Errorf("%+v: got %v, want a refusal", b, err)
		}
	}
	for largest, fits := range map[int64]bool{1: true, 1 << 59: false} {
		b := miniodrive.Bucket{Versions: 1 << 40, Bytes: 1 << 60, LargestKey: miniodrive.Size{Bytes: largest}}
		if err := s.checkSpace(&miniodrive.Survey{Buckets: []miniodrive.Bucket{b}}, true, nil); (err == nil) != fits {
			t.Errorf("a move with a key of %d bytes: got %v", largest, err)
		}
	}
	large := &miniodrive.Survey{Buckets: []miniodrive.Bucket{{Versions: 1 << 30, Bytes: 1 << 60}}}
	if err := s.checkSpace(large, true, nil); !strings.Contains(fmt.Sprint(err), "padding") {
		t.Errorf("a move of large objects: got %v, want a refusal", err)
	}
	compressed := &miniodrive.Survey{Buckets: []miniodrive.Bucket{{Versions: 1 << 40, Bytes: 1 << 60, Saved: 1 << 59}}}
	if err := s.checkSpace(compressed, true, nil); !strings.Contains(fmt.Sprint(err), "MINIO_COMPRESSION_ENABLE=on") {
		t.Errorf("a move that decompresses: got %v, want a refusal", err)
	}
	s.Around.Plan.Defaults = map[control.Name]string{control.BucketCompression: "zstd"}
	for _, fits := range []bool{true, false} {
		err := s.checkSpace(compressed, true, func(int64) (bool, error) { return fits, nil })
		if (err == nil) != fits {
			t.Errorf("a move whose trial of the compression fits: %t: got %v", fits, err)
		}
	}
}

func TestAMoveStaysOne(t *testing.T) {
	s := serverOn(t, nil)
	r := &record{}
	for _, move := range []bool{true, false} {
		s.Move = move
		if err := s.begin(r, &miniodrive.Survey{State: miniodrive.State{Digest: fmt.Sprint(move)}}, nil); err != nil || r.Stage != moving {
			t.Fatalf("got %s, error %v", r.Stage, err)
		}
	}
	text, err := os.ReadFile(filepath.Join(s.Dir, recordFile))
	if err != nil || json.Unmarshal(text, new(struct{ Finished bool })) == nil {
		t.Errorf("got %s, error %v, want a record that release 0.6.0 refuses", text, err)
	}
}

func TestTheReportIsShortAndBeginsWithWhatNeedsAction(t *testing.T) {
	notes := []serverimport.Note{{Kind: "server", Reason: "general"}}
	for i := range 40 {
		notes = append(notes, serverimport.Note{Kind: "bucket", Name: fmt.Sprint(i), Reason: "tags"}, serverimport.Note{Kind: "object", Reason: fmt.Sprint(i)})
	}
	notes = append(notes, serverimport.Note{Kind: "user", Name: "ann", Reason: "lost"})
	sortByUrgency(notes)
	lines, omitted := summarize(notes)
	if len(lines) != linesMax || omitted != 31 || lines[0].kind != "object" || lines[9].who() != "ann" || lines[10].who() != "0, 1, 2, 3, 4 and 35 more" {
		t.Errorf("got %v, and %d omitted", lines, omitted)
	}
}

func TestActivityBesideTheServerIsLogged(t *testing.T) {
	s := serverOn(t, map[string]string{formatFile: format, ".minio.sys/tmp/upload": ""})
	var log strings.Builder
	s.Around.Log = slog.New(slog.NewTextHandler(&log, nil))
	r := &record{Stage: copied}
	for range 2 {
		if !s.warnOfActivity(r) || strings.Count(log.String(), "MinIO seems to be running") != 1 {
			t.Errorf("got %q, want one warning", &log)
		}
	}
}

func TestWarn(t *testing.T) {
	for want, files := range []map[string]string{{formatFile: format, ".ais.sys/node.json": ""}, {formatFile: format}} {
		s := serverOn(t, files)
		s.Config.Mountpaths = []string{s.Dir, t.TempDir()}
		var log strings.Builder
		Warn(slog.New(slog.NewTextHandler(&log, nil)), s.Config)
		if got := strings.Count(log.String(), "ais server"); got != want {
			t.Errorf("got %q, want %d warnings", &log, want)
		}
	}
}

func TestAFinishedTakeoverSurvivesDamage(t *testing.T) {
	const finished = `{"finished":true,"buckets":["photos"]}`
	s := serverOn(t, map[string]string{recordFile: finished, ".ais.sys/" + settingsBase: `{}`})
	for _, damaged := range []string{finished, strings.Repeat("\x00", len(finished)), strings.Replace(finished, "f", "g", 1), "{"} {
		if err := os.WriteFile(filepath.Join(s.Dir, recordFile), []byte(damaged), 0o600); err != nil {
			t.Fatal(err)
		}
		if folders, err := Run(t.Context(), s); err != nil || len(folders) != 1 {
			t.Errorf("%q: got %q, %v", damaged, folders, err)
		}
		if err := os.WriteFile(filepath.Join(s.Config.Dir, settingsBase), []byte{0, 0}, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}
