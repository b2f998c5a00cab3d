package s3

import (
	"testing"

	"github.com/valyala/fasthttp"
)

func TestAuditAllocatesNothingOnTheDataPath(t *testing.T) {
	h := &Handler{config: Config{Domains: []string{"s3.test"}}}
	for _, c := range [][3]string{{"GET", "s3.test", "/photos/key"}, {"GET", "s3.test", "/photos?list-type=2"}, {"PUT", "s3.test", "/photos/key"},
		{"PUT", "photos.s3.test:443", "/key"}, {"DELETE", "s3.test", "/photos/a/b"}, {"POST", "s3.test", "/photos/key?uploads"}} {
		var ctx fasthttp.RequestCtx
		ctx.Request.Header.SetMethod(c[0])
		ctx.Request.Header.SetHost(c[1])
		ctx.Request.Header.SetRequestURI(c[2])
		if allocations := testing.AllocsPerRun(10, func() {
			if h.Audit(&ctx, false) != nil {
				t.Errorf("%v is logged", c)
			}
		}); allocations != 0 {
			t.Errorf("%v: %v allocations, want 0", c, allocations)
		}
	}
}
