package warnings

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/notify"
)

const (
	// The pause between two looks at the status is 20 times what the last one took, within these bounds.
	pauseMin = 3 * time.Second
	pauseMax = 15 * time.Second

	// A message with so many warnings, all of them new, still fits into a command.
	warningsMax = 100
	warningMax  = 500 // bytes
	notesMax    = 10  // that a message has in full
)

// Label stands for the receiver in the status and the metrics. No webhook can have this name.
const Label = string(control.NotifyStatus)

// suspension is the one warning that a suspended cluster sends. It may be a trial of a backup, whose other warnings
// would pass for those of the original.
const suspension = "this cluster is suspended, as after a restore, and sends no bucket events and no further status messages. " +
	"If the original no longer runs, resume it with 'ais config cluster remote.read_only=false'"

// Watcher turns changes of the status into waiting messages. It is also their notify.Queue.
type Watcher struct {
	State control.Proposer
	// Status returns the status as a monitor sees it, or nil while the node starts.
	Status func(context.Context) *api.Cluster
	// Suspended reports whether the cluster is, or is about to be, suspended.
	Suspended func() bool
	Log       *slog.Logger
}

// Run watches until ctx ends. The primary runs it.
func (w Watcher) Run(ctx context.Context) {
	pause := pauseMin
	if view := w.State.View(); len(view.Map().Nodes()) > 1 { // the notes of an election pass within two leases
		pause = 2 * view.Config().Get(control.ClusterLease).Duration()
	}
	var last *look
	for flow.Sleep(ctx, pause) == nil {
		began := time.Now()
		var err error
		if last, err = w.step(ctx, last); err != nil && ctx.Err() == nil {
			w.Log.Warn("cannot record a change of the warnings for notify.status; retrying", "err", err)
		}
		pause = min(max(20*time.Since(began), pauseMin), pauseMax)
	}
}

// step looks at the status, and records what has changed according to both this look and the last, which may be nil.
func (w Watcher) step(ctx context.Context, last *look) (*look, error) {
	view := w.State.View()
	known := view.Notices()
	add := control.NoticeAdd{To: view.Config().Get(control.NotifyStatus).Text(), Number: known.Number + 1}
	if add.To != known.To { // a new receiver knows nothing
		_, _, err := w.State.Propose(ctx, add)
		return nil, err
	}
	if add.To == "" {
		return nil, nil
	}
	status := w.Status(ctx)
	if status == nil || ctx.Err() != nil {
		return nil, nil
	}
	var m message
	now := lookAt(status)
	switch {
	case w.Suspended():
		now = nil
		if view.Config().Get(control.RemoteReadOnly).Bool() && !slices.Contains(known.Warnings, suspension) {
			m = message{Began: []string{suspension}, Ended: []string{}, Warnings: append(slices.Clone(known.Warnings), suspension)}
		}
	case last != nil:
		m = change(known.Warnings, last, now)
	}
	if len(m.Began)+len(m.Ended) == 0 {
		return now, nil
	}
	m.describe(status, add.Number, time.Now())
	body, err := json.Marshal(m)
	if err != nil {
		return now, err
	}
	add.Warnings = append([]string(nil), m.Warnings...)
	add.Body = string(body)
	_, _, err = w.State.Propose(ctx, add)
	return now, err
}

// look is the warnings of one status, in its order and with distinct identities.
type look struct {
	order []string
	texts map[string]string // by identity
}

// lookAt leaves out that messages fail, which the receiver knows best.
func lookAt(status *api.Cluster) *look {
	l := &look{texts: map[string]string{}}
	for _, note := range status.Health.Notes {
		text := line(note)
		id := identity(text)
		if l.texts[id] == "" && len(l.order) < warningsMax && !strings.HasPrefix(text, "events for "+Label+" ") {
			l.order = append(l.order, id)
			l.texts[id] = text
		}
	}
	return l
}

