package feed

import (
	"encoding/hex"
	"fmt"
	"maps"
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// State is the feed of one bucket, as stored in its property ais.PropertyFeed. Purged ≤ Expired ≤ Sample.
type State struct {
	// Epoch grows when the feed is turned on or reset. Cursors of earlier epochs are expired.
	Epoch ais.ControlIndex
	// Purged is the position up to which targets may drop tombstones.
	Purged Position
	// Expired is the position before which cursors are refused.
	Expired Position
	// Sample was the end of the feed at SampleUnix (seconds).
	Sample     Position
	SampleUnix int64
	// Restarted is after every record from before the start or map change at which the epoch began. It is zero if that is not known.
	Restarted Position
}

// StateOf returns the state of a bucket's feed, or an error that says how to turn it on.
func StateOf(b *ais.Bucket) (State, error) {
	if !b.HasFeed() {
		return State{}, ais.NounErrorf(ais.Invalid, ais.NounFeed, "bucket %q has no change feed: turn it on with 'ais bucket props %s feed=true'", b.Name, b.Name)
	}
	s, ok := parseState(b.Properties[ais.PropertyFeed])
	if !ok {
		return State{}, ais.Errorf(ais.Internal, "bucket %q: malformed feed state", b.Name)
	}
	return s, nil
}

// parseState reads what String writes, and ignores further fields.
func parseState(text string) (s State, ok bool) {
	fields := strings.Fields(text)
	if len(fields) < 5 {
		return s, false
	}
	for i, p := range []*Position{&s.Purged, &s.Expired, &s.Sample} {
		b, err := hex.DecodeString(fields[1+i])
		if err != nil || len(b) != PositionLen {
			return s, false
		}
		*p = Position(b)
	}
	epoch, err := strconv.ParseUint(fields[0], 10, 64)
	if err != nil {
		return s, false
	}
	s.Epoch = ais.ControlIndex(epoch)
	if len(fields) > 5 {
		restarted, _ := hex.DecodeString(fields[5]) // what cannot be read is not known
		if len(restarted) == PositionLen {
			s.Restarted = Position(restarted)
		}
	}
	s.SampleUnix, err = strconv.ParseInt(fields[4], 10, 64)
	return s, err == nil
}

func (s State) String() string {
	text := fmt.Sprintf("%d %x %x %x %d", uint64(s.Epoch), s.Purged[:], s.Expired[:], s.Sample[:], s.SampleUnix)
	if s.Restarted == (Position{}) {
		return text
	}
	return fmt.Sprintf("%s %x", text, s.Restarted[:])
}

// Store sets the state in a copy of a bucket. The map of properties, which others may be reading, is replaced.
func (s State) Store(b *ais.Bucket) {
	properties := map[string]string{}
	maps.Copy(properties, b.Properties)
	properties[ais.PropertyFeed] = s.String()
	b.Properties = properties
}

// Restart turns the feed on in a copy of a bucket, and expires all its cursors.
func Restart(b *ais.Bucket, now time.Time) {
	State{Epoch: b.Revision, SampleUnix: now.Unix()}.Store(b)
}

// RestartUnder is Restart after a loss that was found under a map.
func RestartUnder(m *cmap.Map, b *ais.Bucket, now time.Time) {
	State{Epoch: b.Revision, SampleUnix: now.Unix(), Restarted: Beginning(m.Generation(), m.Version())}.Store(b)
}

// propertyLosses changes whenever a bucket to which another cluster replicates may have lost objects.
const propertyLosses = "losses"

// NoteLoss records in a copy of a bucket that it may have lost objects. It needs no feed, and expires no cursor.
func NoteLoss(b *ais.Bucket) {
	properties := map[string]string{}
	maps.Copy(properties, b.Properties)
	properties[propertyLosses] = fmt.Sprint(uint64(b.Revision))
	b.Properties = properties
}

// Losses returns a text that changes whenever a bucket may have lost objects.
func Losses(b *ais.Bucket, generation ais.Generation) string {
	s, _ := StateOf(b) // zero without a feed
	return strings.TrimSpace(fmt.Sprintln(uint64(s.Epoch), generation, b.Properties[propertyLosses]))
}

// Set turns the feed on or off in a copy of a bucket. A feed that is on already keeps its cursors.
func Set(b *ais.Bucket, on bool, now time.Time) {
	switch {
	case on && !b.HasFeed():
		Restart(b, now)
	case !on && b.HasFeed():
		b.Properties = maps.Clone(b.Properties)
		delete(b.Properties, ais.PropertyFeed)
	}
}

// Retains reports whether a valid cursor may still need the tombstone at a position.
func Retains(b *ais.Bucket, p Position) bool {
	if !b.HasFeed() {
		return false
	}
	s, _ := StateOf(b) // a malformed state retains everything
	return s.Purged.Less(p)
}

// Due reports whether Advance has anything to do.
func (s State) Due(now time.Time, retention time.Duration) bool {
	return s.Purged != s.Expired || now.Sub(time.Unix(s.SampleUnix, 0)) >= retention
}

// Passes reports whether Advance would expire a cursor at a position.
func (s State) Passes(p Position) bool { return s.Purged == s.Expired && p.Less(s.Sample) }

// Advance returns the next state of a feed that is due. end must come from Tail for the bucket that has s, which proves
// that every home refuses the cursors before s.Expired. Only then may the tombstones up to there go.
func (s State) Advance(end Position, now time.Time) State {
	if s.Purged != s.Expired {
		s.Purged = s.Expired
		return s
	}
	s.Expired, s.Sample, s.SampleUnix = s.Sample, end, now.Unix()+1
	return s
}
