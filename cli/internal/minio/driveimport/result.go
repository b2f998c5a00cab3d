package driveimport

import (
	"slices"
	"strings"

	"github.com/ais/ais/cli/internal/minio/drivesource"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/cli/internal/minio/serverimport"
)

// Result is what became of an import.
type Result struct {
	*serverimport.Report
	// Lacking says that some objects of the drive are not in the cluster. Notes and Problems name them.
	Lacking bool `json:"lacking"`
}

// result completes a report. It returns nil without one.
func (m *Import) result(report *serverimport.Report, source *drivesource.Source) *Result {
	if report == nil {
		return nil
	}
	damaged := source.Damaged()
	r := &Result{Report: report, Lacking: m.Survey.DamagedCount > 0 || len(damaged) > 0}
	for _, d := range damaged {
		r.Notes = append(r.Notes, note("object", d.Bucket+"/"+d.Key, "not imported: version %s is damaged: %s", d.Version, d.Reason))
	}
	for _, b := range report.Buckets {
		r.Lacking = r.Lacking || b.State == serverimport.Skipped || len(b.Problems) > 0
	}
	return r
}

// Removal returns the shell command that deletes those of MinIO's files that the cluster has a copy of, or "" if there are none or
// objects are lacking. The system folder stays if a note may be about something that only it has.
func Removal(dir string, survey *miniodrive.Survey, notes []serverimport.Note, lacking bool) string {
	folders := survey.Removable()
	if !slices.ContainsFunc(notes, func(n serverimport.Note) bool { return n.Kind != "server" }) {
		folders = slices.Insert(folders, 0, miniodrive.SystemFolder)
	}
	if lacking || len(folders) == 0 {
		return ""
	}
	return "cd '" + strings.ReplaceAll(dir, "'", `'\''`) + "' && rm -r " + strings.Join(folders, " ")
}
