package remote

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
)

// Verdict says what an error means for a job. It follows from the error's kind and noun, so it survives a call between nodes.
type Verdict uint8

// The verdicts.
const (
	None          Verdict = iota // no error, or one that the remote has not caused
	Absent                       // an S3 service has answered that the key, version or upload does not exist
	Bad                          // this object or request fails, and others can go on
	Away                         // every request may fail for a while
	Misconfigured                // every request fails until an administrator acts
)

func (v Verdict) String() string {
	return [...]string{"none", "absent", "bad", "away", "misconfigured"}[v]
}

// The nouns of Bad errors. Away and Misconfigured errors have control.NounRemote.
const (
	NounChanged     ais.Noun = "source-changed"     // the object no longer has the ETag that the read named
	NounCustomerKey ais.Noun = "sse-c"              // it cannot be read without its owner's key
	NounArchived    ais.Noun = "remote-archived"    // it must be restored on the remote first
	NounDenied      ais.Noun = "remote-denied"      // the keys lack a permission for it
	NounUnsupported ais.Noun = "remote-unsupported" // the store lacks the feature
	NounRefused     ais.Noun = "remote-refused"     // the key or the request is invalid there
	NounFailing     ais.Noun = "remote-failing"     // it keeps failing while the bucket answers; a later try may succeed

	nounUnset  ais.Noun = "remote-unset" // the setting that was asked for does not exist
	nounAbsent ais.Noun = "remote-absent"
)

// VerdictOf returns the verdict on an error of this package, also after it was wrapped.
func VerdictOf(err error) Verdict {
	switch ais.NounOf(err) {
	case nounAbsent:
		return Absent
	case NounChanged, NounCustomerKey, NounArchived, NounDenied, NounUnsupported, NounRefused, NounFailing, nounUnset:
		return Bad
	case control.NounRemote:
		if ais.IsKind(err, ais.Unavailable) || ais.IsKind(err, ais.Exhausted) {
			return Away
		}
		return Misconfigured
	}
	return None
}

// failure is what came of one request that did not succeed.
type failure struct {
	Code, Message, Region string // of the S3 error document; without one, Code is empty

	status int   // 0 if there was no reply
	cause  error // why there was no reply, or why it is unusable

	renewable bool // its credentials have expired or were revoked, and the next try gets new ones
}

func (f *failure) Error() string {
	switch {
	case f.cause != nil:
		return f.cause.Error()
	case f.Code == "":
		return fmt.Sprintf("HTTP %d %s", f.status, http.StatusText(f.status))
	}
	return fmt.Sprintf("%.300s (%.60s)", cmp.Or(f.Message, http.StatusText(f.status)), f.Code)
}

func (f *failure) timedOut() bool {
	cause, ok := errors.AsType[net.Error](f.cause)
	return ok && cause.Timeout()
}

func (f *failure) wrongSignature() bool {
	return f.Code == "SignatureDoesNotMatch" || f.Code == "AccessDenied" && strings.Contains(f.Message, "Invalid signature")
}

func (f *failure) wrongRegion() bool {
	return f.Code == "AuthorizationHeaderMalformed" || f.Code == "InvalidRegion"
}

func (f *failure) expired() bool { return f.Code == "ExpiredToken" || f.Code == "TokenRefreshRequired" }

// revoked reports whether the remote does not know the keys or their token.
func (f *failure) revoked() bool {
	return f.Code == "InvalidAccessKeyId" || f.Code == "InvalidToken" || f.Code == "InvalidTokenId"
}

// wantsChecksum reports whether an upload was refused for the lack of a digest, as by a bucket with a default retention.
func (f *failure) wantsChecksum() bool {
	return f.Code == "InvalidRequest" && strings.Contains(f.Message, "Content-MD5") && strings.Contains(f.Message, "x-amz-checksum-")
}

// finding is one meaning of a failure.
type finding struct {
	kind ais.Kind
	noun ais.Noun
	says string // completes the sentence "the remote …"
}

