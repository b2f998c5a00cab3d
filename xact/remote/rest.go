package remote

import (
	"context"
	"encoding/json"
	"io"
	"net/http"

	"github.com/ais/ais"
)

const restReplyMax = 1 << 20

// REST sends one request to the REST API of the bucket's remote, and decodes the JSON reply into out. The error has
// NounUnsupported if the remote is another store, or a release without that route.
func (b Bucket) REST(ctx context.Context, method, escapedPath, rawQuery string, body io.Reader, size int64, out any) error {
	reply, err := b.client.Do(ctx, method, escapedPath, rawQuery, body, size)
	if err != nil {
		return err
	}
	defer func() { _ = reply.Body.Close() }() // it was only read
	f := &failure{status: reply.StatusCode}
	text, err := io.ReadAll(io.LimitReader(reply.Body, restReplyMax))
	if f.cause = err; err != nil {
		return b.client.errorOf(judgeBroken(f).finding, f)
	}
	if f.status == http.StatusOK && json.Unmarshal(text, out) == nil {
		return nil
	}
	var document struct {
		Error struct{ Kind, Message string }
	}
	if json.Unmarshal(text, &document) == nil {
		f.Code, f.Message = document.Error.Kind, document.Error.Message
	}
	return b.client.errorOf(judgeREST(f), f)
}

func judgeREST(f *failure) finding {
	switch {
	case f.status == http.StatusInsufficientStorage:
		return finding{ais.Exhausted, NounFailing, "has no room"}
	case f.status >= http.StatusBadGateway, f.status == http.StatusTooManyRequests, f.status == http.StatusRequestTimeout:
		return away("is busy")
	case f.Code == "", f.status == http.StatusNotFound:
		return finding{ais.Invalid, NounUnsupported, "does not serve the request"}
	case f.status == http.StatusPreconditionFailed:
		return finding{ais.Precondition, NounChanged, "has changed"}
	case f.status == http.StatusForbidden:
		return finding{ais.Denied, NounDenied, "denies access"}
	case f.status >= http.StatusInternalServerError:
		return failing("fails")
	}
	return refusal()
}
