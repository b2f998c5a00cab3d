package lifecycle

import (
	"fmt"
	"math"
	"slices"
)

// daysMax is the largest number of days, as in S3. Much larger ones overflow into the past.
const daysMax = math.MaxInt32

// Doubts describes the stored rules that Parse has disabled.
func (c *Configuration) Doubts() []string { return slices.Clone(c.doubts) }

// periods returns the rule's numbers of days, with the names of their elements.
func (r *Rule) periods() map[*int]string {
	all := map[*int]string{}
	if r.Expiration != nil {
		all[r.Expiration.Days] = "Days"
	}
	if r.Noncurrent != nil {
		all[r.Noncurrent.Days] = "NoncurrentDays"
	}
	if r.Abort != nil {
		all[r.Abort.Days] = "DaysAfterInitiation"
	}
	for _, t := range r.Transitions {
		all[t.Days] = "Days"
	}
	for _, t := range r.NoncurrentTransitions {
		all[t.Days] = "NoncurrentDays"
	}
	delete(all, nil)
	return all
}

func (r *Rule) checkPeriods() error {
	for days, element := range r.periods() {
		if *days > daysMax {
			return mistake(Argument, "'%s' must be at most %d", element, daysMax)
		}
	}
	return nil
}

// disableDoubtful disables the stored rules that Check would refuse today.
func (c *Configuration) disableDoubtful() {
	for i := range c.Rules {
		r := &c.Rules[i]
		if err := r.checkPeriods(); err != nil {
			c.doubts = append(c.doubts, fmt.Sprintf("rule %q: %v", r.ID, err))
			*r = Rule{ID: r.ID, Filter: &Filter{}, Status: "Disabled", Expiration: &Expiration{Days: new(daysMax)}}
		}
	}
}
