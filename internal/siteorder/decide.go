package siteorder

// Action is what a site does with a record that another offers.
type Action uint8

// The actions.
const (
	Same     Action = iota // it has that version or deletion; their attributes are merged
	Take                   // it stores the version, or carries out the deletion
	Keep                   // what it has is newer
	Conflict               // the sites gave one id to different versions before they were paired
)

// Terms are what Decide needs beside the records.
type Terms struct {
	// Sink says that the receiver replicates nowhere. Only then may a lower record replace a higher one: two sites
	// that did so to each other would swap their records.
	Sink      bool
	Copy      bool // the receiver's version came from another site
	Overwrite bool // an operator has asked to undo what clients did at the receiver
}

// Decide compares an offered record with the one that the receiver has for that version.
func Decide(offered, have Record, t Terms) Action {
	order := 0
	if offered.Version.IsNull() {
		order = offered.Rank().Compare(have.Rank())
	}
	predates := t.Sink && !t.Copy && have.Exists() && !isShared(have.Created)
	switch {
	case offered.Kind == Tombstone && offered.Version.IsNull() && offered.Rank().IsZero():
		return Same
	case have.Kind == Absent || order > 0:
		return Take
	case offered.Kind == Tombstone && have.Kind == Tombstone:
		return Same
	case offered.Kind == Tombstone && order == 0:
		return Take
	case order == 0 && have.Exists() && (offered.Kind != have.Kind || have.Kind == Data && offered.ModifiedUnix != have.ModifiedUnix):
		return Conflict
	case order == 0 && have.Exists():
		return Same
	case predates, offered.Exists() && t.Sink && t.Overwrite && !t.Copy:
		return Take
	}
	return Keep
}
