package identity

import (
	"context"

	"github.com/ais/ais/cmap/control"
)

// RecheckNow lets tests recheck a directory without waiting for Run.
func (s *Service) RecheckNow(ctx context.Context, p *control.Provider) error {
	return s.recheck(ctx, p)
}

// RecheckOverdue is a recheck whose failure counts as an outage.
func (s *Service) RecheckOverdue(ctx context.Context, p *control.Provider) {
	s.recheckIfDue(ctx, p, &schedule{})
}
