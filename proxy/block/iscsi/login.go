package iscsi

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/proxy/block/pdu"
	"github.com/ais/ais/proxy/block/scsi"
)

// The stages of a login.
const (
	stageSecurity    = 0
	stageOperational = 1
	stageFullFeature = 3
)

// Login statuses, with the class in the high byte (RFC 7143, section 11.13.5).
const (
	statusMoved          = 0x0101
	statusInitiatorError = 0x0200
	statusAuthFailed     = 0x0201
	statusForbidden      = 0x0202
	statusNotFound       = 0x0203
	statusBadVersion     = 0x0205
	statusMissingKey     = 0x0207
	statusBadSessionType = 0x0209
	statusNoSession      = 0x020a
	statusUnavailable    = 0x0301
	statusNoResources    = 0x0302
)

const (
	// portalGroup is the same on all nodes, so that an initiator sees one SCSI port wherever it is sent.
	portalGroup = "1"
	// defaultSegment is the most data in one PDU during a login, and afterwards unless more is declared.
	defaultSegment = 8192
	// maxLoginText is the most text in all PDUs of one login.
	maxLoginText  = 16 << 10
	maxNameLength = 223
)

// refusal ends a login with a status other than success.
type refusal struct {
	status uint16
	reason string
	answer pdu.Text
}

func (r *refusal) Error() string { return r.reason }

func refuse(status uint16, format string, args ...any) error {
	return &refusal{status: status, reason: fmt.Sprintf(format, args...)}
}

// refuseLookup translates an error of the Directory.
func refuseLookup(err error) error {
	if ais.IsKind(err, ais.NotFound) {
		return refuse(statusNotFound, "%s", err)
	}
	return refuse(statusUnavailable, "%s", err)
}

// login is the state of a connection until it reaches the full feature phase.
type login struct {
	server *Server
	conn   *connection
	in     pdu.Reader
	out    pdu.Writer

	first     pdu.Header // the first request
	statSN    uint32
	stage     byte
	text      []byte // the unfinished text of the current request
	textTotal int
	seen      map[string]bool // the keys so far; none may come twice
	declared  bool            // the target has declared its segment length
	discovery bool
	auth      authentication
	params    parameters
	unit      *scsi.Unit // the result, unless this is discovery
}

func newLogin(s *Server, c *connection) *login {
	return &login{server: s, conn: c, params: defaultParameters(), seen: map[string]bool{},
		in: pdu.Reader{From: c.Conn, MaxData: defaultSegment}, out: pdu.Writer{To: c.Conn}}
}

// run conducts the login and reports whether a session follows.
func (l *login) run() bool {
	var err error
	for count := 0; err == nil && l.stage != stageFullFeature; count++ {
		err = l.exchange(count == 0)
	}
	l.report(err)
	return err == nil
}

func (l *login) report(err error) {
	result, level := "invalid", slog.LevelDebug
	r, refused := errors.AsType[*refusal](err)
	switch {
	case err == nil && l.discovery:
		result = "discovery"
	case err == nil:
		result = "accepted"
	case !refused && !errors.Is(err, pdu.ErrMalformed):
		return // the peer went away, as a balancer's health check does
	case !refused:
	case r.status == statusMoved:
		result = "redirected"
	case r.status == statusAuthFailed, r.status == statusForbidden:
		result, level = "denied", slog.LevelWarn
	case r.status == statusNotFound:
		result = "not_found"
	case r.status >= statusUnavailable:
		result, level = "unavailable", slog.LevelWarn
	}
	l.server.config.Observer.Login(result)
	if err != nil {
		l.log().Log(l.conn.ctx, level, "iSCSI login not accepted", "result", result, "reason", err)
	}
}

func (l *login) log() *slog.Logger {
	c := l.conn
	return l.server.config.Log.With("target", c.target, "initiator", c.initiator, "remote", c.RemoteAddr().String())
}

