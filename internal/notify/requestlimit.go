package notify

import "time"

const (
	requestsMin  = 2 // to a webhook that is new or overloaded; with one, an event that hangs would stop all others
	requestsSlow = 8 // to a webhook that needs seconds for an event

	// A receiver that queues requests answers the later the more it gets.
	promptAnswer   = time.Second
	strainedAnswer = 3 * time.Second
)

// requestLimit is how many requests a webhook gets at a time.
type requestLimit int

// after returns the limit that follows the end of a request, which was one of running. It grows by one with each answer,
// so it doubles with each round trip while the receiver keeps up.
func (l requestLimit) after(took, timeout time.Duration, err error, running int) requestLimit {
	inUse := 2*running >= int(l) // answers come in bursts
	switch {
	case isOutage(err) || took > timeout/4:
		return max(l/2, requestsMin)
	case took > strainedAnswer && l > requestsSlow:
		return max(l/2, requestsSlow)
	case inUse && (took <= promptAnswer || l < requestsSlow):
		return min(l+1, BatchMax)
	}
	return l
}
