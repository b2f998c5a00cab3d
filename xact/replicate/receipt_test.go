package replicate

import (
	"encoding/json"
	"net/http"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feed"
	"github.com/ais/ais/xact/replicate/sitelink"
)

func TestTheReceiptOverrulesTheSender(t *testing.T) {
	const none = "no replay"
	for name, c := range map[string]struct {
		serial      int64 // of the destination's receipt
		note        note
		restarted   bool
		others      bool
		own         progress
		purged      bool
		replay      string
		prune, lost bool
	}{
		"as it was left":                 {serial: 20, replay: none},
		"restarted":                      {serial: 20, restarted: true, replay: "theirs"},
		"restored":                       {serial: 10, replay: "theirs"},
		"restored from too old a backup": {serial: 10, purged: true, replay: "theirs", prune: true},
		"restored from before a prune":   {serial: 10, note: note{Differs: true}, replay: "theirs", prune: true},
		"without a receipt":              {purged: true, replay: ""},
		"with that of a predecessor":     {others: true, replay: "", lost: true},
		"from before its first receipt":  {own: progress{Receipts: receipts{Predated: true}}, purged: true, replay: "", prune: true},
		"the sender was restored":        {serial: 30, replay: "own", lost: true},
		"and gets its changes back":      {serial: 30, own: progress{Mutual: true}, replay: "own"},
		"restored to an undone history":  {serial: 10, own: progress{Receipts: receipts{Undone: span{5, 15, "fork"}}}, replay: "fork", lost: true},
	} {
		t.Run(name, func(t *testing.T) {
			r := newSite(t).run
			r.progress = &c.own
			r.Receipts.Serial = 20
			r.Receipts.Confirmed = 20
			r.Receipts.Cursor = "own"
			c.note.Bound = r.bound
			c.note.Cursor = "theirs"
			text, _ := json.Marshal(c.note)
			r.held = &sitelink.Answer{Receipt: control.Receipt{Serial: c.serial, Note: string(text)}, Others: c.others}
			if c.restarted {
				r.held.Map++
			}
			var expired feed.Position
			if c.purged {
				expired = feed.PositionOf(stamp(1), 0)
			}
			r.reconcile(t.Context(), expired)
			replay := none
			if r.Replay != nil {
				replay = r.Replay.Cursor
			}
			if replay != c.replay || r.PruneNeeded != c.prune || r.DataLost != c.lost {
				t.Errorf("got %s, want a replay from %q, prune %t, lost %t", r.progress, c.replay, c.prune, c.lost)
			}
		})
	}
}

func TestRestoredDisksMayLackExpiredDeletions(t *testing.T) {
	for name, c := range map[string]struct {
		change  func(*ais.Bucket)
		expired byte // deletions count from 10 on
		prune   bool
	}{
		"all tombstones are kept": {feed.NoteLoss, 5, false},
		"some have expired":       {feed.NoteLoss, 20, true},
		"a feed is turned on":     {func(b *ais.Bucket) { feed.Restart(b, time.Now()) }, 20, false},
	} {
		s := newSite(t)
		r := s.run
		own := *r.bucket
		feed.State{Expired: feed.PositionOf(stamp(c.expired), 0)}.Store(&own)
		theirs := ais.Bucket{Revision: 3}
		r.Peer = 7
		r.PeerLosses = sitelink.LossesOf(s.View(), &theirs)
		c.change(&theirs)
		r.meet(greeting{theirs: sitelink.Pairing{Site: 7, Losses: sitelink.LossesOf(s.View(), &theirs)}}, &own)
		if r.Replay == nil || r.PruneNeeded != c.prune {
			t.Errorf("%s: got %s, want a replay, and prune %t", name, r.progress, c.prune)
		}
	}
}

func TestAWriteAfterARestoreReplacesItsCopy(t *testing.T) {
	theirs := time.Now().Add(-10 * time.Minute).UTC() // their clock is behind
	c := copied{header: http.Header{"Date": {theirs.Format(http.TimeFormat)}, "Last-Modified": {theirs.Add(-time.Hour).Format(http.TimeFormat)}}}
	for age, want := range map[time.Duration]bool{time.Minute: true, 65 * time.Minute: false} {
		if got := c.predates(&ais.Object{ModifiedUnix: time.Now().Add(-age).UnixMilli()}); got != want {
			t.Errorf("the copy of an hour ago predates an object of %v ago: got %t", age, got)
		}
	}
}

func TestASenderRemovesOnlyTheReceiptsOfEarlierOnes(t *testing.T) {
	for name, c := range map[string]struct {
		confirmed, held, others int64
		want                    bool
	}{
		"its first receipt":                  {others: 30, want: true},
		"a restore has brought back another": {confirmed: 20, others: 10, want: true},
		"a later sender has taken its place": {confirmed: 20, others: 30},
		"both have a receipt":                {confirmed: 20, held: 20, others: 10},
		"the destination does not tell":      {confirmed: 20},
	} {
		own := receipts{Confirmed: c.confirmed}
		held := &sitelink.Answer{Receipt: control.Receipt{Serial: c.held}, Others: true, OthersSerial: c.others}
		if got := own.succeeds(held); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}
