package console

import (
	"crypto/sha256"
	"encoding/base64"
	"mime"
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
