package replicate

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

// order asks the home of some keys to bring their copies up to date.
type order struct {
	Job    string `msg:"job"`
	Token  uint64 `msg:"token"`
	Index  uint64 `msg:"index"` // of the control state that the home must have
	Bucket uint64 `msg:"bucket"`
	Bound  uint64 `msg:"bound"`
	Items  []item `msg:"items"`

	DeletesAfter [18]byte `msg:"deletes_after"` // a feed.Position
	LossEnded    [18]byte `msg:"loss_ended"`    // a feed.Position
	Defer        bool     `msg:"defer"`         // send no large object
	Overwrite    bool     `msg:"overwrite"`     // undo what others have changed at the destination
	Adopt        bool     `msg:"adopt"`         // replace equal objects too if they are no copies, so that later changes can

	// The rest is for a paired bucket.
	Peer   uint64 `msg:"peer"`
	Mutual bool   `msg:"mutual"` // the destination replicates to this bucket, directly or through others
	Again  bool   `msg:"again"`  // the destination may have the versions, so their bytes wait until it asks
	// ReturnUpTo is the feed.Position up to which versions that came from the destination are offered too.
	ReturnUpTo [18]byte `msg:"return_up_to"`
}

// item is a key to replicate.
type item struct {
	Name     string     `msg:"name"`
	Deleted  [16]byte   `msg:"deleted"`  // the stamp of the newest deletion of one of its versions that the feed has reported
	Versions [][16]byte `msg:"versions"` // that have changed
	Listed   bool       `msg:"listed"`   // it has failed or was skipped, so all its versions count as changed
}

// report answers an order.
type report struct {
	Outcomes []outcome `msg:"outcomes"`
	Failure  outcome   `msg:"failure"` // of the destination; Outcomes is then incomplete
	Objects  int64     `msg:"objects"`
	Bytes    int64     `msg:"bytes"`
	Doubt    bool      `msg:"doubt"` // a write got no answer
}

// outcome is an error, or none if Text is empty.
type outcome struct {
	Kind uint8  `msg:"kind,omitempty"`
	Noun string `msg:"noun,omitempty"`
	Text string `msg:"text,omitempty"`
}
