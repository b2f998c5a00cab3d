//go:build linux

package firststart

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ais/ais/ais/node"
	"github.com/ais/ais/ais/provision"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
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
	return Server{Dir: dir, Config: node.Config{Dir: filepath.Join(dir, ".ais.sys"), Listen: "127.0.0.1:0"},
		Around: node.Surroundings{Log: slog.New(slog.DiscardHandler), Plan: &provision.Plan{AccessKey: "root"}}}
}

func TestRefusals(t *testing.T) {
	rootOff, err := os.ReadFile("testdata/root-off.meta")
	if err != nil {
		t.Fatal(err)
	}
	for want, files := range map[string]map[string]string{
		`the format "fs"`:                 {formatFile: `{"format":"fs"}`},
		"is not a drive of MinIO":         {".minio.sys/other": ""},
		"a format that ais does not read": {formatFile: format, "photos/cat/xl.json": ""},
		"both ais and MinIO":              {formatFile: format, ".ais.sys/node.json": ""},
		"MinIO's files are gone":          {recordFile: `{}`},
		"since its unfinished takeover":   {formatFile: format, recordFile: `{"drive":{"digest":"other"}}`},
		"root_access=off":                 {formatFile: format, ".minio.sys/config/config.json/xl.meta": string(rootOff)},
		"takeover.json is damaged":        {recordFile: `{`},
	} {
		s := serverOn(t, files)
		used := exists(s.Config.Dir, ".")
		if _, err := Run(t.Context(), s); !strings.Contains(fmt.Sprint(err), want) || exists(s.Config.Dir, ".") != used {
			t.Errorf("got %v, want an error with %q and no new folder", err, want)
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
		if err := s.checkSpace(&miniodrive.Survey{Buckets: []miniodrive.Bucket{b}}); !strings.Contains(fmt.Sprint(err), "ais import --drive") {
			t.Errorf("%+v: got %v, want a refusal", b, err)
		}
	}
}

func TestActivityBesideTheServerIsLogged(t *testing.T) {
	s := serverOn(t, map[string]string{formatFile: format, ".minio.sys/tmp/upload": ""})
	var log strings.Builder
	s.Around.Log = slog.New(slog.NewTextHandler(&log, nil))
	r := &record{Finished: true}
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
