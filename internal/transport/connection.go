package transport

import "context"

// Connection is a connection that belongs to no pool. It is for one goroutine.
type Connection struct {
	lease lease
}

// Connect makes a new connection, even if idle ones exist, which shows whether that is possible. ctx bounds its whole
// use. The caller must close it.
func (e *Endpoint) Connect(ctx context.Context, to Address) (*Connection, error) {
	d, err := e.dial(ctx, to)
	if err != nil {
		return nil, err
	}
	return &Connection{lease{dialed: d, ctx: ctx, e: e, what: errand{to: to}, stop: context.AfterFunc(ctx, d.abort)}}, nil
}

// Call is Network.Call on this connection. No call may follow an error.
func (c *Connection) Call(route string, request []byte) ([]byte, error) {
	if err := checkPath([]byte(route)); err != nil {
		return nil, err
	}
	l := &c.lease
	reply, _, err := l.call(l.ctx, route, request, readInto(nil))
	if err != nil {
		return nil, networkError(l.ctx, l.what.to, err)
	}
	return reply, nil
}

// Close ends the connection.
func (c *Connection) Close() {
	c.lease.stop()
	c.lease.e.hangUp(c.lease.dialed)
}