// line returns a note with the steps that fit into warningMax, so that no command is cut short.
func line(note api.Note) string {
	for len(note.Steps) > 0 && len(note.String()) > warningMax {
		note.Steps = note.Steps[:len(note.Steps)-1]
	}
	return cut(note.String())
}

func cut(text string) string { return strings.ToValidUTF8(text[:min(len(text), warningMax)], "") }

// message is what the receiver gets.
type message struct {
	EventName string    `json:"EventName"`
	Key       string    `json:"Key"` // the cluster's id, which keeps the messages in one partition of Kafka
	Number    uint64    `json:"number"`
	Time      time.Time `json:"time"`
	State     string    `json:"state"`
	Began     []string  `json:"began"`
	Ended     []string  `json:"ended"`
	Warnings  []string  `json:"warnings"`
	Text      string    `json:"text"` // for chat services
	// Health has the verdict, and the first notes that hold now.
	Health api.Health `json:"health"`
}

// change compares the known warnings with two looks. Where the looks differ nothing changes, so a note of a moment, or
// an answer that came late once, causes no message.
func change(known []string, last, now *look) message {
	m := message{Began: []string{}, Ended: []string{}, Warnings: []string{}}
	var lasting []string
	for _, text := range known {
		id := identity(text)
		if last.texts[id] == "" && now.texts[id] == "" {
			m.Ended = append(m.Ended, text)
			continue
		}
		lasting = append(lasting, id)
		m.Warnings = append(m.Warnings, cmp.Or(now.texts[id], last.texts[id]))
	}
	for _, id := range now.order {
		if last.texts[id] != "" && !slices.Contains(lasting, id) {
			m.Began = append(m.Began, now.texts[id])
		}
	}
	m.Warnings = append(m.Warnings, m.Began...)
	return m
}

func (m *message) describe(status *api.Cluster, number uint64, now time.Time) {
	m.EventName = "ais:StatusChanged"
	m.Key = status.ID
	m.Number = number
	m.Time = now.UTC().Truncate(time.Second)
	m.State = status.State
	m.Health = api.Health{Severity: status.Health.Severity, Summary: status.Health.Summary, Notes: []api.Note{}}
	for _, note := range status.Health.Notes {
		if len(m.Health.Notes) < notesMax && slices.Contains(m.Warnings, line(note)) {
			note.Text = cut(note.Text)
			m.Health.Notes = append(m.Health.Notes, note)
		}
	}
	m.Text = fmt.Sprintf("ais cluster %s is %s", status.ID, status.State)
	for _, text := range m.Began {
		m.Text += "\nWarning: " + text
	}
	for _, text := range m.Ended {
		m.Text += "\nEnded: " + text
	}
}

// First implements notify.Queue. The id has a hash, because a restored cluster repeats numbers.
// A suspended cluster sends only its last message, which says so. Its removal also removes those that the backup had.
func (w Watcher) First() (to string, m notify.Message, waiting int) {
	view := w.State.View()
	n := view.Notices()
	to = view.Config().Get(control.NotifyStatus).Text()
	if to != n.To || len(n.Waiting) == 0 {
		return to, m, 0
	}
	if w.Suspended() {
		if !slices.Contains(n.Warnings, suspension) {
			return to, m, 0
		}
		n.Waiting = n.Waiting[len(n.Waiting)-1:]
	}
	m.Body = []byte(n.Waiting[0])
	sum := sha256.Sum256(m.Body)
	m.ID = fmt.Sprintf("%d-%x", n.Oldest(), sum[:16])
	return to, m, len(n.Waiting)
}

// Remove implements notify.Queue.
func (w Watcher) Remove(ctx context.Context, m notify.Message) error {
	number, err := strconv.ParseUint(before(m.ID, "-"), 10, 64)
	if err == nil {
		_, _, err = w.State.Propose(ctx, control.NoticeSent{Number: number})
	}
	return err
}
