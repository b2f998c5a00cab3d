package volume

// garbageThreshold is the dead part of a volume from which it is vacuumed: the configured one while
// there is room, falling to 2 % as free space falls from three reserves to one. A repair stops before the headroom, so that is not free.
func (s *Store) garbageThreshold() float64 {
	most := s.config.Load().VacuumGarbage
	const least = 0.02
	r, free := float64(s.space.Reserved()), float64(s.space.Free()-s.space.Headroom())
	if r <= 0 || free >= 3*r {
		return most
	}
	if free <= r {
		return min(most, least)
	}
	return min(most, least+(most-least)*(free-r)/(2*r))
}
