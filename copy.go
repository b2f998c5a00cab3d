package ais

// CopyRequest copies objects from one bucket to another, under the same names: the current version of each.
type CopyRequest struct {
	From, To *Bucket
	Names    []string
	// As has the key of each copy. If it is nil, the keys stay. Nodes below command level 13 refuse it.
	As []string
	// Before is a Unix second. What was written in To behind it is left as it is: whoever writes there while a long copy
	// runs has the last word, and to copy a name twice does nothing.
	Before int64
}

// Destination returns the key of the copy of Names[i].
func (c *CopyRequest) Destination(i int) string {
	if c.As == nil {
		return c.Names[i]
	}
	return c.As[i]
}

// CopyOutcome is what became of one name.
type CopyOutcome struct {
	Copied bool  // false without Err: it is gone from the source, or was written in the other bucket since
	Size   int64 // bytes that were copied
	Err    error
}
