package proxy

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/httpserver"
)

const locatedObject = "the bytes of the object"

// codedObject is an object whose location is "there".
type codedObject struct{ ais.ObjectReader }

func (codedObject) Locate(_, _ int64) []byte { return []byte("there") }
func (codedObject) Inline() []byte           { return nil }
func (codedObject) Close() error             { return nil }

func (codedObject) WriteRange(_ context.Context, w io.Writer, offset, size int64) error {
	_, err := io.WriteString(w, locatedObject[offset:offset+size])
	return err
}

func TestGatewayReadsLocatedObjects(t *testing.T) {
	upper, broken := strings.ToUpper(locatedObject), errors.New("no shard")
	for name, c := range map[string]struct {
		shards io.Reader // they hold the object in upper case, to show where each byte came from
		err    error
		want   string
		hung   bool
	}{
		"from the shards":      {shards: strings.NewReader(upper), want: upper},
		"shards unreadable":    {err: broken, want: locatedObject},
		"shards fail midway":   {shards: io.MultiReader(strings.NewReader(upper[:9]), iotest.ErrReader(broken)), want: upper[:9] + locatedObject[9:]},
		"gateway's disks hang": {shards: strings.NewReader(upper), hung: true, want: locatedObject},
		"gateway is no target": {want: locatedObject},
	} {
		t.Run(name, func(t *testing.T) {
			gateway, home, _ := pair(t, func(config *Config) {
				if c.shards == nil && c.err == nil {
					return
				}
				config.Deputy = func() (Home, bool) { return Home{}, c.hung }
				config.OpenLocated = func(located []byte) (io.ReadCloser, int64, error) {
					if string(located) != "there" {
						t.Errorf("location %q", located)
					}
					return io.NopCloser(c.shards), int64(len(upper)), c.err
				}
			})
			home.instead(func(ctx *fasthttp.RequestCtx) {
				ctx.Response.Header.Set("ETag", `"1"`)
				httpserver.SendObject(ctx, codedObject{}, 0, int64(len(locatedObject)))
			})
			a := gateway.do("GET", "/bbb/n", "", headerLocate, "1") // a client's header has no effect
			if a.status != 200 || a.body != c.want || a.header.Get(httpserver.HeaderLocated) != "" {
				t.Errorf("got %d, %q, %v, %v; want %q", a.status, a.body, a.err, a.header, c.want)
			}
		})
	}
}
