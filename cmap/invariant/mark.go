package invariant

import (
	"context"
	"log/slog"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Step is a kind of rare or dangerous step.
type Step string

// The steps, with the fields of Event that each sets.
const (
	ShardFreed       Step = "shard freed"              // Volume (the first of the set), Map: no target needs the set
	SetKept          Step = "set kept for an absentee" // only a target that cannot be asked may need it
	ShardMoved       Step = "shard moved"              // Volume, Map: removed here, because another node has it
	ShardShifted     Step = "shard shifted"            // Volume, Map: removed from a disk, because another here has it
	ShardRebuilt     Step = "shard rebuilt"
	ShardReleased    Step = "shard released"       // a store no longer refers to it
	SetMissed        Step = "set found missing"    // a store refers to a set that cannot be confirmed
	PurgeAgreed      Step = "purge agreed"         // Mountpath, Map, UpTo
	TombstonePurged  Step = "tombstone purged"     // Mountpath, Volume, Entry
	VolumeRemoved    Step = "volume removed"       // by vacuum
	ReplicaDropped   Step = "replica dropped"      // Mountpath, Map, Slots
	KeyDropped       Step = "outdated key dropped" // an in-sync replica lacks its records
	RecordRepaired   Step = "record repaired"      // from another replica
	Takeover         Step = "takeover"             // Map, Slot, InSync
	TakeoverRepaired Step = "takeover reconciled"  // the replicas differed
	RestoreFound     Step = "restore found"
)

// The steps by which a coded set is made, takes the place of copies, and is rewritten. A simulation aims faults between them.
const (
	ShardReceived    Step = "shard received"    // from another node, and durable here
	SetEncoded       Step = "set encoded"       // by a job: its shards are durable, and no store refers to it yet
	SetStriped       Step = "set striped"       // the same for a set that is coded on arrival
	RecordsRepointed Step = "records repointed" // by one store, from its own copies or from an older set
	CopiesReplaced   Step = "copies replaced"   // Volume (the first of the set): by the home, before it tells the other replicas
	SetRewritten     Step = "set rewritten"     // Volume (the first of the new set): the old sets are still there
	VolumeEmptied    Step = "volume emptied"    // vacuum has copied its live records, and the file is still there
)

// These steps are common. They tell an observer what a node relies on.
const (
	MapApplied        Step = "map applied"        // Node, Map
	LeaseChanged      Step = "lease changed"      // Lasts
	WriteAccepted     Step = "write accepted"     // by a replica: Node (the home), Slot, Copies, Epoch, Incarnation
	WriteAcknowledged Step = "write acknowledged" // by the home, if it has a lease: Map, Slot, Copies, Entry
	DisksJudged       Step = "disks judged"       // Map, Synced
)

// Steps returns all steps.
func Steps() []Step {
	return []Step{ShardFreed, SetKept, ShardMoved, ShardShifted, ShardRebuilt, ShardReleased, SetMissed, PurgeAgreed, TombstonePurged,
		VolumeRemoved, ReplicaDropped, KeyDropped, RecordRepaired, Takeover, TakeoverRepaired, RestoreFound,
		ShardReceived, SetEncoded, SetStriped, RecordsRepointed, CopiesReplaced, SetRewritten, VolumeEmptied,
		MapApplied, LeaseChanged, WriteAccepted, WriteAcknowledged, DisksJudged}
}

// Event is a step that was just taken. What it points to is valid only during Mark.
type Event struct {
	Step      Step
	Map       *cmap.Map // under which it was decided
	Mountpath ais.MountpathID
	Volume    ais.VolumeID
	Slot      ais.Slot
	InSync    bool // the node is known to have all writes of Slot, in every bucket
	Slots     *ais.SlotSet
	UpTo      map[ais.Slot]ais.Stamp
	Entry     Entry

	Node        ais.NodeID
	Copies      int
	Epoch       ais.MapVersion // of the slot
	Incarnation ais.Epoch
	Lasts       time.Duration
	// Synced has each disk that serves, with the slots for which it is in sync in every bucket. The observer may keep it.
	Synced map[ais.MountpathID]*ais.SlotSet
}

func (e Event) String() string { return string(e.Step) }

// Entry identifies one change of a key.
type Entry struct {
	Slot     ais.Slot
	Bucket   ais.BucketID
	Name     string
	Version  ais.VersionID
	Modified ais.Stamp
}

// Level is that of marks. It is far below that of debug messages.
const Level = slog.LevelDebug - 100

// Mark hands an event to the handler of a log, on the caller's goroutine. In production it only compares the levels.
func Mark(log *slog.Logger, e Event) {
	var ctx context.Context // slog needs none
	if Observed(log) {
		log.LogAttrs(ctx, Level, "mark", slog.Any("event", e))
	}
}

// Observed reports whether a log takes marks, for events that are expensive to make.
func Observed(log *slog.Logger) bool {
	var ctx context.Context // slog needs none
	return log != nil && log.Enabled(ctx, Level)
}

// EventOf returns the event of a log record, if that is a mark.
func EventOf(r slog.Record) (e Event, ok bool) {
	r.Attrs(func(a slog.Attr) bool {
		e, ok = a.Value.Any().(Event)
		return !ok
	})
	return e, ok
}
