//go:build linux

package firststart

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ais/ais/ais/node"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
)

// interrupted returns a server that was killed after it had recorded the beginning of its takeover.
func interrupted(t *testing.T, r *record, move bool) Server {
	s := serverOn(t, map[string]string{formatFile: format})
	config := node.Default()
	config.Dir = s.Config.Dir
	config.Listen = s.Config.Listen
	config.Mountpaths = s.Config.Mountpaths
	config.Console = node.ConsoleOff
	s.Config = config
	s.Around.Plan.SecretKey = "root-secret"
	drive, err := miniodrive.Open(s.Dir)
	must(t, err)
	defer func() { must(t, drive.Close()) }()
	survey, err := drive.Survey(t.Context(), func(int64) {})
	must(t, err)
	r.Drive = survey.State
	first := s
	first.Move = move
	must(t, first.begin(r, survey, nil))
	return s
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// zeroRecord does to the record what a lost sector does, and returns its former content.
func zeroRecord(t *testing.T, s Server) []byte {
	name := filepath.Join(s.Dir, recordFile)
	text, err := os.ReadFile(name)
	must(t, err)
	must(t, os.WriteFile(name, make([]byte, len(text)), 0o600))
	return text
}

func TestAnUnfinishedTakeoverSurvivesDamage(t *testing.T) {
	for want, move := range map[stage]bool{copied: false, moved: true} {
		s := interrupted(t, &record{}, move)
		if text := zeroRecord(t, s); json.Unmarshal(text, new(struct{ Finished bool })) == nil {
			t.Errorf("got %s, want a record that release 0.6.0 refuses, because it would leave the spare behind", text)
		}
		_, err := Run(t.Context(), s)
		must(t, err)
		r, err := s.readRecord()
		must(t, err)
		if r.Stage != want || !exists(s.Config.Dir, nodeFile) {
			t.Errorf("got the stage %s, want %s after a run of the node", r.Stage, want)
		}
	}
}

// The server is killed as soon as the record says that it has finished. Another release may then serve clients.
func TestDamageReopensNoTakeover(t *testing.T) {
	r := &record{}
	s := interrupted(t, r, false)
	r.Stage = copied
	must(t, s.saveRecord(r))
	zeroRecord(t, s)
	if _, err := Run(t.Context(), s); err != nil || exists(s.Config.Dir, nodeFile) {
		t.Errorf("got error %v, want a start without another import", err)
	}
}

func TestATakeoverOfAnEarlierReleaseGetsNoSpareUntilItEnds(t *testing.T) {
	s := interrupted(t, &record{Stage: copyingUnspared}, false)
	must(t, json.Unmarshal(zeroRecord(t, s), new(struct{ Finished bool })))
	if _, err := Run(t.Context(), s); !strings.Contains(fmt.Sprint(err), "takeover.json is damaged") {
		t.Errorf("got %v, want a refusal: release 0.6.0 may have finished it", err)
	}
}
