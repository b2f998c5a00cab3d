package aistore

import (
	"bytes"
	"encoding/json"
	"io"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/httpserver"
)

// peekBytes is how far into a body the field "action" is looked for. AIStore's clients send it first.
const peekBytes = 4 << 10

// claimKey stores what the body showed, because the gateway may serve a request twice.
type claimKey struct{}

// Claims reports whether a request under /v1 is AIStore's. It leaves the body unread for either API.
func Claims(ctx *fasthttp.RequestCtx) bool {
	path, query := httpserver.Target(ctx)
	resource, rest := splitPath(path)
	switch string(resource) {
	case "ml", "daemon", "health", "etl", "sort", "download", "reverse":
		return true
	case "objects":
		return hasParameter(query, "provider")
	case "buckets":
		createsByREST := len(rest) == 0 && ctx.IsPost()
		return hasParameter(query, "provider") || hasParameter(query, "what") ||
			!createsByREST && !bytes.Contains(rest, []byte("/")) && hasAction(ctx)
	case "cluster":
		return hasParameter(query, "what") || len(rest) == 0 && (hasParameter(query, "provider") || hasAction(ctx))
	}
	return false
}

// splitPath splits /v1/RESOURCE/REST.
func splitPath(path []byte) (resource, rest []byte) {
	resource, rest, _ = bytes.Cut(bytes.TrimPrefix(path, []byte("/v1/")), []byte("/"))
	return resource, rest
}

func hasParameter(query []byte, name string) bool {
	for pair := range bytes.SplitSeq(query, []byte("&")) {
		if key, _, _ := bytes.Cut(pair, []byte("=")); string(key) == name {
			return true
		}
	}
	return false
}

// hasAction reports whether the body is a JSON object with the field "action".
func hasAction(ctx *fasthttp.RequestCtx) bool {
	body := httpserver.RequestBody(ctx)
	if body.Size() == 0 {
		return false
	}
	found, known := ctx.UserValue(claimKey{}).(bool)
	if !known {
		body.Keep(nil, peekBytes)
		found = hasField(json.NewDecoder(io.LimitReader(body, peekBytes)), "action")
		body.Replay()
		ctx.SetUserValue(claimKey{}, found)
	}
	return found
}

func hasField(d *json.Decoder, name string) bool {
	if open, _ := d.Token(); open != json.Delim('{') {
		return false
	}
	for d.More() {
		if key, err := d.Token(); err != nil || key == name {
			return err == nil
		}
		if d.Decode(new(json.RawMessage)) != nil {
			break
		}
	}
	return false
}
