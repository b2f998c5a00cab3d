//go:build linux

package firststart

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ais/ais/cli/internal/minio/driveimport"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/cli/internal/minio/serverimport"
)

// The bounds of the report in the log. The record has all notes.
const (
	linesMax = 12
	namesMax = 5
)

// urgency orders the kinds of notes: lost objects, then lost access, then changed behaviour, and last what holds for every drive.
var urgency = []string{"object", "user", "key", "group", "policy", driveimport.KindSetting, "bucket", "server"}

func sortByUrgency(notes []serverimport.Note) {
	slices.SortStableFunc(notes, func(a, b serverimport.Note) int {
		return cmp.Compare(slices.Index(urgency, a.Kind), slices.Index(urgency, b.Kind))
	})
}

// line is the notes that say the same of several things.
type line struct {
	kind, reason string
	names        []string
}

// summarize merges sorted notes. Each kind gets an equal share of the lines, so that damaged objects do not hide a lost user.
func summarize(notes []serverimport.Note) (lines []line, omitted int) {
	places := map[[2]string]int{}
	kinds := map[string]int{} // how many lines each has
	for _, n := range notes {
		at, known := places[[2]string{n.Kind, n.Reason}]
		if !known {
			at = len(lines)
			places[[2]string{n.Kind, n.Reason}] = at
			lines = append(lines, line{kind: n.Kind, reason: n.Reason})
			kinds[n.Kind]++
		}
		lines[at].names = append(lines[at].names, n.Name)
	}
	for all := len(lines); all-omitted > linesMax; omitted++ {
		longest := slices.MaxFunc(urgency, func(a, b string) int {
			return cmp.Or(cmp.Compare(kinds[a], kinds[b]), cmp.Compare(slices.Index(urgency, a), slices.Index(urgency, b)))
		})
		kinds[longest]--
	}
	return slices.DeleteFunc(lines, func(l line) bool {
		kinds[l.kind]--
		return kinds[l.kind] < 0
	}), omitted
}

func (l *line) who() string {
	if more := len(l.names) - namesMax; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(l.names[:namesMax], ", "), more)
	}
	return strings.Join(l.names, ", ")
}

func (s *Server) report(r *record, survey *miniodrive.Survey) {
	log := s.Around.Log
	lines, omitted := summarize(r.Notes)
	for _, l := range lines {
		if l.kind == "server" {
			log.Info("as in every takeover", "reason", l.reason)
		} else {
			log.Warn("changed or left out in the copy from MinIO", "kind", l.kind, "name", l.who(), "reason", l.reason)
		}
	}
	fields := []any{"buckets", len(r.Buckets), "report", filepath.Join(s.Config.Dir, recordBase)}
	if omitted > 0 {
		fields = append(fields, "further_notes", omitted)
	}
	if removal := driveimport.Removal(s.Dir, survey, r.Notes, r.Lacking); removal != "" {
		fields = append(fields, "delete_with", removal)
	}
	switch {
	case r.Lacking:
		log.Warn("took over MinIO's drive WITHOUT SOME OBJECTS; keep MinIO's files until you have saved what you need of those", fields...)
	case r.Stage == moved:
		log.Warn("moved MinIO's drive into ais, which now has the only copy of its objects", fields...)
	default:
		log.Warn("took over MinIO's drive; its files are unchanged, and you can delete them once you have checked the copy", fields...)
	}
	log.Warn("back up the directory itself: DIR/* misses the hidden folder that now has all data", "folder", s.Config.Dir)
}
