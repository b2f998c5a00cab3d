package s3

import (
	"bytes"
	"fmt"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/xact/replicate/sitelink"
)

// pass is the one gate: every request goes through it once, and no operation is reached around it.
// Whoever cannot prove who he is is denied, by whatever means he tried.
func (r *request) pass() error {
	var err error
	if r.op.on == onService && r.op.method == methodPost {
		if err := r.readForm(); err != nil {
			return err
		}
	}
	r.identity, r.payload, err = r.h.config.Verifier.Authenticate(&auth.Request{
		Method:        r.ctx.Request.Header.Method(),
		RawPath:       r.path,
		RawQuery:      r.query,
		Host:          r.ctx.Request.Header.Host(),
		ContentLength: httpserver.RequestBody(r.ctx).Size(),
		Headers:       &r.ctx.Request.Header,
		Now:           r.now(),
		Body:          r.form,
	})
	if r.form != nil { // the signature covers the body, which the audit log has not seen
		gate.Identify(auditlog.From(r.ctx), r.identity, err)
	}
	if err != nil {
		return r.refused(err)
	}
	if r.identity.Kind != auth.Anonymous && !r.signed() {
		return fail(codeAccessDenied)
	}
	if r.identity.User == nil {
		if refusal := notForAnybody[r.op.name]; refusal != "" {
			return failWith(codeAccessDenied, refusal)
		}
	}
	if r.payload.Chunked() && r.op.on == onBucket && r.op.method == methodPut {
		return failWith(codeInvalidRequest, "The value of x-amz-content-sha256 header is invalid.") // chunks are for objects
	}

	if err := r.judge(); err != nil {
		return err
	}
	if r.identity.User == nil && r.op.sub == bucketPolicySub {
		return fail(codeMethodNotAllowed) // whatever the policy says of itself
	}
	if r.op.serve == nil {
		return failWith(codeNotImplemented, string(r.op.name)+" is not implemented.")
	}
	return r.checkUnderstood()
}

const bucketPolicySub = "policy"

const needsSomebody = "Anonymous users cannot invoke this API. Please authenticate."

// notForAnybody are the operations that need somebody, whatever policies and ACLs say, with the words of AWS for it.
var notForAnybody = map[Operation]string{
	"CreateBucket": needsSomebody, "PutBucketAcl": needsSomebody, "PutObjectAcl": needsSomebody, "SelectObjectContent": needsSomebody,
	"CreateMultipartUpload":         "Anonymous users cannot initiate multipart uploads. Please authenticate.",
	"CopyObject":                    "Anonymous users cannot copy objects. Please authenticate.",
	"GetBucketOwnershipControls":    "s3:GetBucketOwnershipControls does not support Anonymous requests!",
	"PutBucketOwnershipControls":    "s3:PutBucketOwnershipControls does not support Anonymous requests!",
	"DeleteBucketOwnershipControls": "s3:PutBucketOwnershipControls does not support Anonymous requests!",
}

// judge finds the bucket, and asks whether the operation is allowed.
func (r *request) judge() (err error) {
	r.caller.Begin(r.ctx, r.identity, r, r.now())
	switch {
	case r.op.on == onService && r.op.action == "":
		return nil
	case r.op.on == onService:
		return r.caller.Allow(string(r.op.action), gate.Resource{})
	case r.op.lone:
		return r.caller.Precheck(string(r.op.action), gate.Resource{Bucket: &ais.Bucket{Name: r.address.bucket}})
	}
	if r.bucket, err = r.lookup(r.address.bucket); err != nil {
		return err
	}
	if !r.h.ownedAsExpected(r.bucket, r.peek(headerExpectedOwner)) {
		return fail(codeAccessDenied)
	}
	if r.identity.Kind == auth.Header && !r.identity.Version2 { // nobody but the key's holder has chosen the query
		sitelink.Admit(gate.Arrivals{Caller: r.caller}, r.bucket, r.arg(sitelink.PolicyParameter))
	}
	if r.op.action == "" && r.identity.User == nil {
		// Whoever is nobody learns from one answer, not from one for each object, that nothing is public here.
		rules, err := r.h.config.Judge.Rules(r.bucket)
		if err != nil || rules.Policy == nil && !rules.ACL.Public() {
			return fail(codeAccessDenied)
		}
	}
	if r.op.action == "" {
		return nil
	}
	return r.caller.Precheck(string(r.op.action), r.subject())
}

