package remote

import (
	"context"
	"encoding/xml"
	"errors"
	"io"
	"net/url"
	"strings"

	"github.com/minio/minio-go/v7"

	"github.com/ais/ais"
)

// probe checks that the client reaches an S3 service that accepts its keys.
func (c *Client) probe(ctx context.Context) error {
	_, err := c.ListBuckets(ctx)
	reply, answered := errors.AsType[minio.ErrorResponse](err)
	_, malformed := errors.AsType[*xml.SyntaxError](err)
	switch {
	case err == nil, reply.Code == "AccessDenied" && reply.RequestID != "":
		return nil
	case strings.Contains(reply.Message, "API port"):
		return invalid("%s is the port of MinIO's console: give its S3 port", c.EndpointURL())
	case malformed, errors.Is(err, io.EOF) && !isTransport(err), answered && reply.RequestID == "" && reply.StatusCode < 500:
		return invalid("%s does not answer like an S3 service: check the scheme and the port", c.EndpointURL())
	}
	if err = c.Error(err); ais.IsKind(err, ais.Canceled) {
		return err
	}
	return invalid("%w", err)
}

// isTransport reports whether the request got no HTTP reply.
func isTransport(err error) bool {
	_, ok := errors.AsType[*url.Error](err)
	return ok
}
