package control

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
)

// The limits of Labels are those of AWS. Lengths are in characters.
const (
	labelPathMax        = 512
	labelDescriptionMax = 1000
	labelTagsMax        = 50
	labelTagKeyMax      = 128
	labelTagValueMax    = 256
)

// Labels describe a user, group or policy to the clients of the IAM API. Those of a user can restrict its access; see access.Labels.
// A command whose Labels are nil keeps the stored ones, so other writers need not know of them.
type Labels struct {
	Path        string            `json:"path,omitempty"` // "" stands for "/"
	Description string            `json:"description,omitempty"`
	Tags        map[string]string `json:"tags,omitempty"`
	CreatedUnix int64             `json:"created,omitempty"` // of a group or policy, in milliseconds
	Edits       int               `json:"edits,omitempty"`   // how many versions of a policy have followed the first
}

func (l *Labels) check() error {
	if l == nil {
		return nil
	}
	if l.Path != "" && !isLabelPath(l.Path) {
		return ais.Errorf(ais.Invalid, "path %.100q: want at most %d printable ASCII characters that begin and end with a slash", l.Path, labelPathMax)
	}
	if !isLabelText(l.Description, labelDescriptionMax) {
		return ais.Errorf(ais.Invalid, "description: want a text of at most %d characters", labelDescriptionMax)
	}
	if len(l.Tags) > labelTagsMax {
		return ais.Errorf(ais.Invalid, "%d tags: at most %d", len(l.Tags), labelTagsMax)
	}
	for key, value := range l.Tags {
		if key == "" || !isLabelText(key, labelTagKeyMax) || !isLabelText(value, labelTagValueMax) {
			return ais.Errorf(ais.Invalid, "tags: want keys of 1 to %d characters of text, and values of at most %d", labelTagKeyMax, labelTagValueMax)
		}
	}
	return nil
}

// EntityOf returns a user, group or policy as the resource of an action of IAM. It need not exist.
func EntityOf(v *View, kind, name string) access.Entity {
	var labels *Labels
	if u, ok := v.User(name); ok && kind == "user" {
		labels = u.Labels
	}
	if g, ok := v.Group(name); ok && kind == "group" {
		labels = g.Labels
	}
	if p, ok := v.PolicyDocument(name); ok && kind == "policy" {
		labels = p.Labels
	}
	e := access.Entity{Kind: kind, Name: name}
	if labels != nil {
		e.Path = labels.Path
	}
	return e
}

func isLabelPath(path string) bool {
	unprintable := func(r rune) bool { return r <= ' ' || r > '~' }
	return len(path) <= labelPathMax && strings.HasPrefix(path, "/") && strings.HasSuffix(path, "/") && !strings.ContainsFunc(path, unprintable)
}

func isLabelText(text string, most int) bool {
	notInXML := func(r rune) bool { return unicode.IsControl(r) && !strings.ContainsRune("\t\r\n", r) }
	return utf8.ValidString(text) && utf8.RuneCountInString(text) <= most && !strings.ContainsFunc(text, notInXML)
}

// version is 2 for a group with labels, and 3 for a disabled one.
func (c GroupPut) version() int {
	if c.Group.Disabled {
		return 3
	}
	if c.Group.Labels != nil {
		return 2
	}
	return 1
}

// version is 2 for a policy with labels, and 3 for one with a source.
func (c PolicyPut) version() int {
	if c.Policy.Source != "" {
		return 3
	}
	if c.Policy.Labels != nil {
		return 2
	}
	return 1
}
