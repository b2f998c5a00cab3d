package thrash

import (
	"context"
	"strings"

	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/target/audit"
)

// auditAfterReclaim returns the output and the error of ais audit. Targets delete the slots that they gave up only
// after the map has settled, so it repeats the audit, for up to settleMax, while that is the only finding.
func auditAfterReclaim(ctx context.Context, runAudit func() ([]byte, error)) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, settleMax)
	defer cancel()
	for {
		out, err := runAudit()
		if err == nil || !onlyReclaiming(string(out)) || flow.Sleep(ctx, askEvery) != nil {
			return out, err
		}
	}
}

// onlyReclaiming reports whether unfinished deletion is all that keeps an audit from passing.
func onlyReclaiming(output string) (reclaiming bool) {
	for line := range strings.Lines(output) {
		severity, finding, _ := strings.Cut(line, " ")
		switch severity {
		case audit.Wrong.String():
			return false
		case audit.Open.String():
			if !strings.HasPrefix(strings.TrimSpace(finding), audit.RuleReclaim+":") {
				return false
			}
			reclaiming = true
		}
	}
	return reclaiming
}
