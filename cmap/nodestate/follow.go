package nodestate

import (
	"context"

	"github.com/ais/ais/cmap/control"
)

// Follow calls visit with the newest view and then with each newer one, until visit fails. It returns nil when ctx ends.
func (s *State) Follow(ctx context.Context, visit func(*control.View) error) (err error) {
	stopped := s.Await(ctx, func(v *control.View) bool {
		err = visit(v)
		return err != nil
	})
	if err == nil && ctx.Err() == nil {
		return stopped
	}
	return err
}
