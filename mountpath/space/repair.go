package space

const (
	headroomPart = 32 // of a filesystem; see Headroom
	lastPart     = 4  // of the headroom, which stays for clients if the estimate of SetRest was too low
)

// SetRepairing says whether the data of a lost or leaving disk or node is being moved. That can be more than fits, so
// Restore then stops before Client does. At other times it may use a part of the reserve: a full cluster needs that to
// bring a restarted node up to date, to repair damage, and to grow.
func (a *Account) SetRepairing(on bool) { a.repairing.Store(on) }

// Headroom is the bytes that Restore leaves to clients.
func (a *Account) Headroom() int64 {
	if !a.repairing.Load() {
		return 0
	}
	return HeadroomOf(a.Total())
}

// HeadroomOf is Account.Headroom during a repair, for a filesystem of some size.
func HeadroomOf(sizeBytes int64) int64 { return sizeBytes / headroomPart }

// Tight reports whether a repair would soon run out of space.
func (a *Account) Tight() bool { return a.Room(Client) < 2*HeadroomOf(a.Total()) }

// SetRest gives an estimate of the bytes of replicas that a repair has yet to store. If they fit, they may use the
// headroom. It must be repeated while the account is Tight.
func (a *Account) SetRest(bytes int64) { a.finishing.Store(bytes > 0 && a.fitsHeadroom(bytes)) }

// ForReplica returns the priority at which a repair stores some bytes of a replica.
func (a *Account) ForReplica(bytes int64) Priority {
	if a.repairing.Load() && a.finishing.Load() && a.fitsHeadroom(bytes) {
		return Client
	}
	return Restore
}

// RoomToFinish is the most bytes that a repair may store if it ends with them.
func (a *Account) RoomToFinish() int64 { return a.Room(Client) - HeadroomOf(a.Total())/lastPart }

func (a *Account) fitsHeadroom(bytes int64) bool { return bytes <= a.RoomToFinish() }
