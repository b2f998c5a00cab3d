package console

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"mime"
	"regexp"
	"strings"

	"github.com/valyala/fasthttp"
)

// contentPolicy names the script and the styles by their hashes: 'self' would also allow every stored object.
func contentPolicy(script, styles string) string {
	source := func(text string) string {
		sum := sha256.Sum256([]byte(text))
		return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
	}
	return "default-src 'none'; script-src " + source(script) + "; style-src " + source(styles) + "; " +
		"font-src 'self'; img-src 'self'; media-src 'self'; connect-src 'self'; " +
		"base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types xml"
}

// protect sets the headers of every reply below Path.
func protect(header *fasthttp.ResponseHeader, policy string) {
	header.Set("Content-Security-Policy", policy)
	header.Set("Cross-Origin-Opener-Policy", "same-origin")
	header.Set("Cross-Origin-Resource-Policy", "same-origin")
	header.Set("Referrer-Policy", "no-referrer")
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("X-Frame-Options", "DENY")
}

// storedPagePolicy gives a page an origin of its own, and otherwise lets it work.
const storedPagePolicy = "sandbox allow-scripts allow-forms allow-modals allow-downloads allow-popups allow-popups-to-escape-sandbox"

// ignoresOpenerPolicy reports whether a request is from a browser that will not enforce Cross-Origin-Opener-Policy.
// Browsers enforce it, and send Sec-Fetch-Mode, only for HTTPS and loopback addresses. Unlike the connection and the
// Host header, that signal passes unchanged through a reverse proxy.
func ignoresOpenerPolicy(header *fasthttp.RequestHeader) bool {
	return bytes.HasPrefix(header.UserAgent(), []byte("Mozilla/")) && len(header.Peek("Sec-Fetch-Mode")) == 0
}

// mayRunScript reports whether a browser might show a reply as a document that runs script.
func mayRunScript(reply *fasthttp.Response) bool {
	if reply.StatusCode() == fasthttp.StatusNotModified {
		return false // the cached reply keeps its headers
	}
	value := string(reply.Header.ContentType())
	name, _, err := mime.ParseMediaType(value)
	if err != nil || strings.Contains(value, ",") || strings.HasSuffix(name, "xml") { // of a list, browsers take the last type
		return true
	}
	family, _, _ := strings.Cut(name, "/")
	media := family != name && (family == "image" || family == "audio" || family == "video")
	return !media && name != "application/pdf" && name != "text/plain"
}

// mayBeCachedPage reports whether a shared cache might keep a reply that a browser shows as a page. Unlike
// mayRunScript it leaves out scripts, styles and downloads, which a cache should keep only once.
func mayBeCachedPage(ctx *fasthttp.RequestCtx) bool {
	reply := &ctx.Response.Header
	private := len(ctx.Request.Header.Peek("Authorization")) > 0 && len(reply.Peek("Cache-Control")) == 0 // RFC 9111, section 3.5
	if private || !ctx.IsGet() && !ctx.IsHead() {
		return false
	}
	if reply.StatusCode() == fasthttp.StatusNotModified {
		return len(reply.Peek("Vary")) > 0 // it replaces the header of the cached reply
	}
	if reply.StatusCode() >= fasthttp.StatusMultipleChoices {
		return false // not a stored object
	}
	contentType := bytes.ToLower(reply.ContentType())
	return !plainType.Match(contentType) || pageType.Match(contentType)
}

// Browsers show a page for the types in pageType, and guess from the content if the type is malformed.
var (
	plainType = regexp.MustCompile(`^[\w.+-]+/[\w.+-]+(;[^,]*)?$`)
	pageType  = regexp.MustCompile(`html|xml|xsl|multipart|unknown`)
)

// varyBySandbox keeps a cache from giving a reply without the sandbox to a browser that needs it.
func varyBySandbox(reply *fasthttp.ResponseHeader) {
	names := "Sec-Fetch-Mode, User-Agent" // what ignoresOpenerPolicy reads
	if others := reply.Peek("Vary"); len(others) > 0 {
		names = string(others) + ", " + names
	}
	reply.Set("Vary", names)
}
