package console

import (
	"bytes"
	"encoding/hex"
	"net"
	"strconv"

	"github.com/valyala/fasthttp"
)

// The console keeps its login in the browser's storage, encrypted with a key that it generates at each sign-in. The
// key is kept in a cookie that scripts cannot read, and comes back only inside the console's own page. Stored pages
// can read the storage but not the key. Servers on other ports of the host get the cookie but not the storage.
const (
	keyFile   = "key"             // below Path
	keyHeader = "Ais-Console-Key" // in hexadecimal
	keyBytes  = 32
)

// changeKey sets the cookie on PUT, and removes it on DELETE. Browsers let no other origin use these methods.
func changeKey(ctx *fasthttp.RequestCtx) {
	request := &ctx.Request.Header
	var cookie fasthttp.Cookie
	switch key := request.Peek(keyHeader); {
	case ctx.IsDelete():
		cookie.SetExpire(fasthttp.CookieExpireDelete)
	case !ctx.IsPut():
		ctx.Error("The key accepts only PUT and DELETE.\n", fasthttp.StatusMethodNotAllowed)
		ctx.Response.Header.Set("Allow", "PUT, DELETE")
		return
	case !isKey(key):
		ctx.Error(keyHeader+" must be 64 hexadecimal digits.\n", fasthttp.StatusBadRequest)
		return
	default:
		cookie.SetValueBytes(key)
	}
	cookie.SetKey(cookieName(request))
	cookie.SetPath(Path)
	cookie.SetHTTPOnly(true)
	cookie.SetSameSite(fasthttp.CookieSameSiteLaxMode) // a link from another site opens signed in
	cookie.SetSecure(ctx.IsTLS() || bytes.HasPrefix(request.Peek("Origin"), []byte("https:")))
	ctx.Response.Header.SetCookie(&cookie)
	ctx.SetStatusCode(fasthttp.StatusNoContent)
}

// keyFor returns the key of a request's cookie if no other page can read the reply, and otherwise nil.
func keyFor(request *fasthttp.RequestHeader) []byte {
	// The opener policy isolates a top-level document. Where browsers ignore it, stored pages have another origin.
	isolated := string(request.Peek("Sec-Fetch-Dest")) == "document" || ignoresOpenerPolicy(request)
	if key := request.Cookie(cookieName(request)); isolated && isKey(key) {
		return key
	}
	return nil
}

// cookieName contains the port, because the nodes of one host share their cookies but not their storage.
func cookieName(request *fasthttp.RequestHeader) string {
	_, text, _ := net.SplitHostPort(string(request.Host()))
	if port, err := strconv.ParseUint(text, 10, 16); err == nil {
		return "ais-console-" + strconv.FormatUint(port, 10)
	}
	return "ais-console"
}

func isKey(text []byte) bool {
	key, err := hex.AppendDecode(nil, text)
	return err == nil && len(key) == keyBytes
}
