package client

// Link is a way between two nodes that is broken or slow.
type Link struct {
	From        string `json:"from"` // node id
	To          string `json:"to"`
	FromAddress string `json:"from_address"` // host and cluster port
	ToAddress   string `json:"to_address"`
	// State is "slow", or how the link is broken: "refused", "unreachable", "stalled" or "unanswered".
	State          string `json:"state"`
	BytesPerSecond int64  `json:"bytes_per_second,omitempty"` // of a slow link
}
