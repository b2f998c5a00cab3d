package remote

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
)

// Do sends one signed request to the REST API of a remote that is an ais cluster. It returns a reply of any status, whose
// body the caller closes; only the lack of a reply has a verdict. body may be nil.
func (c *Client) Do(ctx context.Context, method, escapedPath, rawQuery string, body io.Reader, size int64) (*http.Response, error) {
	if err := c.checkWritable(method); err != nil {
		return nil, err
	}
	to := c.regions.endpointOf("")
	address := to.address
	path, err := url.PathUnescape(escapedPath)
	if err != nil {
		return nil, err
	}
	address.Path, address.RawPath, address.RawQuery = path, escapedPath, rawQuery
	out := (&http.Request{Method: method, URL: &address, Header: http.Header{"User-Agent": {"ais"}}}).WithContext(ctx)
	if body != nil && size != 0 {
		out.Body, out.ContentLength = io.NopCloser(body), size
	}
	s, err := c.sessions.current(ctx)
	if err != nil {
		return nil, err
	}
	if s != nil {
		s.addToken(out.Header)
		if err := s.signer(to.region).SignHTTP(out, auth.UnsignedPayload, time.Now()); err != nil {
			return nil, err
		}
	}
	reply, err := c.transport.RoundTrip(out)
	if err == nil {
		return reply, nil
	}
	if ctx.Err() != nil {
		return nil, c.canceled(ctx)
	}
	f := &failure{cause: err}
	return nil, c.errorOf(judgeBroken(f).finding, f)
}

func (c *Client) canceled(ctx context.Context) error {
	return ais.Errorf(ais.Canceled, "remote %q was not awaited: %w", c.Name, context.Cause(ctx))
}