// refused adds what only the request tells to a refusal of package auth.
func (r *request) refused(err error) error {
	f := authFailure(err)
	if f == nil {
		return err
	}
	if bytes.Contains(r.peek("Authorization"), []byte("/s3express/aws4_request")) {
		return failWith(codeNotImplemented, "Directory buckets are not implemented.")
	}
	switch f.code {
	case codeAuthorizationHeaderMalformed, codeAuthorizationQueryParametersError:
		f.headers = append(f.headers, ais.Pair{Name: headerBucketRegion, Value: r.h.config.Region})
	case codeInvalidArgument:
		if auth.ReasonOf(err) == auth.UnknownScheme && len(r.peek("Authorization")) == 0 {
			return fail(codeAccessDenied) // who says nothing is nobody
		}
	case codeInvalidRequest:
		// AWS tells apart what it used to take (version 2) from what never was a signature.
		if scheme, rest, _ := bytes.Cut(r.peek("Authorization"), []byte(" ")); len(scheme) > 0 && bytes.IndexByte(rest, ':') < 0 {
			f.code = codeInvalidArgument
		}
	}
	return f
}

// signed reports whether the request carried a signature of an access key. Bearer tokens and tickets
// are for the REST front and count for nothing here.
func (r *request) signed() bool {
	switch r.identity.Kind {
	case auth.Header, auth.Presigned, auth.Form:
		return r.identity.AccessKey != ""
	}
	return false
}

// lookup finds a bucket.
func (r *request) lookup(name string) (*ais.Bucket, error) {
	b, err := r.h.gate.Readable(name)
	if err == nil {
		return b, nil
	}
	if ais.IsKind(err, ais.NotFound) {
		return nil, &failure{code: codeNoSuchBucket, detail: []ais.Pair{{Name: "BucketName", Value: name}}, err: err}
	}
	return nil, err
}

// authFailure gives the S3 answer for a refusal of package auth; nil if err is none.
func authFailure(err error) *failure {
	reason := auth.ReasonOf(err)
	if reason == auth.NoReason {
		return nil
	}
	f := &failure{err: err, message: err.Error(), detail: auth.DetailsOf(err)}
	switch reason {
	case auth.SignatureMismatch, auth.ChunkSignatureMismatch:
		f.code, f.message = codeSignatureDoesNotMatch, ""
		for _, d := range f.detail {
			if d.Name == "StringToSign" { // so that invisible characters are seen
				f.detail = append(f.detail, ais.Pair{Name: "StringToSignBytes", Value: fmt.Sprintf("% x", d.Value)})
			}
		}
	case auth.UnknownAccessKey:
		f.code, f.message = codeInvalidAccessKeyID, ""
	case auth.ClockSkew:
		f.code, f.message = codeRequestTimeTooSkewed, ""
	case auth.MalformedHeader:
		f.code, f.message = codeAuthorizationHeaderMalformed, "The authorization header is malformed; "+f.message
	case auth.MalformedQuery:
		f.code = codeAuthorizationQueryParametersError
	case auth.ExpiredPresign:
		f.code, f.message = codeAccessDenied, "Request has expired."
	case auth.EarlyPresign:
		f.code, f.message = codeAccessDenied, "Request is not valid yet"
	case auth.MissingSecurityHeader:
		f.code, f.message = codeAccessDenied, "AWS authentication requires a valid Date or x-amz-date header."
	case auth.UnsupportedMechanism, auth.UnsignedStream:
		f.code = codeInvalidRequest
	case auth.SeveralMechanisms, auth.UnsupportedPayload, auth.UnknownScheme, auth.MalformedForm:
		f.code = codeInvalidArgument

	case auth.ExpiredToken:
		f.code, f.message = codeExpiredToken, ""
	case auth.InvalidToken, auth.InvalidTicket, auth.ExpiredTicket:
		f.code, f.message = codeInvalidToken, ""
	case auth.InvalidURI:
		f.code, f.message = codeInvalidURI, ""
	case auth.PayloadMismatch:
		f.code, f.message = codeContentSHA256Mismatch, ""
	case auth.IncompleteBody:
		f.code = codeIncompleteBody
	case auth.OverlongBody:
		f.code, f.message = codeIncompleteBody, ""
	case auth.MalformedChunk:
		f.code, f.message = codeIncompleteBody, "The request body terminated unexpectedly"
	case auth.MissingLength:
		f.code, f.message = codeMissingContentLength, ""
	case auth.MalformedTrailer:
		f.code, f.message = codeMalformedTrailer, ""
	default: // auth.UnsignedHeader among them
		f.code = codeAccessDenied
	}
	return f
}