// judgement is the meaning of a failure.
type judgement struct {
	finding
	// alone is the meaning instead if the request names a key, and the bucket answers before and after the request fails
	// again. It is zero where the failure is clear by itself.
	alone finding
}

func away(says string) finding { return finding{ais.Unavailable, control.NounRemote, says} }

func misconfigured(kind ais.Kind, says string) finding {
	return finding{kind, control.NounRemote, says}
}

func failing(says string) finding { return finding{ais.Internal, NounFailing, says} }

func refusal() finding { return finding{ais.Invalid, NounRefused, "refuses the request"} }

// denial is the finding for valid keys that lack a permission on the bucket.
func denial(r *request) finding {
	return misconfigured(ais.Denied, "denies access to the bucket: its keys need "+r.needs)
}

// judge decides what a failure of a request means.
func judge(r *request, f *failure) judgement {
	switch {
	case f.cause != nil:
		return judgeBroken(f)
	case f.status == http.StatusProxyAuthRequired:
		return judgeProxy(f.status)
	case f.status == http.StatusPreconditionFailed: // Garage sends no document
		return judgement{finding: finding{ais.Precondition, NounChanged, "has changed the object"}}
	case f.status == http.StatusTooManyRequests, f.status == http.StatusRequestTimeout:
		return judgement{finding: away("is busy")}
	case f.status == http.StatusInsufficientStorage:
		return judgement{finding: finding{ais.Exhausted, control.NounRemote, "is full"}}
	case f.status == http.StatusNotImplemented, f.Code == "NotImplemented":
		return judgement{finding: finding{ais.Invalid, NounUnsupported, "does not support the request"}}
	case f.Code == "PermanentRedirect" && f.Region != "":
		return judgement{finding: misconfigured(ais.Invalid, fmt.Sprintf("has the bucket in the region %.40q", f.Region))}
	case f.wrongRegion(), f.Code == "PermanentRedirect":
		return judgement{finding: misconfigured(ais.Invalid, "expects another region or address")}
	case f.status >= 300 && f.status < 400: // a web server may redirect only the paths that it takes for untidy
		says := "answers with a redirect, which ais does not follow"
		return judgement{misconfigured(ais.Invalid, says), finding{ais.Invalid, NounRefused, says}}
	case f.Code == "":
		return judgeForeign(f)
	}
	return judgeDocument(r, f)
}

// judgeBroken judges a request that got no complete reply.
func judgeBroken(f *failure) judgement {
	if _, ok := errors.AsType[*tls.CertificateVerificationError](f.cause); ok {
		return judgement{finding: misconfigured(ais.Denied, "has a certificate that is not trusted (see --ca-file of 'ais remote add')")}
	}
	if refused, ok := errors.AsType[tunnelRefusal](f.cause); ok {
		return judgeProxy(int(refused))
	}
	if op, ok := errors.AsType[*net.OpError](f.cause); ok && (op.Op == "dial" || op.Op == "proxyconnect") {
		return judgement{finding: away("is unreachable")}
	}
	if f.status == 0 {
		return judgement{away("is unreachable"), failing("does not answer for this object")}
	}
	return judgement{away("sends a broken reply"), failing("sends a broken reply for this object")}
}

// judgeProxy judges a reply of the configured proxy.
func judgeProxy(status int) judgement {
	switch status {
	case http.StatusProxyAuthRequired:
		return judgement{finding: misconfigured(ais.Denied, "has a proxy that needs another user and password")}
	case http.StatusForbidden:
		return judgement{finding: misconfigured(ais.Denied, "has a proxy that forbids the connection")}
	}
	return judgement{finding: away("is unreachable")}
}

