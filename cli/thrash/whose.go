package thrash

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// whose says which node has opened a connection that was accepted here: -1 if it is no node, and ok false if
// nobody has it any more. The kernel says which inode the other end of it is, and which process has that open.
func whose(c *net.TCPConn, nodeOf func(pid int) int) (node int, ok bool) {
	remote, local := c.RemoteAddr().(*net.TCPAddr), c.LocalAddr().(*net.TCPAddr)
	inode, err := askInode(remote, local)
	if err != nil { // a kernel that cannot be asked
		inode = findInode("/proc/net/tcp", kernelAddress(remote), kernelAddress(local))
	}
	if inode == "" {
		return -1, false
	}
	processes, err := os.ReadDir("/proc")
	if err != nil {
		return -1, true
	}
	want := "socket:[" + inode + "]"
	for _, p := range processes {
		pid, err := strconv.Atoi(p.Name())
		if err != nil {
			continue
		}
		if node := nodeOf(pid); node >= 0 && hasOpen(pid, want) {
			return node, true
		}
	}
	return -1, true
}

// askInode asks the kernel for the inode of the TCP socket between two IPv4 addresses; "" if there is none, or the process that had it
// has closed it. Unlike a look into the kernel's table of all sockets it takes no longer where there are many (sock_diag(7)).
func askInode(local, remote *net.TCPAddr) (string, error) {
	const (
		headSize, askSize = 16, 56 // of struct nlmsghdr, struct inet_diag_req_v2
		inodeAt           = headSize + 68
	)
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_RAW|unix.SOCK_CLOEXEC, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return "", fmt.Errorf("netlink: %w", err)
	}
	defer unix.Close(fd)
	order := binary.NativeEndian
	q := order.AppendUint32(nil, headSize+askSize)
	q = order.AppendUint16(q, unix.SOCK_DIAG_BY_FAMILY)
	q = order.AppendUint16(q, unix.NLM_F_REQUEST)
	q = append(q, make([]byte, 8)...)                                   // no sequence, no port
	q = append(q, unix.AF_INET, unix.IPPROTO_TCP, 0, 0, 255, 255, 0, 0) // in any state
	q = binary.BigEndian.AppendUint16(q, uint16(local.Port))
	q = binary.BigEndian.AppendUint16(q, uint16(remote.Port))
	for _, a := range []*net.TCPAddr{local, remote} {
		q = append(append(q, a.IP.To4()...), make([]byte, 12)...)
	}
	q = append(q, 0, 0, 0, 0, 255, 255, 255, 255, 255, 255, 255, 255) // any interface, no cookie
	if err := unix.Send(fd, q, 0); err != nil {
		return "", fmt.Errorf("netlink: %w", err)
	}
	answer := make([]byte, 4096)
	n, err := unix.Read(fd, answer)
	if err != nil || n < headSize+4 {
		return "", fmt.Errorf("netlink: %d bytes: %w", n, err)
	}
	if order.Uint16(answer[4:]) == unix.NLMSG_ERROR {
		if errno := unix.Errno(-int32(order.Uint32(answer[headSize:]))); errno != unix.ENOENT {
			return "", fmt.Errorf("netlink: %w", errno)
		}
		return "", nil
	}
	if n < inodeAt+4 || order.Uint32(answer[inodeAt:]) == 0 {
		return "", nil
	}
	return strconv.FormatUint(uint64(order.Uint32(answer[inodeAt:])), 10), nil
}

// kernelAddress is an IPv4 address as the kernel writes it: bytes as in memory, in hexadecimal.
func kernelAddress(a *net.TCPAddr) string {
	ip := a.IP.To4()
	if ip == nil {
		return ""
	}
	return fmt.Sprintf("%02X%02X%02X%02X:%04X", ip[3], ip[2], ip[1], ip[0], a.Port)
}

// findInode finds the same in a table of the kernel's.
func findInode(table, local, remote string) string {
	f, err := os.Open(table)
	if err != nil {
		return ""
	}
	defer f.Close()
	for lines := bufio.NewScanner(f); lines.Scan(); {
		if !strings.Contains(lines.Text(), local+" "+remote) {
			continue
		}
		fields := strings.Fields(lines.Text())
		if len(fields) > 9 && fields[1] == local && fields[2] == remote && fields[9] != "0" {
			return fields[9]
		}
	}
	return ""
}

func hasOpen(pid int, what string) bool {
	dir := filepath.Join("/proc", strconv.Itoa(pid), "fd")
	files, err := os.ReadDir(dir)
	if err != nil {
		return false
	}
	for _, f := range files {
		if to, err := os.Readlink(filepath.Join(dir, f.Name())); err == nil && to == what {
			return true
		}
	}
	return false
}
