package notify

import (
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/userinput"
)

// defaultTimeout is how long a webhook may take for one event, unless it has its own timeout.
const defaultTimeout = time.Minute

// ParseTimeouts reads the timeouts of webhooks: NAME=DURATION, with blanks or commas between them.
func ParseTimeouts(text string) (map[string]time.Duration, error) {
	timeouts := map[string]time.Duration{}
	for _, field := range userinput.Words(text) {
		name, value, _ := strings.Cut(field, "=")
		timeout, err := userinput.DurationWithPlus(value)
		if name == "" || err != nil || timeout < time.Second || timeout > time.Hour {
			return nil, ais.Errorf(ais.Invalid, "%.80q: want NAME=DURATION from 1s to 1h, such as scanner=5m", field)
		}
		if timeouts[name] != 0 {
			return nil, ais.Errorf(ais.Invalid, "webhook %.80q is listed twice", name)
		}
		timeouts[name] = timeout
	}
	return timeouts, nil
}
