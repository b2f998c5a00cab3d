package client

import "strings"

// The severities of a Note. Health also has SeverityOK.
const (
	SeverityOK       = "ok"
	SeverityInfo     = "info"     // nothing is wrong, but an operator should know
	SeverityWarning  = "warning"  // data is served, with less safety or speed than there should be
	SeverityCritical = "critical" // reads or writes fail, or data may be lost
)

// Health is the verdict on a cluster. It also covers the notes that the caller may not see.
type Health struct {
	Severity string `json:"severity"`
	Summary  string `json:"summary"` // a headline
	Notes    []Note `json:"notes"`   // the causes first, and then the most severe
}

// Note is one thing that an operator should know. Programs rely on Code, Severity and Subject; the wording may change.
type Note struct {
	Code     string `json:"code"`
	Severity string `json:"severity"`
	Title    string `json:"title"`   // the same for all notes of a code
	Subject  string `json:"subject"` // "cluster", "node ID", "mountpath PATH of node ID", "bucket NAME"…
	Text     string `json:"text"`
	Steps    []Step `json:"steps,omitempty"` // the first is the next step, and never gives up data
}

// Step is something that an operator can do about a note.
type Step struct {
	Text    string `json:"text"`
	Command string `json:"command,omitempty"` // for a shell, as it is
	Loses   string `json:"loses,omitempty"`   // what the step gives up
}

// String returns the text and the steps in one line, as Cluster.Notes has them.
func (n Note) String() string {
	sentences := []string{n.Text}
	for _, step := range n.Steps {
		sentence := step.Sentence()
		if step.Command != "" {
			sentence += ": '" + step.Command + "'"
		}
		sentences = append(sentences, sentence)
	}
	for i, sentence := range sentences[:len(sentences)-1] {
		if !strings.HasSuffix(sentence, "?") {
			sentences[i] += "."
		}
	}
	return strings.Join(sentences, " ")
}

// Sentence returns the text with what the step gives up.
func (s Step) Sentence() string {
	if s.Loses == "" {
		return s.Text
	}
	return s.Text + ". This loses " + s.Loses
}

// Mount is the mounted filesystem of a mountpath.
type Mount struct {
	Device   string `json:"device"`
	Point    string `json:"point"`
	ReadOnly bool   `json:"read_only,omitempty"`
}
