package clusterstatus

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

// note is one finding of the status. For example:
//
//	codeNodeMaintenance.note(ofNode(id), "node %s is in maintenance", id).
//		step("End it when the work is done", "ais cluster maintenance stop "+id.String())
//
// A text says what is, and leaves the advice to the steps. Its first clause is what notify.status knows it by, so
// errors and progress come after a colon. A text begins in lower case, a step in upper case, and neither ends in a period.
type note struct {
	kind
	subject string
	text    string
	steps   []api.Step

	absent []ais.NodeID // the nodes whose absence it reports
	partOf []ais.NodeID // it becomes a part of the note that reports the absence of one of these
	parts  int          // that it has got
}

// The subjects of notes.
const ofCluster = "cluster"

func ofNode(id ais.NodeID) string              { return "node " + id.String() }
func ofDisk(id ais.NodeID, path string) string { return "mountpath " + path + " of " + ofNode(id) }
func ofBucket(name string) string              { return "bucket " + name }

func (c code) position() int {
	return slices.IndexFunc(kinds, func(k kind) bool { return k.code == c })
}

func (c code) note(subject, format string, args ...any) note {
	return note{kind: kinds[c.position()], subject: subject, text: fmt.Sprintf(format, args...)}
}

// notes makes a note of each text of another package.
func (c code) notes(texts []string) (all []note) {
	for _, text := range texts {
		all = append(all, c.note(ofCluster, "%s", text))
	}
	return all
}

// and adds a sentence to the text.
func (n note) and(format string, args ...any) note {
	if !strings.HasSuffix(n.text, "?") {
		n.text += "."
	}
	n.text += " " + fmt.Sprintf(format, args...)
	return n
}

// step adds something to do that gives up no data. The command is "", or one that works as it is.
func (n note) step(text, command string) note {
	n.steps = append(slices.Clip(n.steps), api.Step{Text: text, Command: command})
	return n
}

// lastResort adds a step that gives up data. It is never the first.
func (n note) lastResort(text, command, loses string) note {
	if len(n.steps) == 0 {
		panic("the next step of " + n.code + " gives up data")
	}
	n.steps = append(slices.Clip(n.steps), api.Step{Text: text, Command: command, Loses: loses})
	return n
}

func (n note) show() api.Note {
	return api.Note{Code: string(n.code), Severity: n.severity, Title: n.title, Subject: n.subject, Text: n.text, Steps: n.steps}
}

// lines returns notes with their steps, for replies that have only strings.
func lines(notes []note) (all []string) {
	for _, n := range notes {
		all = append(all, n.show().String())
	}
	return all
}

// bounded cuts a list of similar notes to bucketNotesMax.
func bounded(notes []note) []note {
	more := len(notes) - bucketNotesMax
	if more <= 0 {
		return notes
	}
	return append(notes[:bucketNotesMax:bucketNotesMax], notes[bucketNotesMax].code.note(ofCluster, "and %d more like these", more))
}

// someOf lists the first few names.
func someOf(names []string, most int) string {
	list := strings.Join(names[:min(len(names), most)], ", ")
	if more := len(names) - most; more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	return list
}

func moment(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05 MST") }

var plainWord = regexp.MustCompile(`^[\w@%+=:,./-]+$`)

// shellWord quotes a path or a name for the command of a step.
func shellWord(word string) string {
	if plainWord.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
