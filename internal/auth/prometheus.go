package auth

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha512"
	"encoding/base64"
	"encoding/json"
	"time"
)

// VerifyScrapeToken says whose token a scrape of MinIO's metrics has. That is a bearer token of ais, or one of 'mc admin
// prometheus generate': a JWT whose subject is an access key, signed with HS512 by its secret. No other request accepts those.
func (v *Verifier) VerifyScrapeToken(token []byte, now time.Time) (Identity, error) {
	parts := bytes.Split(token, []byte("."))
	var header struct{ Alg string }
	if len(parts) != 3 || !decodeSegment(parts[0], &header) {
		return v.VerifyToken(token, now)
	}
	var claims struct {
		Iss, Sub string
		Exp      int64
	}
	if header.Alg != "HS512" || !decodeSegment(parts[1], &claims) || claims.Iss != "prometheus" {
		return Identity{}, refuse(InvalidToken, "the bearer token is not one of 'mc admin prometheus generate'")
	}
	cred, known := v.keys.Secret(claims.Sub)
	mac := hmac.New(sha512.New, []byte(cred.Secret))
	mac.Write(token[:bytes.LastIndexByte(token, '.')])
	if !known || !hmac.Equal(parts[2], base64.RawURLEncoding.AppendEncode(nil, mac.Sum(nil))) {
		return Identity{}, refuse(InvalidToken, "the bearer token's access key or signature is wrong")
	}
	if now.Unix() >= claims.Exp {
		return Identity{}, refuse(ExpiredToken, "the bearer token has expired")
	}
	return Identity{Kind: Bearer, AccessKey: claims.Sub, Root: cred.Root, User: cred.User}, nil
}

func decodeSegment(segment []byte, into any) bool {
	text, err := base64.RawURLEncoding.AppendDecode(nil, segment)
	return err == nil && json.Unmarshal(text, into) == nil
}
