package admission

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/trace"
)

func TestStalledAuditLogDelaysOnlyAdministrativeReplies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stalled := auditlog.New(auditlog.Config{Log: slog.New(slog.DiscardHandler)}) // it does not run
		for administrative, want := range map[bool]time.Duration{true: auditWaitMax, false: 0} {
			o := &observation{auditor: &Auditor{Administrative: stalled, Requests: stalled}, handlers: &Handlers{Audit: Auditing{Requests: true}},
				record: &auditlog.Record{Sender: auditlog.Sender{Auth: "header"}, Administrative: administrative}, trace: &trace.Record{Start: time.Now()}}
			queued := stalled.Stats().QueuedBytes
			o.Answered(&fasthttp.RequestCtx{})
			o.Finished(0, 0)
			if got := time.Since(o.trace.Start); got != want || stalled.Stats().QueuedBytes == queued {
				t.Errorf("administrative=%v: waited %v with %+v, want %v and a queued line", administrative, got, stalled.Stats(), want)
			}
		}
	})
}
