package initiator

import (
	"bufio"
	"context"
	"crypto/md5"
	"crypto/rand"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"

	"github.com/ais/ais/proxy/block/pdu"
)

// Config says who logs in to what.
type Config struct {
	Portal       string // host:port
	Target       string
	LUN          uint8
	Name         string // of the initiator
	User, Secret string // for CHAP; optional
	Digests      bool   // ask for header and data digests
}

// LoginError is a login that the target refused or redirected.
type LoginError struct {
	Status  uint16 // the class is in the high byte
	Address string // of a redirection
}

func (e *LoginError) Error() string { return fmt.Sprintf("login ended with status %#04x", e.Status) }

const (
	maxRedirects = 8
	maxSegment   = 256 << 10
)

// Dial logs in to a target. Ctx limits only the login.
func Dial(ctx context.Context, config Config) (*Conn, error) {
	address := config.Portal
	for redirects := 0; ; redirects++ {
		c, err := dial(ctx, address, config)
		if err == nil {
			return c, nil
		}
		refusal, ok := errors.AsType[*LoginError](err)
		if !ok || refusal.Address == "" || redirects == maxRedirects {
			return nil, fmt.Errorf("log in to %s at %s: %w", config.Target, address, err)
		}
		address = refusal.Address
	}
}

func dial(ctx context.Context, address string, config Config) (*Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	c := newConn(conn)
	c.lun = uint64(config.LUN) << 48
	c.in.From = bufio.NewReaderSize(conn, 128<<10)
	stop := context.AfterFunc(ctx, func() { _ = c.fail(ctx.Err()) })
	err = c.login(config)
	if !stop() {
		err = ctx.Err()
	}
	if err != nil {
		_ = c.fail(err)
		return nil, err
	}
	go c.read()
	return c, nil
}

// The second byte of a login request: the current stage, and the next one if the request asks to go on.
const (
	inSecurity    = 0
	toOperational = pdu.Transit | 1
	toFullFeature = pdu.Transit | 1<<2 | 3
)

func (c *Conn) login(config Config) error {
	c.session[0] = 0x80 // the rest of the identifier is random
	_, _ = rand.Read(c.session[1:])
	methods, digest := "None", "None"
	if config.Secret != "" {
		methods = "CHAP,None"
	}
	if config.Digests {
		digest = "CRC32C"
	}
	answer, err := c.exchange(toOperational,
		"InitiatorName="+config.Name, "TargetName="+config.Target, "SessionType=Normal", "AuthMethod="+methods)
	if err == nil && answer.Get("AuthMethod") == "CHAP" {
		err = c.authenticate(config)
	}
	if err != nil {
		return err
	}
	answer, err = c.exchange(toFullFeature, "HeaderDigest="+digest, "DataDigest="+digest, "InitialR2T=Yes", "ImmediateData=Yes",
		"MaxBurstLength=1048576", "FirstBurstLength=262144", "MaxRecvDataSegmentLength="+strconv.Itoa(maxSegment))
	if err != nil {
		return err
	}
	c.segment = 8192
	if n, err := strconv.Atoi(answer.Get("MaxRecvDataSegmentLength")); err == nil && n > 0 {
		c.segment = n
	}
	if n, err := strconv.Atoi(answer.Get("FirstBurstLength")); err == nil && n > 0 && answer.Get("ImmediateData") == "Yes" {
		c.immediate = min(n, c.segment)
	}
	c.in.Digests = pdu.Digests{Header: answer.Get("HeaderDigest") == "CRC32C", Data: answer.Get("DataDigest") == "CRC32C"}
	c.out.Digests = c.in.Digests
	return nil
}

func (c *Conn) authenticate(config Config) error {
	answer, err := c.exchange(inSecurity, "CHAP_A=5")
	if err != nil {
		return err
	}
	id, idErr := strconv.ParseUint(answer.Get("CHAP_I"), 10, 8)
	challenge, err := hex.DecodeString(strings.TrimPrefix(answer.Get("CHAP_C"), "0x"))
	if err := errors.Join(idErr, err); err != nil {
		return fmt.Errorf("CHAP challenge: %w", err)
	}
	sum := md5.Sum(append(append([]byte{byte(id)}, config.Secret...), challenge...))
	_, err = c.exchange(toOperational, "CHAP_N="+config.User, "CHAP_R=0x"+hex.EncodeToString(sum[:]))
	return err
}

// exchange sends one login request and returns the text of the response.
func (c *Conn) exchange(flags byte, pairs ...string) (pdu.Text, error) {
	h := pdu.New(pdu.LoginRequest|pdu.Immediate, flags, 0)
	copy(h[8:], c.session[:])
	h.Set(pdu.ExpStatSN, c.expStatSN)
	var text []byte
	for _, pair := range pairs {
		text = append(append(text, pair...), 0)
	}
	c.out.Add(&h, text)
	if err := c.out.Flush(); err != nil {
		return nil, err
	}
	if err := c.in.ReadHeader(&h); err != nil {
		return nil, err
	}
	data, err := c.in.Data(&h)
	if err != nil {
		return nil, err
	}
	answer, err := pdu.ParseText(data)
	if status := binary.BigEndian.Uint16(h[36:]); status != 0 {
		address, _, _ := strings.Cut(answer.Get("TargetAddress"), ",")
		return nil, &LoginError{Status: status, Address: address}
	}
	if h.Opcode() != pdu.LoginResponse {
		return nil, pdu.Malformed("unexpected login response % x", h[:2])
	}
	c.expStatSN, c.maxCmdSN = h.Get(pdu.StatSN)+1, h.Get(pdu.MaxCmdSN)
	if err != nil || flags != toFullFeature || h.Has(pdu.Transit) {
		return answer, err
	}
	if len(pairs) == 0 {
		return nil, pdu.Malformed("the target does not end the login")
	}
	more, err := c.exchange(flags) // tgt takes one more round after it has declared its own keys
	return append(answer, more...), err
}
