package auth

import (
	"bytes"
	"slices"
)

// restoreSent replaces the headers that the HTTP server has rewritten with their lines as sent, which package httpserver keeps
// in Ais-Sent. An older gateway forwards a client's own Ais-Sent, so it cannot stand in for anything that is stored.
func (s *scratch) restoreSent() {
	if s.sent == nil {
		return
	}
	for _, name := range [...]string{"connection", "content-length", "content-type", "cookie", "expect", "trailer", "transfer-encoding", "user-agent"} {
		sent, ok := lastValue(s.sent, name)
		switch used, present := lastValue(s.headers, name); name {
		case "content-length":
			ok = ok && present && bytes.Equal(bytes.TrimLeft(sent, "0"), bytes.TrimLeft(used, "0"))
		case "content-type":
			ok = ok && bytes.Equal(sent, used)
		}
		if !ok {
			continue
		}
		s.headers = slices.DeleteFunc(s.headers, func(h headerLine) bool { return string(h.name) == name })
		for _, h := range s.sent {
			if string(h.name) == name {
				s.headers = append(s.headers, h)
			}
		}
	}
}

func lastValue(lines []headerLine, name string) (value []byte, ok bool) {
	for _, h := range slices.Backward(lines) {
		if string(h.name) == name {
			return h.value, true
		}
	}
	return nil, false
}
