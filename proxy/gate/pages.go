package gate

import (
	"context"

	"github.com/ais/ais"
)

// Attended returns the context for a wait that is useless without the client. See httpserver.Attended.
func (c *Caller) Attended() context.Context { return c.attended }

// listPage and listUploadPage serve every loop over a bucket. So each stops within a page once its client has gone, and
// no change is interrupted.
func (c *Caller) listPage(r *ais.ListRequest) (*ais.ListPage, error) {
	if err := c.checkAttended(); err != nil {
		return nil, err
	}
	if !r.Versions { // a listing of versions skips no delete marker
		return c.gate.config.Objects.ListPromptly(c.ctx, r)
	}
	return c.gate.config.Objects.List(c.ctx, r)
}

func (c *Caller) listUploadPage(r *ais.UploadListRequest) (*ais.UploadPage, error) {
	if err := c.checkAttended(); err != nil {
		return nil, err
	}
	return c.gate.config.Uploads.ListUploads(c.ctx, r)
}

func (c *Caller) checkAttended() error {
	if c.attended.Err() == nil {
		return nil
	}
	if c.ctx.Err() != nil {
		return nil // the node or the job is stopping, which the store reports
	}
	return ais.Errorf(ais.Canceled, "the client has closed its connection")
}
