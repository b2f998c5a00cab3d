package fullsize

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// The layout of the messages of sock_diag(7).
const (
	diagRequestSize = 56
	diagMessageSize = 72
	diagPortAt      = 4 // the local port, big-endian
	diagCookieAt    = 44
	diagInfo        = 2 // the attribute with a struct tcp_info

	infoReceivedAt = 128 // tcpi_bytes_received
	infoSentAt     = 200 // tcpi_bytes_sent
)

// traffic returns the bytes that each open connection between the nodes has carried, by the kernel's id of its socket.
func (c *cluster) traffic(t testing.TB) map[uint64]int64 {
	bytes := map[uint64]int64{}
	err := eachConnection(func(message []byte) {
		port := int(binary.BigEndian.Uint16(message[diagPortAt:]))
		if slices.ContainsFunc(c.nodes, func(n *node) bool { return n.clusterPort() == port }) {
			bytes[binary.NativeEndian.Uint64(message[diagCookieAt:])] = carried(message[diagMessageSize:])
		}
	})
	must(t, err)
	return bytes
}

// eachConnection visits the kernel's description of each established TCP connection over IPv4.
func eachConnection(visit func(message []byte)) (err error) {
	socket, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, unix.Close(socket)) }()
	_, err = unix.Write(socket, diagRequest())
	if err != nil {
		return err
	}
	buffer := make([]byte, 64*kib)
	for {
		size, err := unix.Read(socket, buffer)
		if err != nil {
			return err
		}
		messages, err := syscall.ParseNetlinkMessage(buffer[:size])
		if err != nil {
			return err
		}
		for _, m := range messages {
			switch m.Header.Type {
			case unix.NLMSG_DONE:
				return nil
			case unix.NLMSG_ERROR:
				return fmt.Errorf("list connections: %w", syscall.Errno(-int32(binary.NativeEndian.Uint32(m.Data))))
			}
			visit(m.Data)
		}
	}
}

func diagRequest() []byte {
	request := make([]byte, unix.NLMSG_HDRLEN+diagRequestSize)
	binary.NativeEndian.PutUint32(request, uint32(len(request)))
	binary.NativeEndian.PutUint16(request[4:], unix.SOCK_DIAG_BY_FAMILY)
	binary.NativeEndian.PutUint16(request[6:], unix.NLM_F_REQUEST|unix.NLM_F_DUMP)
	body := request[unix.NLMSG_HDRLEN:]
	body[0] = unix.AF_INET
	body[1] = unix.IPPROTO_TCP
	body[2] = 1 << (diagInfo - 1)
	binary.NativeEndian.PutUint32(body[4:], 1<<unix.BPF_TCP_ESTABLISHED)
	return request
}

// carried returns the bytes of both directions, from the attributes of a connection.
func carried(attributes []byte) int64 {
	for len(attributes) >= unix.SizeofRtAttr {
		size := int(binary.NativeEndian.Uint16(attributes))
		if binary.NativeEndian.Uint16(attributes[2:]) == diagInfo {
			info := attributes[unix.SizeofRtAttr:size]
			sent := binary.NativeEndian.Uint64(info[infoSentAt:])
			received := binary.NativeEndian.Uint64(info[infoReceivedAt:])
			return int64(sent + received)
		}
		attributes = attributes[(size+unix.RTA_ALIGNTO-1)&^(unix.RTA_ALIGNTO-1):]
	}
	return 0
}
