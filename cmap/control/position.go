package control

import "github.com/ais/ais"

// Position is how far a control state has come. Stamps are made of the first two numbers, and bucket ids of the third.
type Position struct {
	Generation ais.Generation   `json:"generation"`
	Version    ais.MapVersion   `json:"version"`
	Index      ais.ControlIndex `json:"index"`
}

// Position returns that of the state.
func (v *View) Position() Position {
	return Position{Generation: v.nodes.Generation(), Version: v.nodes.Version(), Index: v.index}
}

// Max returns the higher of each number.
func (p Position) Max(q Position) Position {
	return Position{Generation: max(p.Generation, q.Generation), Version: max(p.Version, q.Version), Index: max(p.Index, q.Index)}
}

// Exceeds reports whether a state at q has yet to give out a map or an index that p has used.
func (p Position) Exceeds(q Position) bool {
	laterMap := p.Generation > q.Generation || p.Generation == q.Generation && p.Version > q.Version
	return laterMap || p.Index > q.Index
}
