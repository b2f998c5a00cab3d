package iscsi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/proxy/block/pdu"
)

// Config configures a Server. Only Directory and Log are required.
type Config struct {
	Directory Directory
	Log       *slog.Logger
	// Observer receives events for metrics.
	Observer Observer
	// Portal returns the host:port that discovery reports, such as that of a balancer. If it is nil or returns "",
	// discovery reports the address at which the initiator reached this node.
	Portal func() string
	// MaxConnections limits the sessions. The default is 256.
	MaxConnections int
	// RouteTimeout is how long a login waits for an owner. The default is 10 seconds.
	RouteTimeout time.Duration
}

// Observer receives the events of a Server. Its methods are called concurrently and must not block.
type Observer interface {
	// Login reports the end of a login: "accepted", "redirected", "discovery", "denied", "not_found",
	// "unavailable" or "invalid".
	Login(result string)
	// Command reports a finished SCSI command. Class is "read", "write", "discard" or "other". Bytes is the data
	// transferred. Failed means any outcome but GOOD status.
	Command(target, class string, bytes int, took time.Duration, failed bool)
}

// SessionInfo describes a session that is logged in to a unit.
type SessionInfo struct {
	Target    string
	Initiator string
	Remote    string // host:port
	Since     time.Time
}

const (
	// maxLogins limits the connections that are logging in or discovering. One more closes the oldest, so that
	// idle connections cannot lock initiators out.
	maxLogins = 1024
	// loginTimeout is how long such a connection may last, in addition to Config.RouteTimeout.
	loginTimeout = 15 * time.Second
	// acceptPause follows a failed accept, as when the process is out of file descriptors.
	acceptPause = 100 * time.Millisecond
)

// Server speaks iSCSI on one listener. It is a portal if its Directory always redirects.
type Server struct {
	config  Config
	buffers buffers

	mu     sync.Mutex
	logins []*connection // oldest first
	// attached holds each connection from the last step of its login until its last command has ended.
	attached map[identity][]*connection
	handle   uint16 // the last session handle (TSIH) given out
}

// identity names an initiator on a target, in lower case.
type identity struct{ target, initiator string }

// connection is a TCP connection from its accept until its last command has ended.
type connection struct {
	net.Conn
	ctx   context.Context // ends when the connection is to be closed
	end   context.CancelCauseFunc
	ended chan struct{} // closed when no command of the connection is running or ever will

	// These are set before the connection enters Server.attached.
	identity
	access Access
	// since is the time of the login, or zero before. Server.mu guards it.
	since time.Time
}

// Reasons for ending a connection.
var (
	errTooManyLogins = errors.New("too many connections are logging in")
	errReplaced      = errors.New("a new login with the same initiator name replaced the session")
	errRevoked       = errors.New("the target was removed or its access rules changed")
	errLoggedOut     = errors.New("the initiator logged out")
)

// NewServer returns a server. It starts nothing.
func NewServer(config Config) *Server {
	config.MaxConnections = cmp.Or(config.MaxConnections, 256)
	config.RouteTimeout = cmp.Or(config.RouteTimeout, 10*time.Second)
	if config.Observer == nil {
		config.Observer = unobserved{}
	}
	return &Server{config: config, attached: map[identity][]*connection{}}
}

type unobserved struct{}

func (unobserved) Login(string)                                     {}
func (unobserved) Command(string, string, int, time.Duration, bool) {}

// Serve accepts connections until ctx ends. It then closes the listener and all connections, and returns nil once
// every call of a Device has returned.
func (s *Server) Serve(ctx context.Context, listener net.Listener) error {
	var connections sync.WaitGroup
	defer connections.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	connections.Go(func() {
		<-ctx.Done()
		_ = listener.Close() // nothing is written through it
	})
	for {
		conn, err := listener.Accept()
		switch {
		case err == nil:
			c := s.admit(ctx, conn)
			connections.Go(func() { s.serve(ctx, c) })
		case ctx.Err() != nil:
			return nil
		case errors.Is(err, net.ErrClosed):
			return fmt.Errorf("accept iSCSI connection: %w", err)
		default:
			s.config.Log.Warn("cannot accept an iSCSI connection", "error", err)
			_ = flow.Sleep(ctx, acceptPause)
		}
	}
}

