package auditlog

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"time"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Record describes one client request. It never holds secrets, signatures, tokens or error messages, which may quote them.
type Record struct {
	Time      time.Time `json:"time"` // when the request arrived
	Node      string    `json:"node,omitempty"`
	RequestID string    `json:"request_id,omitempty"`

	Sender
	SourceIP  string `json:"source_ip,omitempty"`
	ProxyIP   string `json:"proxy_ip,omitempty"` // the trusted proxy that reported SourceIP
	UserAgent string `json:"user_agent,omitempty"`

	API       string            `json:"api,omitempty"` // "s3" or "rest"
	Operation string            `json:"operation"`
	Method    string            `json:"method,omitempty"`
	Path      string            `json:"path,omitempty"` // as sent, without the query
	Bucket    string            `json:"bucket,omitempty"`
	Key       string            `json:"key,omitempty"`
	Params    map[string]string `json:"params,omitempty"` // selected query parameters and headers

	Body     map[string]json.RawMessage `json:"body,omitempty"`     // of a REST change, redacted
	Document string                     `json:"document,omitempty"` // of an S3 bucket change
	Reply    map[string]string          `json:"reply,omitempty"`    // ids that a REST change returned

	// The permissions that the gate has checked, and how many more checks did not fit.
	Checks        []Check `json:"checks,omitempty"`
	OmittedChecks int     `json:"omitted_checks,omitempty"`

	// The keys of a request that deletes many, and how many more did not fit.
	Deleted     []string `json:"deleted,omitempty"`
	NotDeleted  []string `json:"not_deleted,omitempty"`
	OmittedKeys int      `json:"omitted_keys,omitempty"`

	Status        int     `json:"status,omitempty"`
	Error         string  `json:"error,omitempty"`      // S3 error code or REST error kind
	Cause         string  `json:"cause,omitempty"`      // of a server error: a trace.Cause
	CauseNode     string  `json:"cause_node,omitempty"` // if the cause is about another node
	WaitedFor     string  `json:"waited_for,omitempty"`
	DurationMS    float64 `json:"duration_ms,omitempty"`
	ReceivedBytes int64   `json:"received_bytes,omitempty"`
	SentBytes     int64   `json:"sent_bytes,omitempty"`

	Dropped int64 `json:"dropped,omitempty"` // with OperationGap

	// Administrative selects the log, which is why it is not stored.
	Administrative bool `json:"-"`

	details details
}

// Sender is who has sent a request.
type Sender struct {
	Auth      string `json:"auth,omitempty"` // an auth.Kind, AuthProvider or AuthFailed
	User      string `json:"user,omitempty"`
	Person    string `json:"person,omitempty"`     // the name that an identity provider shows for User
	AccessKey string `json:"access_key,omitempty"` // with temporary credentials, the key that they were issued to
	Session   string `json:"session,omitempty"`
}

const (
	// AuthFailed is Record.Auth for credentials that did not verify.
	AuthFailed = "failed"
	// AuthProvider is Record.Auth for a sign-in that an identity provider has confirmed.
	AuthProvider = "provider"
	// OperationUnknown names a request that matches no operation.
	OperationUnknown = "Unknown"
	// OperationGap names a record that stands for dropped lines.
	OperationGap = "AuditLogGap"

	// DetailBytesMax bounds each of Body, Document, Checks and the deleted keys.
	DetailBytesMax = 128 << 10
)

// ContextKey is the key under which a request's context holds its *Record.
type ContextKey struct{}

// From returns the record of a request for its handler to add to, or nil if the request is not logged on this node.
func From(ctx context.Context) *Record {
	r, _ := ctx.Value(ContextKey{}).(*Record)
	return r
}

// DryRunSuffix ends the Operation of a request that only asked what it would do.
const DryRunSuffix = " (dry run)"

// SetParam records a query parameter or header unless its value is empty.
func (r *Record) SetParam(name string, value []byte) {
	if len(value) == 0 {
		return
	}
	if r.Params == nil {
		r.Params = map[string]string{}
	}
	r.Params[name] = Clip(value, 2<<10)
}

// Severity ranks a record by its result: refusals are warnings, server failures and gaps are errors.
func (r *Record) Severity() slog.Level {
	switch {
	case r.Status >= 500 || r.Dropped > 0:
		return slog.LevelError
	case r.Status >= 400:
		return slog.LevelWarn
	}
	return slog.LevelInfo
}

// Clip returns text, cut to a number of bytes and marked if it was longer.
func Clip[T string | []byte](text T, bytesMax int) string {
	if len(text) <= bytesMax {
		return string(text)
	}
	return string(text[:bytesMax]) + "[cut]"
}

// Line encodes v as one line of JSON that is safe to show on a terminal: unlike encoding/json, it escapes every
// character that is not printable.
func Line(v any) ([]byte, error) {
	encoded, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	line := make([]byte, 0, len(encoded)+1)
	for _, c := range string(encoded) {
		if unicode.IsPrint(c) {
			line = utf8.AppendRune(line, c)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, c) {
			line = fmt.Appendf(line, `\u%04x`, unit)
		}
	}
	return append(line, '\n'), nil
}
