package console

import (
	"bytes"
	"crypto/sha256"
	"embed"
	"fmt"
	"slices"
	"strings"

	"github.com/valyala/fasthttp"
)

//go:embed dist
var dist embed.FS

// site is the console, ready to send.
type site struct {
	files  map[string]*asset // by their path below Path
	policy string            // the Content-Security-Policy
}

// loadSite puts the script and the styles inside the page. Behind a load balancer, separate files could come from
// nodes of different releases, and would not match the hashes in the policy.
func loadSite() *site {
	script, styles := embedded("console.js"), embedded("console.css")
	page := strings.NewReplacer("<script>", "<script>"+script, "<style>", "<style>"+styles).Replace(embedded("index.html"))
	return &site{policy: contentPolicy(script, styles), files: map[string]*asset{
		"":             newAsset("text/html; charset=utf-8", page),
		"icon.svg":     newAsset("image/svg+xml", embedded("icon.svg")),
		"inter.woff2":  newAsset("font/woff2", embedded("inter.woff2")),
		"licenses.txt": newAsset("text/plain; charset=utf-8", embedded("licenses.txt")),
	}}
}

func embedded(name string) string {
	content, err := dist.ReadFile("dist/" + name)
	if err != nil {
		panic(fmt.Sprintf("console: incomplete build: %v", err))
	}
	return string(content)
}

// asset is one file of the console.
type asset struct {
	contentType, etag string
	plain, gzipped    []byte
}

func newAsset(contentType, content string) *asset {
	plain := []byte(content)
	sum := sha256.Sum256(plain)
	return &asset{contentType: contentType, etag: fmt.Sprintf(`W/"%x"`, sum[:12]),
		plain: plain, gzipped: fasthttp.AppendGzipBytesLevel(nil, plain, fasthttp.CompressBestCompression)}
}

// keySlot is the place of the login's key in the page.
const keySlot = `<meta name="key" content="`

// sendPage replies with the page, and puts the key into it if there is one. No cache may keep either form: stored pages
// can read the cache, and Back would show a cached page without the key. A reply with a secret is not compressed.
func (a *asset) sendPage(ctx *fasthttp.RequestCtx, key []byte) {
	if key == nil {
		a.send(ctx)
	} else {
		before, after, _ := bytes.Cut(a.plain, []byte(keySlot))
		ctx.SetContentType(a.contentType)
		ctx.Response.SetBodyRaw(slices.Concat(before, []byte(keySlot), key, after))
	}
	ctx.Response.Header.Set("Cache-Control", "no-store, no-transform")
}

// send replies with the file. Browsers revalidate it on every load, so an upgrade takes effect at once.
func (a *asset) send(ctx *fasthttp.RequestCtx) {
	header := &ctx.Response.Header
	header.Set("Cache-Control", "no-cache")
	header.Set("Vary", "Accept-Encoding")
	header.Set("ETag", a.etag)
	if string(ctx.Request.Header.Peek("If-None-Match")) == a.etag {
		ctx.SetStatusCode(fasthttp.StatusNotModified)
		return
	}
	header.SetContentType(a.contentType)
	if ctx.Request.Header.HasAcceptEncoding("gzip") {
		header.SetContentEncoding("gzip")
		ctx.Response.SetBodyRaw(a.gzipped)
		return
	}
	ctx.Response.SetBodyRaw(a.plain)
}
