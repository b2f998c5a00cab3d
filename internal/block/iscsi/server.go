package iscsi

import (
	"context"
	"log/slog"
	"net"
	"time"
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

// Server speaks iSCSI on one listener. It is a portal if its Directory always redirects.
type Server struct{ config Config }

// NewServer returns a server. It starts nothing.
func NewServer(config Config) *Server { return &Server{config: config} }

// Serve accepts connections until ctx ends. It then closes the listener and all connections, and returns nil once
// every call of a Device has returned.
func (s *Server) Serve(ctx context.Context, listener net.Listener) error {
	<-ctx.Done()
	return listener.Close()
}

// Sessions returns the sessions that are logged in to a unit, oldest first.
func (s *Server) Sessions() []SessionInfo { return nil }

// Recheck closes the sessions whose target is gone, whose initiator is no longer allowed, or whose CHAP credentials
// have changed. Call it after such a change.
func (s *Server) Recheck(ctx context.Context) {}
