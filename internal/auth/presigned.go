package auth

import (
	"bytes"
	"errors"
	"strconv"
	"time"
)

// The parameters of a presigned query.
const (
	queryAlgorithm     = "X-Amz-Algorithm"
	queryCredential    = "X-Amz-Credential"
	queryDate          = "X-Amz-Date"
	queryExpires       = "X-Amz-Expires"
	querySignedHeaders = "X-Amz-SignedHeaders"
	querySignature     = "X-Amz-Signature"
	queryContentSHA    = "X-Amz-Content-Sha256"
	querySecurityToken = "X-Amz-Security-Token"

	asymmetric = "AWS4-ECDSA-P256-SHA256" // for requests to several regions, of which there is one here
)

// presigned verifies a SigV4 signature in the query.
func (v *Verifier) presigned(s *scratch, req *Request) (id Identity, p Payload, err error) {
	sig := signature{malformed: MalformedQuery, except: querySignature}
	expires, contentSHA, err := sig.parseQuery(&s.query)
	if err != nil {
		return id, p, err
	}
	signedAt, ok := parseDate(sig.date)
	if !ok {
		return id, p, refuse(MalformedQuery, `X-Amz-Date must be in the ISO8601 Long Format "yyyyMMdd'T'HHmmss'Z'"`)
	}
	if err := v.checkScope(&sig, req); err != nil {
		return id, p, err
	}
	life, err := strconv.ParseInt(string(expires), 10, 64)
	switch most := int64(v.config.PresignMax.Seconds()); {
	case errors.Is(err, strconv.ErrSyntax) || expires[0] == '+':
		return id, p, refuse(MalformedQuery, "X-Amz-Expires should be a number")
	case life < 0:
		return id, p, refuse(MalformedQuery, "X-Amz-Expires must be non-negative")
	case err != nil || life > most:
		return id, p, refuse(MalformedQuery, "X-Amz-Expires must be less than a week (in seconds); that is, the given X-Amz-Expires must be less than %d seconds", most)
	}
	now := req.Now.Unix()
	if signedAt-now > int64(v.config.SkewMax.Seconds()) {
		return id, p, refuse(EarlyPresign, "request is not valid yet: it was signed for %s", sig.date)
	}
	if now-signedAt > life || life == 0 {
		return id, p, refuseWith(ExpiredPresign, []string{"ServerTime", req.Now.UTC().Format(time.RFC3339), "X-Amz-Expires", strconv.FormatInt(life, 10),
			"Expires", time.Unix(signedAt+life, 0).UTC().Format(time.RFC3339)}, "request has expired: it was signed at %s for %d seconds", sig.date, life)
	}
	if s.contentSHA != nil {
		if contentSHA != nil && !bytes.Equal(contentSHA, s.contentSHA) {
			return id, p, refuse(MalformedQuery, "%s and the header x-amz-content-sha256 differ", queryContentSHA)
		}
		contentSHA = s.contentSHA
	}
	if contentSHA == nil {
		contentSHA = []byte(UnsignedPayload)
	}
	if p, err = parsePayload(contentSHA); err != nil {
		return id, p, err
	}
	if p.Mode == PayloadChunkedSigned || p.Mode == PayloadChunkedSignedTrailer {
		return id, p, refuse(UnsupportedPayload, "a presigned request cannot sign its body chunk by chunk")
	}
	if s.securityToken != nil {
		return id, p, refuse(MalformedQuery, "a presigned request carries its session token in the query, as %s", querySecurityToken)
	}
	if _, id, err = v.verify(s, req, &sig, contentSHA); err != nil {
		return id, p, err
	}
	if err := p.frame(s.decodedLength, s.trailer); err != nil {
		return id, p, err
	}
	id.Kind = Presigned
	return id, p, nil
}

// parseQuery takes the parameters of the signature out of the query; each may be there once.
func (sig *signature) parseQuery(q *parameters) (expires, contentSHA []byte, err error) {
	var algorithmName, credential []byte
	for i := range q.list {
		p := &q.list[i]
		var into *[]byte
		switch string(p.name) {
		case queryAlgorithm:
			into = &algorithmName
		case queryCredential:
			into = &credential
		case queryDate:
			into = &sig.date
		case queryExpires:
			into = &expires
		case querySignedHeaders:
			into = &sig.signedHeaders
		case querySignature:
			into = &sig.signature
		case queryContentSHA:
			into = &contentSHA
		case querySecurityToken:
			into = &sig.token
		default:
			continue
		}
		if *into != nil || len(p.value) == 0 {
			return nil, nil, refuse(MalformedQuery, "the query must give %s once", p.name)
		}
		// The value is in canonical form already, so it can be decoded.
		value, ok := decode(p.value)
		if !ok {
			return nil, nil, refuse(InvalidURI, "the query has a %% without two hexadecimal digits")
		}
		*into = value
	}
	if algorithmName != nil && string(algorithmName) != algorithm {
		known := algorithm
		if string(algorithmName) != asymmetric {
			known += " and " + asymmetric // both are algorithms; one is taken here
		}
		return nil, nil, refuse(MalformedQuery, "%s only supports %q", queryAlgorithm, known)
	}
	if algorithmName == nil || credential == nil || sig.date == nil || expires == nil ||
		sig.signedHeaders == nil || sig.signature == nil {
		return nil, nil, refuse(MalformedQuery, "Query-string authentication version 4 requires the %s, %s, %s, %s, %s, and %s parameters.", queryAlgorithm,
			queryCredential, querySignature, queryDate, querySignedHeaders, queryExpires)
	}
	var ok bool
	if sig.scope, ok = parseCredential(credential); !ok {
		return nil, nil, refuse(MalformedQuery, "Error parsing the X-Amz-Credential parameter; "+malformedCredential)
	}
	return expires, contentSHA, nil
}

// decode takes off percent-encoding; it copies only where there is any.
func decode(b []byte) ([]byte, bool) {
	if bytes.IndexByte(b, '%') < 0 {
		return b, true
	}
	out := make([]byte, 0, len(b))
	for i := 0; i < len(b); i++ {
		c := b[i]
		if c == '%' {
			if i+2 >= len(b) {
				return nil, false
			}
			hi, ok1 := unhex(b[i+1])
			lo, ok2 := unhex(b[i+2])
			if !ok1 || !ok2 {
				return nil, false
			}
			c = hi<<4 | lo
			i += 2
		}
		out = append(out, c)
	}
	return out, true
}
