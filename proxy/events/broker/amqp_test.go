package broker

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/internal/sockets"
)

// alarmed is a network with an imitation of RabbitMQ under a disk alarm.
type alarmed struct{ sockets.Network }

func (alarmed) Dial(context.Context, net.Dialer, string, string) (net.Conn, error) {
	client, server := net.Pipe()
	go serveAlarmed(server)
	return client, nil
}

// serveAlarmed sends each method after a frame of the client, and then only reads.
func serveAlarmed(conn net.Conn) {
	send := func(channel, class, method byte, arguments string) {
		size := binary.BigEndian.AppendUint32(nil, uint32(4+len(arguments)))
		_, _ = conn.Write(slices.Concat([]byte{1, 0, channel}, size, []byte{0, class, 0, method}, []byte(arguments), []byte{0xce}))
	}
	receive := func() {
		var head [7]byte
		_, _ = io.ReadFull(conn, head[:])
		_, _ = io.CopyN(io.Discard, conn, int64(binary.BigEndian.Uint32(head[3:]))+1)
	}
	const empty = "\x00\x00\x00\x00"
	_, _ = io.CopyN(io.Discard, conn, int64(len("AMQP0091")))
	send(0, 10, 10, "\x00\x09"+empty+"\x00\x00\x00\x05PLAIN"+empty) // connection.start
	receive()
	send(0, 10, 30, empty+empty) // connection.tune
	receive()
	receive()
	send(0, 10, 41, "\x00") // connection.open-ok
	receive()
	send(1, 20, 11, empty) // channel.open-ok
	receive()
	send(1, 85, 11, "") // confirm.select-ok
	receive()
	send(0, 10, 60, "\x0blow on disk") // connection.blocked
	_, _ = io.Copy(io.Discard, conn)
}

func TestAnAlarmOfRabbitMQIsNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := New(notify.Broker{Kind: notify.AMQP, Servers: "broker.test:1", Topic: "events"}, alarmed{}, nil)
		err := p.Publish(t.Context(), make([]notify.Message, 1))[0]
		if !errors.Is(err, errBlocked) || err.Error() != "the broker blocks publishers: low on disk" {
			t.Errorf("got %v", err)
		}
	})
}