func (s *Server) admit(ctx context.Context, conn net.Conn) *connection {
	c := &connection{Conn: conn, ended: make(chan struct{})}
	c.ctx, c.end = context.WithCancelCause(ctx)
	context.AfterFunc(c.ctx, func() { _ = conn.Close() }) // what was to be sent has been flushed, or is given up
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.logins) == maxLogins {
		s.logins[0].end(errTooManyLogins)
		s.logins = slices.Delete(s.logins, 0, 1)
	}
	s.logins = append(s.logins, c)
	return c
}

// serve runs a connection. Ctx is that of the server: calls of the device outlive the connection.
func (s *Server) serve(ctx context.Context, c *connection) {
	defer s.forget(c)
	timer := time.AfterFunc(loginTimeout+s.config.RouteTimeout, func() { c.end(context.DeadlineExceeded) })
	defer timer.Stop()
	l := newLogin(s, c)
	if !l.run() {
		return
	}
	session := newSession(l)
	if l.unit == nil {
		session.run()
		return
	}
	timer.Stop()
	s.mu.Lock()
	s.logins = without(s.logins, c)
	c.since = time.Now()
	s.mu.Unlock()

	session.nexus = l.unit.Attach(ctx)
	defer session.nexus.Detach()
	session.log.Info("iSCSI session started")
	session.run()
	level, reason := slog.LevelInfo, context.Cause(c.ctx)
	if errors.Is(reason, pdu.ErrMalformed) {
		level = slog.LevelWarn
	}
	session.log.Log(ctx, level, "iSCSI session ended", "reason", reason)
}

// replace registers a connection, closes the earlier ones with its identity, and waits for their commands to end.
func (s *Server) replace(ctx context.Context, c *connection) error {
	s.mu.Lock()
	earlier := slices.Clone(s.attached[c.identity])
	if len(earlier) == 0 && len(s.attached) >= s.config.MaxConnections {
		s.mu.Unlock()
		return refuse(statusNoResources, "the limit of %d sessions is reached", s.config.MaxConnections)
	}
	s.attached[c.identity] = append(s.attached[c.identity], c)
	s.mu.Unlock()
	for _, old := range earlier {
		old.end(errReplaced)
	}
	for _, old := range earlier {
		if !flow.Wait(ctx, old.ended) {
			return refuse(statusUnavailable, "commands of an earlier session are still running")
		}
	}
	return nil
}

func (s *Server) forget(c *connection) {
	c.end(net.ErrClosed)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.logins = without(s.logins, c)
	if rest := without(s.attached[c.identity], c); len(rest) > 0 {
		s.attached[c.identity] = rest
	} else {
		delete(s.attached, c.identity)
	}
	close(c.ended)
}

func without[T comparable](list []T, item T) []T {
	if i := slices.Index(list, item); i >= 0 {
		return slices.Delete(list, i, i+1)
	}
	return list
}

func (s *Server) newHandle() uint16 {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.handle = max(s.handle+1, 1) // zero is reserved
	return s.handle
}

// Sessions returns the sessions that are logged in to a unit, oldest first.
func (s *Server) Sessions() []SessionInfo {
	var sessions []SessionInfo
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, list := range s.attached {
		for _, c := range list {
			if !c.since.IsZero() && c.ctx.Err() == nil {
				sessions = append(sessions, SessionInfo{c.target, c.initiator, c.RemoteAddr().String(), c.since})
			}
		}
	}
	slices.SortFunc(sessions, func(a, b SessionInfo) int { return a.Since.Compare(b.Since) })
	return sessions
}

// Recheck closes the sessions whose target is gone, whose initiator is no longer allowed, or whose CHAP credentials
// have changed. Call it after such a change.
func (s *Server) Recheck(ctx context.Context) {
	var all []*connection
	s.mu.Lock()
	for _, list := range s.attached {
		all = append(all, list...)
	}
	s.mu.Unlock()
	for _, c := range all {
		access, err := s.config.Directory.Access(ctx, c.target)
		if ais.IsKind(err, ais.NotFound) || err == nil && !c.stillAllowed(access) {
			c.end(errRevoked)
		}
	}
}

func (c *connection) stillAllowed(now Access) bool {
	return now.allows(c.initiator) && now.CHAP == c.access.CHAP
}
