package admission

import (
	"strings"
	"sync"
	"time"

	"github.com/ais/ais/internal/auditlog"
)

// IsPoll reports whether the console, a monitor or another node repeats an operation to watch the cluster. No such
// operation reads an object or the name of one.
func IsPoll(operation string) bool {
	switch operation {
	case "GET /v1/buckets", "GET /v1/buckets/{bucket}", "GET /v1/devices", "GET /v1/devices/{device}", "GET /v1/config",
		"GET /v1/parse", "GET /v1/whoami", "POST /v1/join":
		return true
	}
	return strings.HasPrefix(operation, "GET /v1/cluster") || strings.HasPrefix(operation, "GET /v1/nodes/") ||
		strings.HasPrefix(operation, "GET /v1/xactions")
}

const (
	pollPeriod = 10 * time.Minute // for which the repetitions of a poll are not logged
	pollsMax   = 1024             // that are remembered; with more, a new period begins
)

// polls remembers the polls of a period. The zero value is ready for concurrent use.
type polls struct {
	mu    sync.Mutex
	since time.Time
	seen  map[poll]bool
}

type poll struct {
	user, source, agent, path string
	status                    int
}

// repeats reports whether a request is a poll that the same sender has made in this period, with the same outcome.
func (p *polls) repeats(r *auditlog.Record) bool {
	if !IsPoll(r.Operation) {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.seen == nil || len(p.seen) == pollsMax || r.Time.Sub(p.since) >= pollPeriod {
		p.seen = map[poll]bool{}
		p.since = r.Time
	}
	this := poll{r.User, r.SourceIP, r.UserAgent, r.Path, r.Status}
	repeated := p.seen[this]
	p.seen[this] = true
	return repeated
}