// judgeForeign judges an error reply without an S3 error document. It may be from a load balancer, so it proves no absence.
func judgeForeign(f *failure) judgement {
	const says = "answers with an error that is not from an S3 service"
	switch f.status {
	case http.StatusUnauthorized, http.StatusForbidden:
		return judgement{misconfigured(ais.Denied, says), finding{ais.Denied, NounDenied, says}}
	case http.StatusBadRequest, http.StatusRequestEntityTooLarge, http.StatusRequestURITooLong, http.StatusRequestHeaderFieldsTooLarge:
		return judgement{misconfigured(ais.Invalid, says), refusal()}
	}
	return judgement{away(says), failing(says)}
}

// judgeDocument judges an S3 error document. Garage's have no request id, and name wrong keys only in the message.
func judgeDocument(r *request, f *failure) judgement {
	var found finding
	says := func(text string) bool { return strings.Contains(f.Message, text) }
	switch code := f.Code; {
	case f.wrongSignature():
		return judgement{misconfigured(ais.Denied, "rejects the secret key"),
			finding{ais.Invalid, NounRefused, "computes another signature for this key or its headers"}}
	case f.renewable:
		found = away("has ended the session early")
	case code == "InvalidAccessKeyId", code == "AccessDenied" && says("No such key"):
		found = misconfigured(ais.Denied, "does not know the access key")
	case f.expired(), code == "InvalidToken", code == "InvalidTokenId":
		found = misconfigured(ais.Denied, "rejects the session token, which may have expired")
	case code == "SecondLevelDomainForbidden", code == "PathStyleDomainForbidden": // Alibaba and Tencent
		found = misconfigured(ais.Invalid, "needs the bucket in the host name (see --virtual-host of 'ais remote add')")
	case f.wantsChecksum() && !r.Content.checked():
		found = away("needs a checksum, which the next try will have")
	case code == "BadDigest":
		return judgement{away("receives damaged bytes"), failing("receives other bytes than the digest of this object describes")}
	case code == "RequestTimeTooSkewed", says("Date is too old"):
		found = misconfigured(ais.Denied, "has a clock that differs too much from this node's")
	case code == "NoSuchBucket":
		found = misconfigured(ais.NotFound, "has no bucket "+r.bucket)
	case code == "NoSuchUpload" && r.Key != "":
		found = finding{ais.NotFound, nounAbsent, "has no such upload"}
	case (code == "NoSuchKey" || code == "NoSuchVersion") && r.Key != "",
		code == "MethodNotAllowed" && r.Query.Has("versionId") && r.reads(): // the version is a delete marker
		found = finding{ais.NotFound, nounAbsent, "has no such object"}
	case code == "ObjectLockConfigurationNotFoundError", code == "NoSuchObjectLockConfiguration", code == "NoSuchTagSet":
		found = finding{ais.Invalid, nounUnset, "has no such setting"}
	case code == "InvalidObjectState":
		found = finding{ais.Precondition, NounArchived, "has archived the object: restore it there"}
	case f.status == http.StatusBadRequest && says("Server Side Encryption") && r.reads(): // S3 has no code for this
		found = finding{ais.Invalid, NounCustomerKey, "has encrypted the object with a customer's key (SSE-C)"}
	case code == "SlowDown" && !says("unreadable"), code == "RequestTimeout": // MinIO calls a damaged object unreadable
		found = away("is busy")
	case f.status == http.StatusForbidden && r.Key == "":
		found = denial(r)
	case f.status == http.StatusForbidden:
		found = finding{ais.Denied, NounDenied, "denies access"}
	case f.status >= 499, f.status < 300, code == "OperationAborted", code == "IncompleteBody":
		return judgement{away("is busy or failing"), failing("fails for this object")}
	default:
		found = refusal()
	}
	return judgement{finding: found}
}

func (c *Client) errorOf(found finding, f *failure) error {
	if found.says == "is unreachable" {
		found.says += " at " + c.address.String()
		if c.proxy != "" {
			found.says += " through " + c.proxy
		}
	}
	return ais.NounErrorf(found.kind, found.noun, "remote %q %s: %w", c.Name, found.says, f)
}