// exchange answers one request.
func (l *login) exchange(first bool) error {
	var request pdu.Header
	if err := l.in.ReadHeader(&request); err != nil {
		return err
	}
	if request.Opcode() != pdu.LoginRequest {
		return pdu.Malformed("opcode %#02x before the end of the login", request.Opcode())
	}
	data, err := l.in.Data(&request)
	if err != nil {
		return err
	}
	if first {
		l.first, l.stage, l.statSN = request, request[1]>>2&3, request.Get(pdu.ExpStatSN)
	}
	response := pdu.New(pdu.LoginResponse, l.stage<<2, request.Get(pdu.TaskTag))
	copy(response[8:16], request[8:16]) // the session's identifier and handle
	response.Set(pdu.StatSN, l.statSN)
	response.Set(pdu.ExpCmdSN, l.first.Get(pdu.CmdSN))
	response.Set(pdu.MaxCmdSN, l.first.Get(pdu.CmdSN)+window-1)
	l.statSN++

	answer, err := l.step(&request, data, &response)
	if r, ok := errors.AsType[*refusal](err); ok {
		binary.BigEndian.PutUint16(response[36:], r.status)
		answer = r.answer
	} else if err != nil {
		return err
	}
	l.out.Add(&response, answer.Bytes())
	if flushErr := l.out.Flush(); err == nil {
		return flushErr
	}
	return err
}

// step advances the login by one request. It sets the response's stage and session handle.
func (l *login) step(request *pdu.Header, data []byte, response *pdu.Header) (answer pdu.Text, err error) {
	if err := l.check(request, len(data)); err != nil {
		return nil, err
	}
	l.text = append(l.text, data...)
	if request.Has(pdu.Continue) {
		return nil, nil
	}
	text, err := pdu.ParseText(l.text)
	if err != nil {
		return nil, refuse(statusInitiatorError, "%s", err)
	}
	l.text = nil
	if answer, err = l.answer(text); err != nil {
		return nil, err
	}
	if len(answer.Bytes()) > defaultSegment {
		return nil, refuse(statusInitiatorError, "too many keys")
	}
	if !request.Has(pdu.Transit) || l.auth.inProgress() {
		return answer, nil
	}
	if !l.auth.satisfied(l.conn.access) {
		return nil, refuse(statusAuthFailed, "the target requires CHAP")
	}
	next := request[1] & 3
	if next == stageFullFeature {
		if err := l.attach(); err != nil {
			return nil, err
		}
		binary.BigEndian.PutUint16(response[14:], l.server.newHandle())
	}
	response[1] |= pdu.Transit | next
	l.stage = next
	return answer, nil
}

func (l *login) check(request *pdu.Header, length int) error {
	current, next := request[1]>>2&3, request[1]&3
	l.textTotal += length
	switch {
	case request[3] != 0:
		return refuse(statusBadVersion, "protocol version %d is not supported", request[3])
	case request[14] != 0 || request[15] != 0:
		return refuse(statusNoSession, "a session has only one connection")
	case [6]byte(request[8:]) != [6]byte(l.first[8:]):
		return refuse(statusInitiatorError, "the session identifier changed")
	case current != l.stage || current > stageOperational:
		return refuse(statusInitiatorError, "unexpected login stage %d", current)
	case request.Has(pdu.Transit) && (request.Has(pdu.Continue) || next <= current || next == 2):
		return refuse(statusInitiatorError, "invalid transition from login stage %d to %d", current, next)
	case l.textTotal > maxLoginText:
		return refuse(statusInitiatorError, "more than %d bytes of login text", maxLoginText)
	}
	return nil
}

