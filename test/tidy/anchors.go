package tidy

import (
	"fmt"
	"path"
	"regexp"
	"strings"
)

var (
	anchorLink = regexp.MustCompile(`\]\(([^):#\s]*)#([^)\s]+)\)`)
	codeBlock  = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	heading    = regexp.MustCompile(`(?m)^#+ (.*)$`)
	notInName  = regexp.MustCompile(`\]\([^)]*\)|[^\pL\pN_ -]`)
)

// CheckAnchors requires that each link to a section of a page finds its heading.
func CheckAnchors(t *Tree) (found []Problem) {
	anchors := map[string]map[string]bool{}
	for name, text := range t.Texts {
		if path.Ext(name) == ".md" {
			anchors[name] = anchorsOf(text)
		}
	}
	for name := range anchors {
		for _, m := range anchorLink.FindAllStringSubmatch(t.Texts[name], -1) {
			page := name
			if m[1] != "" {
				page = path.Join(path.Dir(name), m[1])
			}
			if anchors[page] != nil && !anchors[page][m[2]] {
				found = append(found, Problem{name, fmt.Sprintf("links to #%s, which is no heading of %s", m[2], page)})
			}
		}
	}
	return found
}

// anchorsOf names the headings of a page as GitHub does. A repeated heading gets a number.
func anchorsOf(text string) map[string]bool {
	anchors := map[string]bool{}
	for _, m := range heading.FindAllStringSubmatch(codeBlock.ReplaceAllString(text, ""), -1) {
		words := strings.ToLower(notInName.ReplaceAllString(m[1], ""))
		first := strings.ReplaceAll(words, " ", "-")
		name := first
		for repeat := 1; anchors[name]; repeat++ {
			name = fmt.Sprint(first, "-", repeat)
		}
		anchors[name] = true
	}
	return anchors
}
