package apply

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"sort"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/ais/ais/internal/textfile"
	"github.com/ais/ais/internal/userinput"
)

// Source is a file with its surroundings.
type Source struct {
	Name   string // for messages
	Text   []byte
	Dir    string // the base of relative paths in the file
	Getenv func(string) string
}

// File is a parsed file.
type File struct {
	Source
	sections map[string][]*resource // only those that the file has
	index    map[address]*resource
	problems []problem
}

type problem struct {
	line int
	text string
}

// Error lists all that is wrong with a file.
type Error struct {
	Lines []string // FILE:LINE: MESSAGE, in the order of the file
}

func (e *Error) Error() string { return strings.Join(e.Lines, "\n") }

func (f *File) fail(line int, format string, args ...any) {
	f.problems = append(f.problems, problem{line, fmt.Sprintf(format, args...)})
}

func (f *File) err() error {
	if len(f.problems) == 0 {
		return nil
	}
	slices.SortStableFunc(f.problems, func(a, b problem) int { return cmp.Compare(a.line, b.line) })
	e := new(Error)
	for _, p := range f.problems {
		e.Lines = append(e.Lines, fmt.Sprintf("%s:%d: %s", f.Name, p.line, p.text))
	}
	return e
}

// Parse checks all that needs no cluster, and reads the secrets. The error is an *Error.
func Parse(s Source) (*File, error) {
	f := &File{Source: s, sections: map[string][]*resource{}, index: map[address]*resource{}}
	text := textfile.Decode(s.Text)
	root := f.document(text)
	if root == nil {
		return nil, f.err()
	}
	all := slices.DeleteFunc(kinds(), func(k *kind) bool { return k.section == sectionKeys })
	var known []string
	for _, k := range all {
		known = append(known, k.section)
	}
	for _, e := range entries(root) {
		switch i := slices.Index(known, e.key); {
		case strings.HasPrefix(e.key, "x-"): // a place for anchors
		case i < 0:
			f.fail(e.line, "%s", unknownKey(e.key, known))
		case isNull(e.value):
		case e.key == sectionConfig:
			f.parseConfig(all[i], e)
		default:
			f.parseList(all[i], e.value, nil)
		}
	}
	if at := bytes.Index(text, []byte(":\u00a0")); at >= 0 && len(f.problems) > 0 { // such a line is valid YAML, but no key
		f.failSpace(text, at)
	}
	return f, f.err()
}

// document returns the top-level mapping, or nil after a problem.
func (f *File) document(text []byte) (root *yaml.Node) {
	for i, line := range bytes.Split(text, []byte("\n")) {
		if !utf8.Valid(line) {
			f.fail(i+1, "invalid UTF-8: save the file in that encoding")
			return nil
		}
	}
	for d := yaml.NewDecoder(bytes.NewReader(text)); len(f.problems) == 0; {
		switch doc, err := nextDocument(d); {
		case errors.Is(err, io.EOF) && root != nil:
			return root
		case errors.Is(err, io.EOF):
			f.fail(1, "the file is empty")
		case err != nil:
			f.failSyntax(err, text)
		case isNull(doc.Content[0]):
		case root != nil:
			f.fail(doc.Line, "a second document: put all keys into one")
		case doc.Content[0].Kind != yaml.MappingNode:
			f.fail(doc.Line, "want top-level keys, such as buckets: and users:")
		default:
			root = doc.Content[0]
		}
	}
	return nil
}

func (f *File) failSyntax(err error, text []byte) {
	if several, ok := errors.AsType[*yaml.LoadErrors](err); ok {
		for _, one := range several.Errors {
			f.fail(max(one.Mark.Line, 1), "invalid YAML: %s", one.Message)
		}
		return
	}
	if at := regexp.MustCompile(`(?m)^ *(\t|\x{a0})|:\x{a0}`).FindIndex(text); at != nil {
		f.failSpace(text, at[0])
	}
	fault := syntaxFaultOf(err)
	f.fail(fault.line(text), "invalid YAML: %s", fault.message)
}

// syntaxFault is what stays the same in an error of the parser if more text follows the fault.
type syntaxFault struct {
	message   string
	enclosing int // the line in which the list, mapping or string begins
}

func syntaxFaultOf(err error) syntaxFault {
	if load, ok := errors.AsType[*yaml.LoadError](err); ok {
		return syntaxFault{load.Message, load.ContextMark.Line}
	}
	return syntaxFault{message: err.Error()}
}

// line returns the fewest lines of text that have the fault. The parser itself names the line at which it gave up,
// which is the end of the file for a string that is not closed.
func (s syntaxFault) line(text []byte) int {
	lines := bytes.SplitAfter(text, []byte("\n"))
	return 1 + sort.Search(len(lines)-1, func(last int) bool {
		d := yaml.NewDecoder(bytes.NewReader(slices.Concat(lines[:last+1]...)))
		for {
			if _, err := nextDocument(d); err != nil {
				return syntaxFaultOf(err) == s
			}
		}
	})
}

