package systemd

import (
	"context"
	"errors"
	"net"
)

// NotifyReady ends the start of a service of Type=notify.
func NotifyReady(ctx context.Context, getenv func(string) string) error {
	socket := getenv("NOTIFY_SOCKET")
	if socket == "" {
		return nil
	}
	conn, err := new(net.Dialer).DialContext(ctx, "unixgram", socket)
	if err != nil {
		return err
	}
	_, err = conn.Write([]byte("READY=1"))
	return errors.Join(err, conn.Close())
}
