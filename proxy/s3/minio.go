package s3

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/proxy/iam/minioadmin"
)

// readEventWait is how long a read waits for its event to be stored.
const readEventWait = time.Second

// recordRead stores MinIO's event for a read, if the bucket asks for it. Reads continue when nothing can be written.
func (r *request) recordRead(event string, o *ais.Object) {
	if !notify.WantsReads(r.bucket) {
		return
	}
	ctx, cancel := context.WithTimeout(r.caller.EventContext(r.bucket), readEventWait)
	defer cancel()
	if err := r.h.config.Accessed(ctx, r.bucket, notify.Created(event, o)); err != nil {
		r.h.config.Log.Warn("cannot store the event of a read", "bucket", r.bucket.Name, "err", err)
	}
}

const minioRefusal = "This MinIO API is not supported by ais. Use "

// minioAPIs are MinIO's own APIs below /minio/.
var minioAPIs = [...]string{"admin/v", "kms/v", "v2/metrics", "metrics/v3", "prometheus/metrics"}

// minioCalls says what replaces a call whose path contains one of the words. The first match counts.
var minioCalls = [...]struct{ words, use string }{
	{"kms", "'ais cluster new-key' and the settings s3.vault_key and s3.kms_keys"},
	{"service-account access-key", "'ais key'"},
	{"policy/attach policy/detach group-policy", "'ais user set' or 'ais user group set'"},
	{"polic", "'ais policy'"},
	{"group", "'ais user group'"},
	{"import-iam", "'ais user import'"},
	{"export", "'ais cluster export'"},
	{"user account idp", "'ais user'"},
	{"quota", "'ais bucket props'"},
	{"tier remote-target replication", "'ais remote' and 'ais bucket props'"},
	{"config", "'ais show config' and 'ais config'"},
	{"heal/ scanner", "'ais start inspect'"},
	{"rebalance", "'ais show rebalance'"},
	{"pools", "'ais cluster decommission'"},
	{"trace", "'ais show log --requests --follow'"},
	{"log", "'ais show log'"},
	{"metrics", "'ais show performance', or /metrics on the admin port"},
	{"speedtest", "'ais bench'"},
	{"datausage", "'ais du'"},
	{"job", "'ais start' and 'ais show job'"},
	{"service update", "'ais cluster maintenance' and your service manager"},
	{"info", "'ais show cluster'"},
}

// meansMinIO reports whether a path below /minio/ is no key. For other clients than MinIO's admin library, a bucket named
// minio takes precedence.
func (h *Handler) meansMinIO(ctx *fasthttp.RequestCtx) bool {
	host := ctx.Request.Header.Host()
	if bucketOfHost(host, h.config.Domains)+bucketOfHost(host, h.config.SiteDomains) != "" {
		return false
	}
	_, err := h.gate.Bucket("minio")
	return ais.IsKind(err, ais.NotFound) || bytes.Contains(ctx.UserAgent(), []byte("madmin-go"))
}

// refuseMinIO answers an unsupported call of MinIO's own APIs in the form that mc displays, and reports whether the request
// was one.
func (h *Handler) refuseMinIO(ctx *fasthttp.RequestCtx, call string) bool {
	if !slices.ContainsFunc(minioAPIs[:], func(api string) bool { return strings.HasPrefix(call, api) }) || !h.meansMinIO(ctx) || h.servesMinIOAdmin(ctx) {
		return false
	}
	if strings.HasPrefix(call, "admin/") && !strings.HasPrefix(call, "admin/v3/") { // after this status, newer clients use version 3
		httpserver.SetOperation(ctx, "MinIOAdmin")
		minioadmin.SendError(ctx, fasthttp.StatusUpgradeRequired, "XMinioAdminVersionMismatch", "ais serves version 3 of MinIO's admin API")
		return true
	}
	if ctx.IsGet() && strings.Contains(call, "metrics") && !strings.HasPrefix(call, "admin/") && !strings.HasPrefix(call, "kms/") {
		h.serveMetrics(ctx)
		return true
	}
	use := "the ais command; 'ais help' lists what it does"
	for _, c := range minioCalls {
		if slices.ContainsFunc(strings.Fields(c.words), func(word string) bool { return strings.Contains(call, word) }) {
			use = c.use
			break
		}
	}
	httpserver.SetOperation(ctx, "MinIOAdmin")
	ctx.SetContentType("application/json")
	if strings.HasSuffix(call, "/trace") && dropsTraceErrors(ctx.UserAgent()) {
		_ = json.NewEncoder(ctx).Encode(map[string]any{"type": traceTypeOS, "time": time.Now(), "nodename": serverName, // into memory
			"funcname": "NotImplemented", "path": minioRefusal + use})
		return true
	}
	ctx.SetStatusCode(fasthttp.StatusNotImplemented)
	ctx.Response.Header.SetStatusMessage([]byte(minioRefusal + use))                                                            // for metrics, mc displays only the status line
	_ = json.NewEncoder(ctx).Encode(map[string]string{"Code": "NotImplemented", "RequestId": string(httpserver.RequestID(ctx)), // strings into memory
		"Message": minioRefusal + use})
	return true
}

// traceTypeOS is a type of trace record that mc displays without HTTP details.
const traceTypeOS = 1

// dropsTraceErrors reports whether the client discards the error document of a trace call, as MinIO's admin library does
// after version 0. It gets the refusal as the only record of a trace, and fails when that ends.
func dropsTraceErrors(agent []byte) bool {
	return bytes.Contains(agent, []byte("madmin-go/")) && !bytes.Contains(agent, []byte("madmin-go/0."))
}
