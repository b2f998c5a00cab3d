package iscsi

import (
	"bytes"
	"io"
	"testing"
	"testing/synctest"

	"github.com/ais/ais/proxy/block/pdu"
)

func wire(messages ...message) []byte {
	var b bytes.Buffer
	w := pdu.Writer{To: &b}
	for _, m := range messages {
		w.Add(&m.Header, m.data)
	}
	_ = w.Flush() // a buffer takes everything
	return b.Bytes()
}

// feed sends bytes on a new connection and waits until the server has done all that it will.
// The bubble fails the test if a goroutine of the server then cannot end.
func (f *fixture) feed(streams ...[]byte) {
	conn := f.pipe()
	go func() { _, _ = io.Copy(io.Discard, conn) }()
	for _, stream := range streams {
		_, _ = conn.Write(stream) // the server may close at any point
		synctest.Wait()
	}
}

func FuzzLogin(f *testing.F) {
	f.Add(wire(
		message{loginRequest(securityToOperational), text("InitiatorName=a", "TargetName=locked", "AuthMethod=CHAP,None")},
		message{loginRequest(0), text("CHAP_A=7,5")},
		message{loginRequest(securityToOperational), text("CHAP_N=u", "CHAP_R=0x00", "CHAP_I=1", "CHAP_C=0bAA==")},
		message{loginRequest(operationalToFull), nil}))
	f.Add(wire(message{loginRequest(operationalToFull), text("InitiatorName=a", "TargetName=locked")}))
	f.Add(wire(
		message{loginRequest(pdu.Continue | stageOperational<<2), []byte("InitiatorName=a\x00Targ")},
		message{loginRequest(operationalToFull), text("etName="+disk, "MaxBurstLength=512", "FirstBurstLength=0x200", "DataDigest=CRC32C")}))
	f.Add(wire(
		message{loginRequest(operationalToFull), text("InitiatorName=a", "SessionType=Discovery")},
		message{with(textRequest(pdu.NoTag), pdu.CmdSN, firstCmdSN), text("SendTargets=All")}))
	f.Fuzz(func(t *testing.T, stream []byte) {
		withServer(t, func(t *testing.T, f *fixture) {
			f.directory.set("locked", Access{CHAP: Credentials{"u", "secret"}})
			f.feed(stream)
			for _, s := range f.Sessions() {
				if s.Target != disk {
					t.Errorf("logged in to %q without its secret", s.Target)
				}
			}
		})
	})
}

// FuzzSession sends two streams after a login. The second arrives when the server has dealt with the first.
func FuzzSession(f *testing.F) {
	numbered := func(h pdu.Header, n uint32, data []byte) message {
		return message{with(h, pdu.CmdSN, firstCmdSN+n), data}
	}
	ordered := transfer(pdu.Reads, 3, 128<<10)
	ordered[1] |= attributeOrdered
	start := wire(numbered(transfer(pdu.Writes, 1, 512), 0, block(1)), numbered(transfer(pdu.Writes, 2, 512), 1, nil), numbered(ordered, 2, nil))
	f.Add(start, wire(message{with(pdu.New(pdu.DataOut, pdu.Final, 2), pdu.TransferTag, 1), block(2)}))
	f.Add(append(start, wire(numbered(taskRequest(abortTask, 1), 3, nil))...), wire(numbered(taskRequest(unitReset, 0), 3, nil)))
	f.Add(wire(numbered(pdu.New(pdu.NopOut, pdu.Final, 1), 0, []byte("ping")), numbered(textRequest(pdu.NoTag), 1, text("SendTargets="))),
		wire(numbered(pdu.New(pdu.SNACK, pdu.Final, 1), 2, nil), numbered(pdu.New(pdu.LogoutRequest, pdu.Final, 2), 2, nil)))
	login := wire(message{loginRequest(operationalToFull), text("InitiatorName=a", "TargetName="+disk)})
	f.Fuzz(func(t *testing.T, first, second []byte) {
		withServer(t, func(t *testing.T, f *fixture) {
			f.feed(login, first, second)
			// Whatever that session did, the next one of its name replaces it and is served.
			p := f.session("a")
			p.request(testUnitReady(1), nil)
			p.good(1)
		})
	})
}
