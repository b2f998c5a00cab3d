package proxy

import (
	"fmt"
	"net/url"
	"strings"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/httpserver"
)

// Headers between gateway and home.
const (
	headerPassed    = "Ais-Passed"
	headerNotServed = "Ais-Not-Served"
	headerChannel   = "Ais-Channel"
	headerClient    = "Ais-Client"  // the client's IP address
	headerRequest   = "Ais-Request" // the request id
)

// headerConnection carries the client's Connection, which would act on the connection between the nodes.
const headerConnection = "Ais-Connection"

// moveHeader replaces all lines of one header with those of another, which it removes.
func moveHeader(h *fasthttp.RequestHeader, from, to string) {
	h.Del(to)
	for _, value := range h.PeekAll(from) {
		if len(value) > 0 {
			h.AddBytesV(to, value)
		}
	}
	h.Del(from)
}

// channels are the values of headerChannel. Whoever does not know the header has a client on an open network.
var channels = [...]string{httpserver.ChannelOpen: "open", httpserver.ChannelLocal: "local", httpserver.ChannelEncrypted: "encrypted"}

// Values of headerNotServed.
const (
	notServedStale = "stale-map" // the home is another node, by the map of who answers
	notServedReady = "not-ready" // it is the home, but may not serve just now: no lease, starting, stopping
	notServedDisks = "few-disks" // it is the home, but too few disks are in service for a write
)

// mark is headerPassed.
type mark struct {
	door   door
	ask    bool   // only whether it would be served
	expect bool   // the client sent Expect: 100-continue
	form   string // the name that is in the body; "" if it is in the path
	// Of a resumed download: the bytes already sent, and when the request arrived, in Unix seconds.
	skip, began int64
}

func (m mark) String() string {
	mode := "serve"
	if m.ask {
		mode = "ask"
	}
	s := m.door.String() + " " + mode
	if m.expect {
		s += " expect"
	}
	if m.form != "" {
		s += " form=" + url.PathEscape(m.form)
	}
	if m.began != 0 {
		s += fmt.Sprintf(" resume=%d,%d", m.skip, m.began)
	}
	return s
}

// parseMark reads what String wrote, and nothing else.
func parseMark(text string) (m mark, err error) {
	fields := strings.Split(text, " ")
	bad := func() (mark, error) { return mark{}, ais.Errorf(ais.Invalid, "%s: %.100q", headerPassed, text) }
	if len(fields) < 2 {
		return bad()
	}
	if fields[0] == doorAPI.String() {
		m.door = doorAPI
	}
	m.ask = fields[1] == "ask"
	for _, field := range fields[2:] {
		if name, ok := strings.CutPrefix(field, "form="); ok {
			if m.form, ok = unescape(name); !ok {
				return bad()
			}
		}
		if at, ok := strings.CutPrefix(field, "resume="); ok {
			if _, err := fmt.Sscanf(at, "%d,%d", &m.skip, &m.began); err != nil || m.skip < 0 {
				return bad()
			}
		}
		m.expect = m.expect || field == "expect"
	}
	if m.String() != text {
		return bad()
	}
	return m, nil
}
