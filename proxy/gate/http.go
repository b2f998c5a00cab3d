package gate

import (
	"strconv"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
)

// HTTPFact returns the condition keys that all HTTP front ends have in common.
func HTTPFact(ctx *fasthttp.RequestCtx, id *auth.Identity, now time.Time, key string) []string {
	header := &ctx.Request.Header
	switch key {
	case requestIDFact:
		return One(string(httpserver.RequestID(ctx)))
	case administerFact:
		return administerValue(header, id)
	case "aws:sourceip":
		return One(ctx.RemoteIP().String())
	case "aws:securetransport":
		return One(strconv.FormatBool(httpserver.ChannelOf(ctx) == httpserver.ChannelEncrypted))
	case "aws:useragent":
		return One(string(header.UserAgent()))
	case "aws:referer":
		return One(string(header.Referer()))
	}
	switch {
	case id.Kind == auth.Anonymous:
	case key == "s3:authtype" && id.Kind == auth.Presigned:
		return One("REST-QUERY-STRING")
	case key == "s3:authtype" && id.Kind == auth.Form:
		return One("POST")
	case key == "s3:authtype":
		return One("REST-HEADER")
	case key == "s3:signatureversion" && id.Version2:
		return One("AWS")
	case key == "s3:signatureversion":
		return One("AWS4-HMAC-SHA256")
	case key == "s3:signatureage":
		return signatureAge(ctx, id, now)
	}
	return nil
}

// signatureAge is in milliseconds. A Version 2 link does not say when it was signed, so it counts as older than any limit.
func signatureAge(ctx *fasthttp.RequestCtx, id *auth.Identity, now time.Time) []string {
	date := ctx.Request.Header.Peek("X-Amz-Date")
	if id.Kind == auth.Presigned {
		if id.Version2 {
			return One(strconv.FormatInt(now.UnixMilli(), 10))
		}
		var args fasthttp.Args
		_, query := httpserver.Target(ctx)
		args.ParseBytes(query)
		date = args.Peek("X-Amz-Date")
	}
	signed, err := time.Parse("20060102T150405Z", string(date))
	if err != nil {
		return nil
	}
	return One(strconv.FormatInt(now.Sub(signed).Milliseconds(), 10))
}

// warningsMax keeps the headers of a reply within what clients and proxies accept.
const warningsMax = 8

// Warn sets the warnings of a reply of S3, STS or IAM, in the header that the REST API uses.
func Warn(ctx *fasthttp.RequestCtx, warnings []string) {
	const header = "Ais-Warning"
	ctx.Response.Header.Del(header)
	for _, text := range warnings[:min(len(warnings), warningsMax)] {
		ctx.Response.Header.Add(header, text)
	}
}
