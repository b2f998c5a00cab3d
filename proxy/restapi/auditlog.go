package restapi

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/httpserver"
)

// auditedQuery and auditedFields are the query parameters and the body fields whose values the audit log copies.
// Configuration keys that hold no secret count as such fields. A field that is not listed is redacted.
var (
	auditedQuery  = [...]string{"cascade", "dry_run", "force", "mountpath", "version", "prefix", "step", "locator", "user", "object_to"}
	auditedFields = [...]string{"access_key", "archive", "at", "bucket", "confirm", "disabled", "display_name", "dry_run", "email", "feed", "force", "groups", "id",
		"inline", "key", "kind", "life", "min_copies", "must_exist", "name", "object_lock", "owner", "parameters", "path", "policies", "policy", "pool", "quota_bytes", "quota_objects", "statement", "user",
		"expires", "grace", "overwrite", "region", "replicate", "url", "backend", "backend_size", "backend_max_age", "trim_slashes", "acls", "undo", "snapshot", "to",
		"compression", "expect_write",
		"anonymous", "web_identity_file", "role_arn", "sts_url", "virtual_host", "proxy",
		"group", "prefix", "read", "write", "public", "list",
		"accept_loss", "chap_user", "chunk_size", "copies", "initiators", "open", "size", "source",
		"provider", "redirect_uri", "rules", "variables", "session_max", "key_max", "client_id", "audiences", "scopes", "name_claim",
		"bind_dn", "user_base", "user_attribute", "user_filter", "group_base", "group_filter", "recheck",
		"allow_missing", "entries", "current", "forwards", "founder", "locks", "losses", "paired", "peer", "receipts", "site", "versioned",
		"version", "versioning", "weigh",
		"action", "deleted", "to_bucket", "to_prefix"}
)

// Audit describes what a request asks for, without serving it. Unless all is set, it returns nil for a request that is
// not administrative. Administrative is every write that is not to an object, and the export, which reveals secrets.
func (h *Handler) Audit(ctx *fasthttp.RequestCtx, all bool) *auditlog.Record {
	path, query := httpserver.Target(ctx)
	ofObject := bytes.HasPrefix(path, []byte(objectsPrefix)) || bytes.HasPrefix(path, []byte(archivePrefix)) || bytes.HasPrefix(path, []byte(replicasPrefix))
	inquiry := false // another site sends one with each page of its changes
	if ctx.IsPost() {
		_, _, inquiry = matchPattern("/v1/buckets/{bucket}/pairing", string(path))
	}
	administrative := !ctx.IsGet() && !ctx.IsHead() && !ofObject && !inquiry && string(path) != batchPath || string(path) == "/v1/cluster/export"
	if !administrative && !all {
		return nil
	}
	record := &auditlog.Record{Administrative: administrative, API: "rest", Operation: auditlog.OperationUnknown}
	for _, r := range routes {
		if r.method != string(ctx.Method()) {
			continue
		}
		if bucket, key, ok := matchPattern(r.pattern, string(path)); ok {
			record.Operation = r.method + " " + r.pattern
			record.Bucket, record.Key = auditlog.Clip(bucket, ais.BucketMax), auditlog.Clip(key, ais.NameMax)
			break
		}
	}
	if record.Operation == auditlog.OperationUnknown { // AIStore's POST and PATCH of an object, which the gateway may forward
		bucket, key, _ := matchPattern(objectsPrefix+"{bucket}/{name}", string(path))
		record.Bucket, record.Key = auditlog.Clip(bucket, ais.BucketMax), auditlog.Clip(key, ais.NameMax)
	}
	var args fasthttp.Args
	args.ParseBytes(query)
	for _, name := range auditedQuery {
		record.SetParam(name, args.Peek(name))
	}
	return record
}

// auditDryRun marks the record of a request that will change nothing. Only its handler knows that: a parameter that
// another route ignores must not disguise a change.
func auditDryRun(r *http.Request, dryRun bool) {
	request := askedOf(r).facts
	if !dryRun || request == nil { // a call that AIStore's API has translated has its own record
		return
	}
	if record := auditlog.From(request.ctx); record != nil {
		record.Operation += auditlog.DryRunSuffix
	}
}

// matchPattern matches a path as sent against the pattern of a route.
func matchPattern(pattern, path string) (bucket, key string, ok bool) {
	more := true
	for want := range strings.SplitSeq(pattern, "/") {
		if want == "{name}" {
			key, _ = url.PathUnescape(path)
			return bucket, key, more
		}
		var segment string
		if segment, path, more = strings.Cut(path, "/"); want == "{bucket}" {
			bucket = bucketOfSegment(segment)
		}
		if segment != want && (segment == "" || !strings.HasPrefix(want, "{")) {
			return "", "", false
		}
	}
	return bucket, "", !more
}

// auditExchange adds the body of an administrative request and the ids in its reply to its audit record.
func auditExchange(ctx *fasthttp.RequestCtx, body []byte, w *buffered) {
	record := auditlog.From(ctx)
	if record == nil || !record.Administrative {
		return
	}
	record.Body = redactBody(body)
	if record.Operation == "POST /v1/remotes" { // both keys of a remote are secret, and a mistaken URL may contain them
		maps.DeleteFunc(record.Body, func(name string, value json.RawMessage) bool {
			return strings.EqualFold(name, "access_key") || bytes.ContainsAny(value, `@?\`)
		})
	}
	if record.Operation == "POST /v1/identity" { // as may that of an identity provider
		maps.DeleteFunc(record.Body, func(name string, value json.RawMessage) bool {
			return strings.EqualFold(name, "url") && bytes.ContainsAny(value, `@?\`)
		})
	}
	if record.Operation == "POST /v1/buckets" {
		var create api.BucketCreate
		if json.Unmarshal(body, &create) == nil {
			record.Bucket = auditlog.Clip(create.Name, ais.BucketMax)
		}
	}
	var reply struct {
		ID        string `json:"id"`
		AccessKey string `json:"access_key"`
	}
	if ctx.IsPost() && json.Unmarshal(w.body.Bytes(), &reply) == nil {
		record.Reply = map[string]string{"id": reply.ID, "access_key": reply.AccessKey}
		maps.DeleteFunc(record.Reply, func(_, value string) bool { return value == "" })
	}
}

// redactBody returns the fields of a JSON object as the audit log may show them, or nil for any other body.
func redactBody(body []byte) map[string]json.RawMessage {
	var fields map[string]json.RawMessage
	if json.Unmarshal(body, &fields) != nil {
		return nil
	}
	const nameBytesMax = 64
	shown, room := map[string]json.RawMessage{}, auditlog.DetailBytesMax
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		var value bytes.Buffer
		if !isAuditedField(name) || json.Compact(&value, fields[name]) != nil {
			value.WriteString(`"[redacted]"`)
		}
		if value.Len() > room/2 { // leaves room for the other fields
			value.Reset()
			value.WriteString(`"[cut]"`)
		}
		if room -= nameBytesMax + value.Len(); room < 0 {
			break
		}
		shown[auditlog.Clip(name, nameBytesMax)] = value.Bytes()
	}
	return shown
}

// isAuditedField ignores case, as the JSON decoder does.
func isAuditedField(name string) bool {
	return slices.ContainsFunc(auditedFields[:], func(f string) bool { return strings.EqualFold(f, name) }) || control.IsPublicSetting(name)
}
