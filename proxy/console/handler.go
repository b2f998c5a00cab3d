package console

import (
	"bytes"
	"net"
	"strings"
	"sync"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/httpserver"
)

// Path is where the console is served. No bucket name begins with an underscore.
const Path = "/_console/"

// Handler serves the console in front of the S3 and REST handlers. It is safe for any number of goroutines.
type Handler struct {
	// Off turns the console off. Stored pages keep their restrictions, because other nodes may share the origin.
	Off bool
	// Port is the port that is only for the console, or 0. There every unsigned request for / leads to it.
	Port int

	domains func() []string
	sandbox func() bool
	site    func() *site // compressed at the first request
}

// New returns a handler. domains returns the names under which buckets and their websites have hosts of their own.
// Requests to such a host are never changed. While sandbox returns true, no other stored page gets the console's origin.
func New(domains func() []string, sandbox func() bool) *Handler {
	return &Handler{domains: domains, sandbox: sandbox, site: sync.OnceValue(loadSite)}
}

// Wrap returns a handler that serves the console and passes all other requests to next.
func (h *Handler) Wrap(next fasthttp.RequestHandler) fasthttp.RequestHandler {
	return func(ctx *fasthttp.RequestCtx) {
		path, query := httpserver.Target(ctx)
		name, inside := bytes.CutPrefix(path, []byte(Path))
		switch {
		case len(ctx.Request.Header.Peek("Service-Worker")) > 0 && !h.isBucketHost(ctx):
			httpserver.SetOperation(ctx, "Console")
			ctx.Error("Service workers are allowed only on a bucket's own host name.\n", fasthttp.StatusForbidden)
		case inside && !h.Off && !h.isBucketHost(ctx):
			h.serve(ctx, string(name))
		case !h.Off && h.leadsToConsole(ctx, path, query) && !h.isBucketHost(ctx):
			httpserver.SetOperation(ctx, "Console")
			ctx.SetStatusCode(fasthttp.StatusFound)
			ctx.Response.Header.Set("Location", Path)
			ctx.Response.Header.Set("Cache-Control", "no-store")
		case h.sandbox() && !h.isBucketHost(ctx):
			next(ctx)
			if mayRunScript(&ctx.Response) {
				ctx.Response.Header.Set("Content-Security-Policy", storedPagePolicy)
			}
		default:
			next(ctx)
		}
	}
}

func (h *Handler) serve(ctx *fasthttp.RequestCtx, name string) {
	httpserver.SetOperation(ctx, "Console")
	switch file := h.site().files[name]; {
	case name == keyFile:
		changeKey(ctx)
	case !ctx.IsGet() && !ctx.IsHead():
		ctx.Error("The console accepts only GET and HEAD.\n", fasthttp.StatusMethodNotAllowed)
		ctx.Response.Header.Set("Allow", "GET, HEAD")
	case file == nil:
		ctx.Error("Not found. The console is at "+Path+".\n", fasthttp.StatusNotFound)
	case name == "":
		file.sendPage(ctx, keyFor(&ctx.Request.Header, h.sandbox()))
	default:
		file.send(ctx)
	}
	protect(&ctx.Response.Header, h.site().policy)
}

// leadsToConsole reports whether a request is for Path without its slash, or is a browser's unsigned request for /.
func (h *Handler) leadsToConsole(ctx *fasthttp.RequestCtx, path, query []byte) bool {
	if string(path) != "/" && string(path) != Path[:len(Path)-1] || !ctx.IsGet() && !ctx.IsHead() {
		return false
	}
	header := &ctx.Request.Header
	return string(path) != "/" ||
		len(query) == 0 && len(header.Peek("Authorization")) == 0 && (bytes.Contains(header.Peek("Accept"), []byte("text/html")) || h.onOwnPort(ctx))
}

func (h *Handler) onOwnPort(ctx *fasthttp.RequestCtx) bool {
	local, ok := ctx.LocalAddr().(*net.TCPAddr)
	return ok && h.Port != 0 && local.Port == h.Port
}

func (h *Handler) isBucketHost(ctx *fasthttp.RequestCtx) bool {
	host := strings.ToLower(string(ctx.Request.Header.Host()))
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	for _, domain := range h.domains() {
		if bucket, ok := strings.CutSuffix(host, "."+strings.ToLower(strings.Trim(domain, "."))); ok && bucket != "" {
			return true
		}
	}
	return false
}
