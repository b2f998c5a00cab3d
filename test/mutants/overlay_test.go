package mutants

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// activeVariable is the environment variable that names the rule to remove in a test binary.
const activeVariable = "AIS_ACTIVE_MUTANT"

// mutation removes one rule from the code.
type mutation struct {
	rule  string // unique
	pkg   string // directory of the test, relative to the module root
	test  string // the top-level test that must fail
	file  string // relative to the module root
	edits edits
}

// edits maps old text to new text. Each old text occurs once in the file, inside a function body.
type edits map[string]string

// source is a Go file and the text to be inserted into it.
type source struct {
	text    string
	syntax  *ast.File
	active  string         // the name of an added variable that holds the active rule, so that hot code need not read the environment
	inserts map[int]string // by byte offset
}

func readSource(path string) (*source, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	syntax, err := parser.ParseFile(token.NewFileSet(), path, text, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	s := &source{text: string(text), syntax: syntax}
	s.inserts = map[int]string{s.offset(syntax.Name.End()): `; import mutantos "os"`}
	s.active = fmt.Sprintf("mutant%x", filepath.Base(path))
	s.inserts[len(text)] = fmt.Sprintf("\nvar %s = mutantos.Getenv(%q)\n", s.active, activeVariable)
	return s, nil
}

func (s *source) offset(p token.Pos) int { return int(p - s.syntax.FileStart) }

func (s *source) textOf(n ast.Node) string { return s.text[s.offset(n.Pos()):s.offset(n.End())] }

// functionWith returns the function whose body has the only occurrence of a text.
func (s *source) functionWith(text string) (*ast.FuncDecl, error) {
	if n := strings.Count(s.text, text); n != 1 {
		return nil, fmt.Errorf("%q occurs %d times, want once", text, n)
	}
	for _, d := range s.syntax.Decls {
		if f, ok := d.(*ast.FuncDecl); ok && f.Body != nil && strings.Contains(s.textOf(f.Body), text) {
			return f, nil
		}
	}
	return nil, fmt.Errorf("%q is not inside a function body", text)
}

// add puts a guarded, edited copy of the body at the start of each function that a mutation changes.
func (s *source) add(m mutation) error {
	bodies := map[*ast.FuncDecl]string{}
	for _, old := range slices.Sorted(maps.Keys(m.edits)) {
		f, err := s.functionWith(old)
		if err != nil {
			return err
		}
		if bodies[f] == "" {
			bodies[f] = s.textOf(f.Body)
		}
		if strings.Count(bodies[f], old) != 1 {
			return fmt.Errorf("%q overlaps another edit", old)
		}
		bodies[f] = strings.Replace(bodies[f], old, m.edits[old], 1)
	}
	for f, body := range bodies {
		call := fmt.Sprintf("func() %s(); return", body)
		if f.Type.Results != nil {
			call = fmt.Sprintf("return func() %s %s()", s.textOf(f.Type.Results), body)
		}
		at := s.offset(f.Body.Lbrace) + 1
		line := 1 + strings.Count(s.text[:at], "\n")
		// The line directives make a compile error name its mutant, and preserve the other line numbers.
		s.inserts[at] += fmt.Sprintf("/*line mutant (%s):%d*/ if %s == %q { %s }; /*line %s:%d*/",
			m.rule, line, s.active, m.rule, call, filepath.Base(m.file), line)
	}
	return nil
}

func (s *source) render() []byte {
	text := []byte(s.text)
	for _, at := range slices.Backward(slices.Sorted(maps.Keys(s.inserts))) {
		text = slices.Insert(text, at, []byte(s.inserts[at])...)
	}
	return text
}

// writeOverlay writes the mutated files of the module at root to dir, and returns the argument for -overlay.
func writeOverlay(root, dir string, all []mutation) (string, error) {
	sources, rules := map[string]*source{}, map[string]bool{}
	for _, m := range all {
		if m.rule == "" || rules[m.rule] {
			return "", fmt.Errorf("mutant %q needs a unique name", m.rule)
		}
		rules[m.rule] = true
		if sources[m.file] == nil {
			s, err := readSource(filepath.Join(root, m.file))
			if err != nil {
				return "", fmt.Errorf("mutant %q: %w", m.rule, err)
			}
			sources[m.file] = s
		}
		if err := sources[m.file].add(m); err != nil {
			return "", fmt.Errorf("mutant %q: %s: %w", m.rule, m.file, err)
		}
	}
	replace := map[string]string{}
	for file, s := range sources {
		replace[file] = filepath.Join(dir, fmt.Sprintf("%d.go", len(replace)))
		if err := os.WriteFile(replace[file], s.render(), 0o600); err != nil {
			return "", err
		}
	}
	list, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	path := filepath.Join(dir, "overlay.json")
	return path, os.WriteFile(path, list, 0o600)
}
