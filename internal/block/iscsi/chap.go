package iscsi

import (
	"bytes"
	"crypto/md5"
	"crypto/rand"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha3"
	"crypto/subtle"
	"encoding/base64"
	"encoding/hex"
	"hash"
	"strconv"
	"strings"

	"github.com/ais/ais/internal/block/pdu"
)

// authState is what the security stage expects next.
type authState int

const (
	wantMethod authState = iota
	wantAlgorithm
	wantResponse
	authDone
)

// maxChallenge is the longest challenge that an initiator may send, in bytes (RFC 7143, section 12.1.3).
const maxChallenge = 1024

// authentication is the target's side of the security stage: CHAP (RFC 1994) if the target has a secret, else none.
type authentication struct {
	state     authState
	hash      hash.Hash
	id        byte
	challenge []byte
}

func (a *authentication) inProgress() bool {
	return a.state == wantAlgorithm || a.state == wantResponse
}

func (a *authentication) satisfied(access Access) bool {
	return a.state == authDone || access.CHAP.Secret == ""
}

// step takes the security keys of one request.
func (a *authentication) step(access Access, text pdu.Text, answer *pdu.Text) error {
	switch {
	case len(text) == 0:
		return nil
	case a.state == wantMethod:
		method, next := "None", authDone
		if access.CHAP.Secret != "" {
			method, next = "CHAP", wantAlgorithm
		}
		if choose(text.Get("AuthMethod"), method) == rejected {
			return refuse(statusAuthFailed, "the target requires the authentication method %s", method)
		}
		answer.Add("AuthMethod", method)
		a.state = next
		return nil
	case a.state == wantAlgorithm:
		return a.sendChallenge(text.Get("CHAP_A"), answer)
	case a.state == wantResponse:
		return a.verify(access, text, answer)
	}
	return refuse(statusAuthFailed, "unexpected key %q after authentication", text[0].Key)
}

func (a *authentication) sendChallenge(algorithms string, answer *pdu.Text) error {
	algorithm := choose(algorithms, "5", "6", "7", "8")
	switch algorithm { // IANA's PPP authentication algorithms
	case "5":
		a.hash = md5.New()
	case "6":
		a.hash = sha1.New()
	case "7":
		a.hash = sha256.New()
	case "8":
		a.hash = sha3.New256()
	default:
		return refuse(statusAuthFailed, "no supported CHAP algorithm in %.40q", algorithms)
	}
	random := make([]byte, 1+a.hash.Size())
	_, _ = rand.Read(random) // it never fails
	a.id, a.challenge, a.state = random[0], random[1:], wantResponse
	answer.Add("CHAP_A", algorithm)
	answer.Add("CHAP_I", strconv.Itoa(int(a.id)))
	answer.Add("CHAP_C", "0x"+hex.EncodeToString(a.challenge))
	return nil
}

func (a *authentication) verify(access Access, text pdu.Text, answer *pdu.Text) error {
	want := a.response(a.id, access.CHAP.Secret, a.challenge)
	if subtle.ConstantTimeCompare(decodeBinary(text.Get("CHAP_R")), want) != 1 || text.Get("CHAP_N") != access.CHAP.User {
		return refuse(statusAuthFailed, "wrong CHAP name or secret")
	}
	if text.Get("CHAP_I") != "" || text.Get("CHAP_C") != "" {
		if err := a.prove(access, text, answer); err != nil {
			return err
		}
	}
	a.state = authDone
	return nil
}

// prove answers the initiator's challenge in mutual CHAP.
func (a *authentication) prove(access Access, text pdu.Text, answer *pdu.Text) error {
	var id int
	challenge := decodeBinary(text.Get("CHAP_C"))
	switch {
	case access.Mutual.Secret == "" || access.Mutual.Secret == access.CHAP.Secret:
		return refuse(statusAuthFailed, "the initiator asks for mutual CHAP, but the target has no secret of its own")
	case lesser(&id, text.Get("CHAP_I"), 0, 255, 255) == rejected || len(challenge) == 0 || len(challenge) > maxChallenge:
		return refuse(statusAuthFailed, "invalid CHAP challenge")
	case bytes.Equal(challenge, a.challenge):
		return refuse(statusAuthFailed, "the initiator returned the target's own CHAP challenge")
	}
	answer.Add("CHAP_N", access.Mutual.User)
	answer.Add("CHAP_R", "0x"+hex.EncodeToString(a.response(byte(id), access.Mutual.Secret, challenge)))
	return nil
}

func (a *authentication) response(id byte, secret string, challenge []byte) []byte {
	a.hash.Reset()
	a.hash.Write(append(append([]byte{id}, secret...), challenge...))
	return a.hash.Sum(nil)
}

// decodeBinary decodes a value in hexadecimal (0x) or base64 (0b). It returns nil for an invalid one.
func decodeBinary(value string) []byte {
	if len(value) < 2 {
		return nil
	}
	var decoded []byte
	var err error
	switch digits := value[2:]; strings.ToLower(value[:2]) {
	case "0x":
		decoded, err = hex.DecodeString(strings.Repeat("0", len(digits)%2) + digits)
	case "0b":
		decoded, err = base64.RawStdEncoding.DecodeString(strings.TrimRight(digits, "="))
	}
	if err != nil {
		return nil
	}
	return decoded
}
