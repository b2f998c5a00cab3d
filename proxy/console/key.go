package console

import (
	"bytes"
	"crypto/subtle"
	"encoding/base64"
	"encoding/hex"

	"github.com/valyala/fasthttp"
)

// The console keeps its login in the browser's storage, encrypted with a key that it generates at each sign-in. The
// browser keeps the key as an HTTP Basic password for Path, and it comes back only inside the console's own page.
// Scripts cannot read such a password. Unlike a cookie, it is not sent to other ports of the host.
const (
	keyFile   = "vault"           // below Path; not "key", where the console of release 0.3.0 expects no challenge
	keyHeader = "Ais-Console-Key" // in hexadecimal
	keyBytes  = 32
)

// changeKey challenges the browser until its password is the key in keyHeader, which makes it remember that password.
// Browsers let no other origin use PUT.
func changeKey(ctx *fasthttp.RequestCtx) {
	key := ctx.Request.Header.Peek(keyHeader)
	password := basicPassword(&ctx.Request.Header)
	switch {
	case !ctx.IsPut():
		ctx.Error("The key accepts only PUT.\n", fasthttp.StatusMethodNotAllowed)
		ctx.Response.Header.Set("Allow", "PUT")
	case !isKey(key):
		ctx.Error(keyHeader+" must be 64 hexadecimal digits.\n", fasthttp.StatusBadRequest)
	case len(password) > 0 && !isKey(password): // that of a reverse proxy; a challenge would end in a dialog
		ctx.Error("The browser already uses another password here.\n", fasthttp.StatusConflict)
	case subtle.ConstantTimeCompare(password, key) == 0:
		ctx.Error("Repeat the request with the key as the password.\n", fasthttp.StatusUnauthorized)
		ctx.Response.Header.Set("Www-Authenticate", `Basic realm="ais console"`)
	default:
		ctx.SetStatusCode(fasthttp.StatusNoContent)
	}
}

// keyFor returns the key that a request carries if no other page can read the reply, and otherwise nil.
func keyFor(request *fasthttp.RequestHeader, sandboxed bool) []byte {
	// The opener policy isolates a top-level document. Over plain HTTP browsers ignore it and send no destination, so only
	// the sandbox keeps stored pages away.
	destination := string(request.Peek("Sec-Fetch-Dest"))
	isolated := destination == "document" || destination == "" && sandboxed
	if key := basicPassword(request); isolated && isKey(key) {
		return key
	}
	return nil
}

func basicPassword(request *fasthttp.RequestHeader) []byte {
	encoded, basic := bytes.CutPrefix(request.Peek("Authorization"), []byte("Basic "))
	pair, err := base64.StdEncoding.AppendDecode(nil, encoded)
	if !basic || err != nil {
		return nil
	}
	_, password, _ := bytes.Cut(pair, []byte(":"))
	return password
}

func isKey(text []byte) bool {
	key, err := hex.AppendDecode(nil, text)
	return err == nil && len(key) == keyBytes
}
