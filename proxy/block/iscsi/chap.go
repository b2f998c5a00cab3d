package iscsi

import (
	"crypto/md5"
	"crypto/rand"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha3"
	"crypto/subtle"
	"encoding/base64"
	"encoding/hex"
	"hash"
	"slices"
	"strconv"
	"strings"

	"github.com/ais/ais/proxy/block/pdu"
)

// authState is what the security stage expects next.
type authState int

const (
	wantMethod authState = iota
	wantAlgorithm
	wantResponse
	authDone
)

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
		return a.verify(access, text)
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

func (a *authentication) verify(access Access, text pdu.Text) error {
	a.hash.Write(slices.Concat([]byte{a.id}, []byte(access.CHAP.Secret), a.challenge))
	if subtle.ConstantTimeCompare(decodeBinary(text.Get("CHAP_R")), a.hash.Sum(nil)) != 1 || text.Get("CHAP_N") != access.CHAP.User {
		return refuse(statusAuthFailed, "wrong CHAP name or secret")
	}
	if text.Get("CHAP_I") != "" || text.Get("CHAP_C") != "" {
		return refuse(statusAuthFailed, "mutual CHAP is not supported")
	}
	a.state = authDone
	return nil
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
