package thrash

import (
	"os"
	"path/filepath"
	"regexp"

	"github.com/ais/ais/cmap/invariant"
)

var logName = regexp.MustCompile(`^node\d+\.log$`)

// reportInvariants fails the run if any node, also one that has left, has logged a violated invariant.
func (r *run) reportInvariants() {
	files, err := os.ReadDir(r.Dir)
	if err != nil {
		r.ledger.violation(&Violation{Kind: Audit, Message: "list the logs: " + err.Error()})
	}
	for _, file := range files {
		if file.IsDir() || !logName.MatchString(file.Name()) {
			continue
		}
		log, err := os.ReadFile(filepath.Join(r.Dir, file.Name()))
		if err != nil {
			r.ledger.violation(&Violation{Kind: Audit, Message: "read a log: " + err.Error()})
		}
		if line := invariant.FirstViolation(string(log)); line != "" {
			r.ledger.violation(&Violation{Kind: Audit, Message: file.Name() + ": " + line})
		}
	}
}