// answer processes the keys of a complete request.
func (l *login) answer(text pdu.Text) (answer pdu.Text, err error) {
	if l.conn.initiator == "" {
		if err := l.identify(text); err != nil {
			return nil, err
		}
		if !l.discovery {
			answer.Add("TargetPortalGroupTag", portalGroup)
		}
	}
	var security pdu.Text
	for _, p := range text {
		switch {
		case p.Key == "InitiatorName", p.Key == "TargetName", p.Key == "SessionType", p.Key == "InitiatorAlias":
			continue // some initiators repeat these; only the first request counts
		case l.seen[p.Key]:
			return nil, refuse(statusInitiatorError, "the key %q came twice", p.Key)
		case p.Key == "AuthMethod", strings.HasPrefix(p.Key, "CHAP_"):
			security = append(security, p)
		default:
			if err := l.params.negotiate(p, &answer); err != nil {
				return nil, err
			}
		}
		l.seen[p.Key] = true
	}
	if l.stage == stageSecurity {
		return answer, l.auth.step(l.conn.access, security, &answer)
	}
	if !l.auth.satisfied(l.conn.access) {
		return nil, refuse(statusAuthFailed, "the target requires CHAP")
	}
	for _, p := range security {
		answer.Add(p.Key, "Irrelevant")
	}
	if !l.declared && !l.discovery {
		l.declared = true
		answer.Add("MaxRecvDataSegmentLength", fmt.Sprint(maxSegment))
	}
	return answer, nil
}

// identify reads who logs in to what, checks that the initiator's name is allowed, and routes the login.
func (l *login) identify(text pdu.Text) (err error) {
	initiator, target := text.Get("InitiatorName"), text.Get("TargetName")
	if len(initiator) > maxNameLength || len(target) > maxNameLength {
		return refuse(statusInitiatorError, "a name is longer than %d bytes", maxNameLength)
	}
	if initiator == "" {
		return refuse(statusMissingKey, "InitiatorName is missing")
	}
	c := l.conn
	c.initiator = strings.ToLower(initiator)
	switch kind := text.Get("SessionType"); {
	case kind == "Discovery":
		l.discovery = true
		return nil
	case kind != "Normal" && kind != "":
		return refuse(statusBadSessionType, "unknown session type %.20q", kind)
	case target == "":
		return refuse(statusMissingKey, "TargetName is missing")
	}
	c.target = strings.ToLower(target)
	ctx, cancel := context.WithTimeout(c.ctx, l.server.config.RouteTimeout)
	defer cancel()
	if c.access, err = l.server.config.Directory.Access(ctx, c.target); err != nil {
		return refuseLookup(err)
	}
	if !c.access.allows(c.initiator) {
		return refuse(statusForbidden, "the initiator name is not allowed")
	}
	return l.route(ctx)
}

// route finds the unit, or redirects the login. A redirection must answer the first request, before authentication:
// libiscsi does not start its login again at the new address, but continues from where it was.
func (l *login) route(ctx context.Context) error {
	route, err := l.server.config.Directory.Route(ctx, l.conn.target, l.conn.LocalAddr())
	if err != nil {
		return refuseLookup(err)
	}
	if l.unit = route.Unit; l.unit == nil {
		return &refusal{status: statusMoved, reason: "served at " + route.Redirect,
			answer: pdu.Text{{Key: "TargetAddress", Value: route.Redirect + "," + portalGroup}}}
	}
	return nil
}

// attach lets an authenticated login take the place of its initiator's earlier sessions.
func (l *login) attach() error {
	if l.discovery {
		return nil
	}
	c := l.conn
	ctx, cancel := context.WithTimeout(c.ctx, l.server.config.RouteTimeout)
	defer cancel()
	// Access is checked twice: first so that a revoked initiator closes no session, then because Recheck sees this
	// connection only once it is registered.
	if err := l.confirmAccess(ctx); err != nil {
		return err
	}
	if err := l.server.replace(ctx, c); err != nil {
		return err
	}
	return l.confirmAccess(ctx)
}

func (l *login) confirmAccess(ctx context.Context) error {
	access, err := l.server.config.Directory.Access(ctx, l.conn.target)
	if err != nil {
		return refuseLookup(err)
	}
	if !l.conn.stillAllowed(access) {
		return refuse(statusForbidden, "the access rules changed during the login")
	}
	return nil
}
