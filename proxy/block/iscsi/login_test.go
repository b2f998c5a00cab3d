package iscsi

import (
	"context"
	"crypto/md5"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais/proxy/block/pdu"
)

func TestNegotiation(t *testing.T) {
	withServer(t, func(t *testing.T, f *fixture) {
		p := f.connect()
		request := text("InitiatorName=a", "TargetName="+strings.ToUpper(disk), "HeaderDigest=MD5,None", "DataDigest=MD5",
			"InitialR2T=No", "MaxBurstLength=0xffffff", "FirstBurstLength=262144", "MaxConnections=8", "ErrorRecoveryLevel=2",
			"DefaultTime2Wait=2", "DefaultTime2Retain=20", "MaxOutstandingR2T=0", "X-color=red", "MaxRecvDataSegmentLength=512")
		p.send(loginRequest(pdu.Continue|stageOperational<<2), request[:20])
		p.loginStatus(0)
		p.send(loginRequest(operationalToFull), request[20:])
		want := text("TargetPortalGroupTag=1", "HeaderDigest=None", "DataDigest=Reject", "InitialR2T=Yes", "MaxBurstLength=1048576",
			"FirstBurstLength=65536", "MaxConnections=1", "ErrorRecoveryLevel=0", "DefaultTime2Wait=2", "DefaultTime2Retain=0",
			"MaxOutstandingR2T=Reject", "X-color=NotUnderstood", "MaxRecvDataSegmentLength=131072")
		if got := p.loginStatus(0).Bytes(); string(got) != string(want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

func TestRefusedLogins(t *testing.T) {
	usual, version, joining := loginRequest(operationalToFull), loginRequest(operationalToFull), loginRequest(operationalToFull)
	version[3], joining[15] = 1, 1
	a, target, locked := "InitiatorName=a", "TargetName="+disk, "TargetName=locked"
	for name, c := range map[string]struct {
		header pdu.Header
		text   []byte
		want   uint16
	}{
		"no initiator":      {usual, text(target), statusMissingKey},
		"no target":         {usual, text(a), statusMissingKey},
		"unknown target":    {usual, text(a, "TargetName=other"), statusNotFound},
		"session type":      {usual, text(a, target, "SessionType=Odd"), statusBadSessionType},
		"version":           {version, text(a, target), statusBadVersion},
		"second connection": {joining, text(a, target), statusNoSession},
		"not text":          {usual, []byte(a), statusInitiatorError},
		"repeated key":      {usual, text(a, target, "DataDigest=None", "DataDigest=None"), statusInitiatorError},
		"tiny segments":     {usual, text(a, target, "MaxRecvDataSegmentLength=0"), statusInitiatorError},
		"last stage first":  {loginRequest(stageFullFeature << 2), text(a, target), statusInitiatorError},
		"other initiator":   {usual, text("InitiatorName=b", locked), statusForbidden},
		"no security stage": {usual, text(a, locked), statusAuthFailed},
		"no method":         {loginRequest(pdu.Transit | stageFullFeature), text(a, locked), statusAuthFailed},
		"method None":       {loginRequest(securityToOperational), text(a, locked, "AuthMethod=None"), statusAuthFailed},
		"response first":    {loginRequest(securityToOperational), text(a, locked, "CHAP_N=u", "CHAP_R=0x00"), statusAuthFailed},
	} {
		t.Run(name, func(t *testing.T) {
			withServer(t, func(t *testing.T, f *fixture) {
				f.directory.set("locked", Access{Initiators: []string{"A"}, CHAP: Credentials{"u", "secret"}})
				p := f.connect()
				p.send(c.header, c.text)
				p.loginStatus(c.want)
			})
		})
	}
}

func TestCHAP(t *testing.T) {
	sha := func(b []byte) []byte { sum := sha256.Sum256(b); return sum[:] }
	md := func(b []byte) []byte { sum := md5.Sum(b); return sum[:] }
	for name, c := range map[string]struct {
		algorithms   string
		sum          func([]byte) []byte
		user, secret string
		more         []string // keys beside the response
		want         uint16
	}{
		"MD5":               {"5", md, "u", "secret", nil, 0},
		"SHA-256 preferred": {"99,7,5", sha, "u", "secret", nil, 0},
		"wrong secret":      {"5", md, "u", "guess", nil, statusAuthFailed},
		"wrong user":        {"5", md, "v", "secret", nil, statusAuthFailed},
		"mutual":            {"5", md, "u", "secret", []string{"CHAP_I=9", "CHAP_C=0x141"}, statusAuthFailed},
	} {
		t.Run(name, func(t *testing.T) {
			withServer(t, func(t *testing.T, f *fixture) {
				f.directory.set(disk, Access{CHAP: Credentials{"u", "secret"}})
				p := f.connect()
				// Each request asks to leave the security stage, which the target must not grant early.
				leave := loginRequest(pdu.Transit | stageFullFeature)
				p.send(leave, text("InitiatorName=a", "TargetName="+disk, "AuthMethod=None,CHAP"))
				p.loginStatus(0)
				p.send(leave, text("CHAP_A="+c.algorithms))
				offer := p.loginStatus(0)
				id, _ := strconv.Atoi(offer.Get("CHAP_I"))
				response := c.sum(slices.Concat([]byte{byte(id)}, []byte(c.secret), decodeBinary(offer.Get("CHAP_C"))))
				p.send(leave, text(append(c.more, "CHAP_N="+c.user, "CHAP_R=0b"+base64.StdEncoding.EncodeToString(response))...))
				p.loginStatus(c.want)
				if c.want == 0 {
					p.request(testUnitReady(1), nil)
					p.good(1)
				}
			})
		})
	}
}

func TestPortalHoldsALoginDuringTakeover(t *testing.T) {
	withServer(t, func(t *testing.T, f *fixture) {
		owner := make(chan string)
		f.directory.route = func(ctx context.Context) (Route, error) {
			select {
			case address := <-owner:
				return Route{Redirect: address}, nil
			case <-ctx.Done():
				return Route{}, ctx.Err()
			}
		}
		p := f.connect()
		p.startLogin("a")
		p.loginStatus(statusUnavailable)

		// The redirection answers the first request, although the target has a secret.
		f.directory.set(disk, Access{CHAP: Credentials{"u", "secret"}})
		p = f.connect()
		p.send(loginRequest(securityToOperational), text("InitiatorName=a", "TargetName="+disk, "AuthMethod=CHAP,None"))
		p.silent()
		owner <- "[::1]:3261"
		if got, want := p.loginStatus(statusMoved).Get("TargetAddress"), "[::1]:3261,1"; got != want {
			t.Errorf("got address %q, want %q", got, want)
		}
	})
}

func TestDiscoveryListsAllowedTargetsInParts(t *testing.T) {
	withServer(t, func(t *testing.T, f *fixture) {
		f.config.Portal = func() string { return "balancer:3260" }
		want := []string{"TargetName=" + disk, "TargetAddress=balancer:3260,1"}
		for i := range 40 {
			name := fmt.Sprintf("%s%02d", disk, i)
			f.directory.set(name, Access{Initiators: []string{"ab"[i%2:][:1]}})
			if i%2 == 0 {
				want = append(want, "TargetName="+name, want[1])
			}
		}
		p := f.session("a", "SessionType=Discovery", "MaxRecvDataSegmentLength=512")
		p.request(textRequest(pdu.NoTag), text("SendTargets=All"))
		var got []byte
		for {
			m := p.next(pdu.TextResponse)
			if got = append(got, m.data...); len(m.data) > 512 || m.Has(pdu.Final) {
				break
			}
			p.request(textRequest(m.Get(pdu.TransferTag)), nil)
		}
		if string(got) != string(text(want...)) || len(got) <= 1024 {
			t.Errorf("got %q, want %q", got, want)
		}
		p.request(transfer(pdu.Reads, 2, 512), nil)
		p.ended()
	})
}

func TestIdleConnectionsLockNobodyOut(t *testing.T) {
	withServer(t, func(t *testing.T, f *fixture) {
		established, oldest, next := f.session("a"), f.connect(), f.connect()
		for range maxLogins - 2 {
			f.pipe()
		}
		oldest.silent()
		f.session("b")
		oldest.ended()
		next.silent()
		<-time.After(loginTimeout + f.config.RouteTimeout)
		next.ended()
		established.silent()
	})
}

func TestSessionLimitAllowsReconnection(t *testing.T) {
	withServer(t, func(t *testing.T, f *fixture) {
		for _, name := range []string{"a", "b", "c", "a"} {
			f.session(name)
		}
		p := f.connect()
		p.startLogin("d")
		p.loginStatus(statusNoResources)
	})
}

func TestChangedAccessEndsSessions(t *testing.T) {
	withServer(t, func(t *testing.T, f *fixture) {
		a, b := f.session("a"), f.session("b")
		f.directory.set(disk, Access{Initiators: []string{"a"}})
		f.Recheck(t.Context())
		b.ended()
		if got := f.Sessions(); len(got) != 1 || got[0].Initiator != "a" || got[0].Target != disk {
			t.Errorf("got sessions %+v, want that of a", got)
		}

		// This login began before the secret was set, and must neither succeed nor close the session of its name.
		late := f.connect()
		late.send(loginRequest(securityToOperational), text("InitiatorName=a", "TargetName="+disk))
		late.loginStatus(0)
		f.directory.set(disk, Access{CHAP: Credentials{"u", "secret"}})
		late.send(loginRequest(operationalToFull), nil)
		late.loginStatus(statusForbidden)
		a.silent()
		f.Recheck(t.Context())
		a.ended()
	})
}
