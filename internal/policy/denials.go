package policy

// CheckDenials refuses a Deny with an unknown condition key, which would not restrict what its author expects. A new or
// changed document must pass it. A stored one keeps its meaning, in which no request has that key.
func (p *Policy) CheckDenials() error {
	for i := range p.statements {
		s := &p.statements[i]
		for _, c := range s.conditions {
			if s.deny && !KnownKey(c.key) {
				return malformed("Statement %d: the Deny has the unknown condition key %+.80q: correct or remove that condition", s.origin.Number, c.key)
			}
		}
	}
	return nil
}
