package restapi

import (
	"strings"
	"unicode/utf8"

	"github.com/ais/ais"
)

// Bounds of a tag search. An object has at most 10 tags, of at most 128 and 256 characters.
const (
	searchTagsMax     = 10
	searchTagCharsMax = 2*128 + 1 + 256
)

// readTags adds the tag parameters of a listing to its request.
func (h *Handler) readTags(q *ais.ListRequest, conditions []string) error {
	switch {
	case len(conditions) == 0:
		return nil
	case len(conditions) > searchTagsMax:
		return ais.Errorf(ais.Invalid, "%d tags: an object has at most %d", len(conditions), searchTagsMax)
	case q.Versions || q.Delimiter != "":
		return ais.Errorf(ais.Invalid, "a tag search finds current versions, without grouping: leave out versions and delimiter")
	}
	var filter ais.TagFilter
	for _, text := range conditions {
		tag, ok := cutTag(text)
		if !ok || !utf8.ValidString(text) || utf8.RuneCountInString(text) > searchTagCharsMax {
			return ais.Errorf(ais.Invalid, "tag %.100q: want KEY=VALUE, such as project=apollo, with up to 128 and 256 characters", text)
		}
		filter = append(filter, tag)
	}
	q.Tags = &filter
	return nil
}

// cutTag splits KEY=VALUE at the first equals sign that no backslash precedes.
func cutTag(text string) (tag ais.Pair, ok bool) {
	for i := 1; i < len(text) && text[0] != '='; i++ {
		if text[i] == '=' && text[i-1] != '\\' {
			return ais.Pair{Name: strings.ReplaceAll(text[:i], `\=`, "="), Value: text[i+1:]}, true
		}
	}
	return tag, false
}