func nextDocument(d *yaml.Decoder) (*yaml.Node, error) {
	var doc yaml.Node
	if err := d.Decode(&doc); err != nil {
		return nil, err
	}
	return &doc, doc.Decode(new(any)) // finds repeated keys and circular aliases
}

func (f *File) failSpace(text []byte, at int) {
	f.fail(1+bytes.Count(text[:at], []byte("\n")), "a tab or a no-break space: YAML needs plain spaces to indent, and after a key")
}

// parseList reads the resources of a section. user is set for the access keys of a user.
func (f *File) parseList(k *kind, list *yaml.Node, user *resource) {
	nameKey := "name"
	if user != nil {
		nameKey = "access_key"
	}
	if list.Kind != yaml.SequenceNode {
		f.fail(list.Line, "%s: want a list, whose entries begin with '- %s:'", k.section, nameKey)
		return
	}
	if _, listed := f.sections[k.section]; !listed {
		f.sections[k.section] = nil // an empty section still counts for --prune
	}
	for _, item := range list.Content {
		r := &resource{line: item.Line, values: map[string]any{}, lines: map[string]int{}, doubts: map[string][]problem{}}
		fields := entries(resolve(item))
		i := slices.IndexFunc(fields, func(e entry) bool { return e.key == nameKey })
		if i < 0 || fields[i].value.Kind != yaml.ScalarNode || isNull(fields[i].value) {
			f.fail(item.Line, "each %s needs the key %s", k.noun, nameKey)
			continue
		}
		r.name = fields[i].value.Value
		if err := k.checkName(r.name); err != nil {
			f.fail(fields[i].line, "%v", err)
		}
		if first := f.listed(k.section, r.name); first != nil {
			f.fail(r.line, "%s %s is already listed in line %d", k.noun, r.name, first.line)
		} else {
			f.index[address{k.section, r.name}] = r
		}
		for _, e := range slices.Delete(fields, i, i+1) {
			f.parseField(k, r, e)
		}
		if user != nil {
			r.values[keyUser] = user.name
		}
		f.sections[k.section] = append(f.sections[k.section], r)
	}
}

func (f *File) parseField(k *kind, r *resource, e entry) {
	known := []string{}
	for _, one := range k.fields {
		if one.parse != nil {
			known = append(known, one.name)
		}
	}
	if k.section == sectionUsers {
		known = append(known, sectionKeys)
	}
	switch {
	case !slices.Contains(known, e.key):
		f.fail(e.line, "%s: %s", title(k, r.name), unknownKey(e.key, known))
	case isNull(e.value):
		f.fail(e.line, "%s: %s has no value: give one, or leave the key out", title(k, r.name), e.key)
	case e.key == sectionKeys:
		r.lines[e.key] = e.line
		f.parseList(keyKind(), e.value, r)
	default:
		value, err := k.field(e.key).parse(f, e.value)
		if inner, ok := errors.AsType[*lineError](err); ok {
			e.line = inner.line
		}
		if _, ok := errors.AsType[doubtError](err); ok {
			r.doubts[e.key] = []problem{{e.line, fmt.Sprintf("%s: %s: %v", title(k, r.name), e.key, err)}}
		} else if err != nil {
			f.fail(e.line, "%s: %s: %s", title(k, r.name), e.key, strings.TrimPrefix(err.Error(), e.key+": "))
		}
		r.values[e.key], r.lines[e.key] = value, e.line
	}
}

func title(k *kind, name string) string { return strings.TrimSpace(k.noun + " " + name) }

func unknownKey(key string, known []string) string {
	otherwise := "use one of " + strings.Join(known, ", ")
	if len(known) > 30 {
		otherwise = "'ais show config cluster' lists them"
	}
	return fmt.Sprintf("unknown key %q%s", key, userinput.Suggest(key, known, otherwise))
}

// listed returns a named resource of the file, or nil.
func (f *File) listed(section, name string) *resource { return f.index[address{section, name}] }

// entry is a key of a mapping.
type entry struct {
	key   string
	line  int
	value *yaml.Node
}

// entries returns the keys of a mapping, including those that << merges in. Other nodes have none.
func entries(n *yaml.Node) (all []entry) {
	var merged []*yaml.Node
	for i := 0; n.Kind == yaml.MappingNode && i+1 < len(n.Content); i += 2 {
		switch key, value := resolve(n.Content[i]), resolve(n.Content[i+1]); {
		case key.Tag != "!!merge":
			all = append(all, entry{key.Value, key.Line, value})
		case value.Kind == yaml.SequenceNode:
			merged = value.Content
		default:
			merged = []*yaml.Node{value}
		}
	}
	for _, other := range merged {
		for _, e := range entries(resolve(other)) {
			if !slices.ContainsFunc(all, func(own entry) bool { return own.key == e.key }) {
				all = append(all, e)
			}
		}
	}
	return all
}

func resolve(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}

func isNull(n *yaml.Node) bool { return n.Tag == "!!null" }
