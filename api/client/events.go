package client

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/restwire"
)

// eventMax is the size of the largest event that a client reads, in bytes.
const eventMax = 8 << 20

// readEvents reads the events of a job until its last, or until the stream ends: then the job may go on.
func readEvents(r io.Reader, each func(*Xaction)) (last *Xaction, err error) {
	lines := bufio.NewScanner(r)
	lines.Buffer(nil, eventMax)
	event := ""
	for lines.Scan() {
		name, data, ok := bytes.Cut(lines.Bytes(), []byte(": "))
		switch {
		case !ok || len(name) == 0: // a comment, or the blank line behind an event
			continue
		case string(name) == "event":
			event = string(data)
			continue
		case event == restwire.EventError:
			var reply ErrorReply
			if err := json.Unmarshal(data, &reply); err != nil {
				return nil, ais.Errorf(ais.Unavailable, "read events: %w", err)
			}
			kind, _ := kindNamed(reply.Error.Kind)
			return nil, &ais.Error{Kind: kind, Message: reply.Error.Message}
		}
		x := &Xaction{}
		if err := json.Unmarshal(data, x); err != nil {
			return nil, ais.Errorf(ais.Unavailable, "read events: %w", err)
		}
		each(x)
		if event == restwire.EventEnd {
			return x, nil
		}
	}
	if err := lines.Err(); err != nil {
		return nil, ais.Errorf(ais.Unavailable, "read events: %w", err)
	}
	return nil, nil
}
