package backfill

// Facts is what one round of the Runner has found under one map.
type Facts struct {
	// Interrupted means that the disks use another map, so the facts about slots are incomplete.
	Interrupted bool
	NewerMap    bool // the target has a newer map by now

	Lacking   bool // some slot is not in sync on a disk that is to hold it
	Due       bool // some lacking slot can be backfilled now
	Postponed bool // some lacking slot waits for a paused disk
	Outdated  bool // some slot still has outdated records after their check

	Allowed  bool // the settings allow a backfill
	Sealed   bool // all operations under older maps have ended
	Reported bool // the target already reports that it is in sync under this map
}

// Step is the work of a round.
type Step string

const (
	// Nothing leaves the run as it is.
	Nothing Step = "nothing"
	// Copy runs a Pass. It succeeds if no slot is due afterwards and no resilver runs.
	Copy Step = "copy"
	// Suspend ends the run if an operator has aborted it.
	Suspend Step = "suspend"
	// Finish ends the run as complete.
	Finish Step = "finish"
	// Report is Finish, and then declares the target in sync, which lets the map settle. It fails if the disks refuse.
	Report Step = "report"
)

// Wait says when the next round begins.
type Wait string

const (
	// AtOnce does not wait.
	AtOnce Wait = "at once"
	// Soon waits for RetrySoon.
	Soon Wait = "soon"
	// Later waits for RetryLater. It polls for what sends no signal, such as a setting or a witness.
	Later Wait = "later"
	// OnChange waits for the target's signal.
	OnChange Wait = "on change"
)

// Action is a step and the wait after it.
type Action struct {
	Step  Step
	Then  Wait // after a success
	Retry Wait // after a failure. Invariant: set exactly for Copy and Report, because no other step fails
}

// Next decides what a round does.
func Next(f Facts) Action {
	switch {
	case f.Interrupted && f.NewerMap:
		return Action{Step: Nothing, Then: AtOnce}
	case f.Interrupted:
		return Action{Step: Nothing, Then: Soon} // the other facts no longer hold
	case !f.Lacking:
		return f.inSync()
	case !f.Due:
		return f.nothingDue()
	case !f.Allowed:
		return Action{Step: Suspend, Then: Later}
	}
	return Action{Step: Copy, Then: AtOnce, Retry: f.unlessOutdated(Soon)}
}

func (f Facts) inSync() Action {
	if f.Sealed && !f.Reported {
		return Action{Step: Report, Then: f.unlessOutdated(OnChange), Retry: f.unlessOutdated(Soon)}
	}
	return Action{Step: Finish, Then: f.unlessOutdated(OnChange)}
}

func (f Facts) nothingDue() Action {
	if f.Postponed || f.Outdated {
		return Action{Step: Nothing, Then: Later}
	}
	return Action{Step: Finish, Then: OnChange} // the lacking slots wait for an absent node or disk
}

// unlessOutdated polls while outdated records are unchecked, because their witness may answer next time.
func (f Facts) unlessOutdated(usual Wait) Wait {
	if f.Outdated {
		return Later
	}
	return usual
}
