package dispatch

import "github.com/ais/ais"

func (s storage) holdsArchived(b *ais.Bucket, state ais.ArchiveState) bool {
	t, err := s.target()
	return err == nil && t.HoldsArchived(b, state)
}
