package httpserver

import (
	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
)

// HeaderLocated marks a reply to another node whose body says where the object's bytes are, instead of holding them.
const HeaderLocated = "Ais-Located"

// Locator is an ais.ObjectReader that may be able to tell where its bytes are. Locate returns nil if it cannot.
type Locator interface {
	Locate(offset, size int64) []byte
}

type locateKey struct{}

// AllowLocated lets SendObject answer a request from another node with the location of the bytes.
func AllowLocated(ctx *fasthttp.RequestCtx) { ctx.SetUserValue(locateKey{}, true) }

// sendLocated makes the location of a range the reply, and closes r, if that is allowed and possible.
func sendLocated(ctx *fasthttp.RequestCtx, r ais.ObjectReader, offset, size int64) bool {
	locator, ok := r.(Locator)
	if !ok || ctx.UserValue(locateKey{}) == nil {
		return false
	}
	located := locator.Locate(offset, size)
	if located == nil {
		return false
	}
	_ = r.Close() // nothing was read
	ctx.Response.Header.Set(HeaderLocated, "1")
	ctx.Response.SetBodyRaw(located)
	return true
}
