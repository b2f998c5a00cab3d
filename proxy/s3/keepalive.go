package s3

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/httpserver"
)

// How long a request runs before its reply begins.
const (
	keepAliveSDK   = 1500 * time.Millisecond // the AWS SDK for C++ gives up after 3 s of silence
	keepAliveOther = 12 * time.Second        // longer than a request waits for a home, so that a failover still ends in 503
	keepAliveLate  = 25 * time.Second        // for a request whose error is worth waiting for; the AWS SDK for Java waits 30 s
)

// KeepAlive implements httpserver.Config.KeepAlive.
func (h *Handler) KeepAlive(ctx *fasthttp.RequestCtx) *httpserver.KeepAlive {
	if ctx.IsPut() && !switchedOff(ctx.Request.Header.Peek(headerUnpack)) {
		return keepBulkAlive(ctx)
	}
	if ctx.IsPut() || ctx.IsPost() {
		if k := h.keepCopyAlive(ctx); k != nil {
			return k
		}
	}
	if ctx.IsDelete() && !isCppSDK(ctx) && h.operationOf(ctx) == "DeleteBucket" {
		// It aborts any number of uploads. Only the SDKs of AWS take status 200 for 204. A failure cuts the header.
		return &httpserver.KeepAlive{After: keepAliveOther, Interim: !isAWSSDK(ctx), PadHeader: true, NoContent: "<Result/>"}
	}
	if ctx.IsPost() && !isCppSDK(ctx) && h.operationOf(ctx) == "DeleteObjects" {
		// A key can need a read of its own, or a request to a backend. A failure cuts the header.
		return &httpserver.KeepAlive{After: keepAliveLate, PadHeader: true}
	}
	if !isCppSDK(ctx) || !waitsForFailover(h.operationOf(ctx)) {
		return nil
	}
	// A failure cuts the reply: an SDK that overlooked an error document would see an empty listing.
	return &httpserver.KeepAlive{After: keepAliveSDK, Header: h.earlyHeader(ctx), Prolog: xmlHeader, Trailers: true, NoContent: "<Result/>"}
}

// keepBulkAlive pads the header, because clients take a complete header with status 200 for the success of a PutObject.
// minio-go limits the time to the end of the header, so it keeps the real status, and its retries wait: see bulkAttempts.
func keepBulkAlive(ctx *fasthttp.RequestCtx) *httpserver.KeepAlive {
	if isMinioGo(ctx) {
		return nil
	}
	return &httpserver.KeepAlive{After: keepAliveLate, PadHeader: true}
}

func isMinioGo(ctx *fasthttp.RequestCtx) bool {
	return bytes.Contains(ctx.UserAgent(), []byte("minio-go/"))
}

// isAWSSDK reports whether the client is one of the SDKs of AWS.
func isAWSSDK(ctx *fasthttp.RequestCtx) bool {
	return len(ctx.Request.Header.Peek("Amz-Sdk-Invocation-Id")) > 0 || bytes.Contains(ctx.UserAgent(), []byte("aws-sdk-"))
}

// isCppSDK reports whether the client is the AWS SDK for C++, whose timeout counts only the bytes of a body.
func isCppSDK(ctx *fasthttp.RequestCtx) bool {
	return bytes.Contains(ctx.UserAgent(), []byte("aws-sdk-cpp"))
}

// waitsForFailover reports whether a silent node holds up the request for longer than the SDK for C++ retries.
// Other clients wait long enough, and keep the real status.
func waitsForFailover(op Operation) bool {
	return slices.Contains([]Operation{"ListObjects", "ListObjectVersions", "ListMultipartUploads",
		"DeleteObjects", "DeleteBucket", "CreateMultipartUpload"}, op)
}

// operationOf returns the operation of a request that is no copy, or "".
func (h *Handler) operationOf(ctx *fasthttp.RequestCtx) Operation {
	path, query := httpserver.Target(ctx)
	host := ctx.Request.Header.Host()
	to, err := parseAddress(host, path, h.config.Domains)
	if err != nil || bucketOfHost(host, h.config.SiteDomains) != "" {
		return ""
	}
	var args fasthttp.Args
	args.ParseBytes(query)
	op, err := h.router.find(ctx.Method(), to.resource(), &args, "")
	if err != nil {
		return ""
	}
	return op.name
}

func (h *Handler) earlyHeader(ctx *fasthttp.RequestCtx) []byte {
	return fmt.Appendf(nil, "Server: %s\r\nContent-Type: %s\r\n%s: %s\r\n%s: %s\r\n",
		serverName, contentTypeXML, headerRequestID, httpserver.RequestID(ctx), headerID2, h.id2)
}

// keepCopyAlive answers for CopyObject, UploadPartCopy and CompleteMultipartUpload. A completion moves no data, but may
// wait for a failover, or for a new replica to receive the parts.
func (h *Handler) keepCopyAlive(ctx *fasthttp.RequestCtx) *httpserver.KeepAlive {
	header := &ctx.Request.Header
	path, query := httpserver.Target(ctx)
	describesSource := false
	switch source := header.Peek(headerCopySource); {
	case ctx.IsPost():
		if !bytes.HasPrefix(query, []byte("uploadId=")) && !bytes.Contains(query, []byte("&uploadId=")) {
			return nil
		}
	case len(source) == 0:
		return nil
	default:
		from, err := parseCopySource(string(source))
		if err != nil && !isMissingVersion(err) { // it may be the id of an imported version
			return nil
		}
		describesSource = h.describesObjects(from.bucket)
	}
	to, err := parseAddress(header.Host(), path, h.config.Domains)
	if err != nil {
		return nil
	}
	k := &httpserver.KeepAlive{After: keepAliveOther, Prolog: xmlHeader, PadHeader: describesSource || h.describesObjects(to.bucket)}
	k.Header = h.earlyHeader(ctx)
	for name := range header.All() {
		k.PadHeader = k.PadHeader || string(name) == headerOrigin || bytes.HasPrefix(name, []byte("X-Amz-Server-Side-Encryption"))
	}
	if isAWSSDK(ctx) {
		k.After, k.ErrorInBody = keepAliveSDK, true
	}
	if isCppSDK(ctx) {
		k.PadHeader, k.Trailers = false, true
	}
	return k
}

// describesObjects reports whether replies about a bucket's objects may have headers for a version or for encryption.
func (h *Handler) describesObjects(bucket string) bool {
	b, err := h.gate.Readable(bucket)
	return err != nil || b.Versioning != ais.VersioningOff || b.Properties[bucketEncryption.property] != ""
}
