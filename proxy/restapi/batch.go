package restapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/restwire"
	"github.com/ais/ais/internal/textfile"
	"github.com/ais/ais/proxy/batch"
)

const (
	batchPath = "/v1/batch"
	// batchBodyMax holds the most entries with the longest keys.
	batchBodyMax = 16 << 20
)

// serveBatch answers with the entries of a BatchRequest as one tar stream.
func (h *Handler) serveBatch(who *asked, query []byte) error {
	ctx := who.ctx
	if !ctx.IsPost() {
		return wrongMethod(string(ctx.Method()))
	}
	httpserver.SetOperation(ctx, "POST "+batchPath)
	if _, err := parseQuery(string(query)); err != nil {
		return err
	}
	if err := checkControlFields(&ctx.Request.Header, query); err != nil {
		return err
	}
	body, err := readLimited(ctx, who, batchBodyMax)
	if err != nil {
		return err
	}
	request, err := decodeBatch(textfile.Decode(body))
	if err != nil {
		return ais.Errorf(ais.Invalid, "request body: %w", err)
	}
	entries := make([]batch.Entry, len(request.Entries))
	for i, e := range request.Entries {
		entries[i] = batch.Entry(e)
	}
	b, err := h.config.Batches.Start(httpserver.Context(ctx), who.caller, entries, batch.Options{AllowMissing: request.AllowMissing})
	if err != nil {
		return err
	}
	id := string(httpserver.RequestID(ctx))
	ctx.Response.Header.SetContentType("application/x-tar")
	ctx.Response.Header.Set("Cache-Control", "no-store")
	ctx.Response.SetBodyStream(batchBody{Batch: b, failed: func(err error) { h.config.Log.Warn("batch failed", "request", id, "error", err) }}, -1)
	return nil
}

func decodeBatch(body []byte) (*api.BatchRequest, error) {
	if !utf8.Valid(body) { // the decoder would turn such a key into another
		return nil, errors.New("not valid UTF-8")
	}
	var request api.BatchRequest
	var err error
	if bytes.Count(body, []byte{','}) >= api.BatchEntriesMax {
		err = checkEntryCount(body)
	}
	if err == nil {
		err = restwire.DecodeStrict(body, &request, true)
	}
	if err != nil {
		return nil, explainJSON(body, new(struct { // for the names of all fields
			api.BatchRequest
			api.BatchEntry
		}), err)
	}
	return &request, checkRepeated(body)
}

// checkEntryCount refuses too many entries without allocating them: a body has room for millions.
func checkEntryCount(body []byte) error {
	var counted struct{ Entries []struct{} }
	if err := json.Unmarshal(body, &counted); err != nil {
		return err
	}
	if len(counted.Entries) > api.BatchEntriesMax {
		return fmt.Errorf("%d entries, but a batch has at most %d", len(counted.Entries), api.BatchEntriesMax)
	}
	return checkRepeated(body)
}

// batchBody is a chunked reply. fasthttp closes it. After an error the connection is cut without the last chunk.
type batchBody struct {
	pushedBody // for its other methods
	*batch.Batch
	failed func(error)
}

// WriteTo implements io.WriterTo.
func (b batchBody) WriteTo(w io.Writer) (int64, error) {
	n, err := b.Batch.WriteTo(w)
	if _, ours := errors.AsType[*ais.Error](err); ours { // not a client that went away
		b.failed(err)
	}
	return n, err
}
