package tiers

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// tableFile describes its own format.
const tableFile = ".ci/suites"

const integrationFolder = "test/integration/"

// Table assigns every integration test to one suite.
type Table struct {
	Suites []*Suite
	shared []string // areas on which every suite depends
}

// Suite is a group of integration tests, or a command, that checks some areas of the tree.
type Suite struct {
	Name    string
	Tests   []Test
	Tools   []string // groups of .ci/tools
	Command string   // if set, it runs in place of the tests

	always   bool
	areas    []string
	patterns []string
}

// Test is a top-level test function.
type Test struct {
	File string // from the root
	Name string
}

// Load reads the table of a source tree. It fails if an integration test has no suite, or if a pattern matches nothing.
func Load(tree fs.FS) (*Table, error) {
	text, err := fs.ReadFile(tree, tableFile)
	if err != nil {
		return nil, err
	}
	t := &Table{}
	for i, line := range strings.Split(string(text), "\n") {
		err := t.parse(strings.Fields(line))
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %w", tableFile, i+1, err)
		}
	}
	err = errors.Join(t.assign(tree), t.checkPatterns(tree))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", tableFile, err)
	}
	return t, nil
}

// Suite returns the suite of that name, or nil.
func (t *Table) Suite(name string) *Suite {
	for _, s := range t.Suites {
		if s.Name == name {
			return s
		}
	}
	return nil
}

func (t *Table) parse(words []string) error {
	if len(words) == 0 || strings.HasPrefix(words[0], "#") {
		return nil
	}
	key, values := words[0], words[1:]
	switch {
	case key == "shared":
		t.shared = append(t.shared, values...)
		return nil
	case key == "suite":
		return t.begin(values)
	case len(t.Suites) == 0:
		return fmt.Errorf("%q comes before the first suite", key)
	}
	s := t.Suites[len(t.Suites)-1]
	switch key {
	case "areas":
		s.areas = append(s.areas, values...)
	case "tests":
		s.patterns = append(s.patterns, values...)
	case "tools":
		s.Tools = append(s.Tools, values...)
	case "command":
		s.Command = strings.Join(values, " ")
	default:
		return fmt.Errorf("unknown key %q", key)
	}
	return nil
}

func (t *Table) begin(values []string) error {
	always := len(values) == 2 && values[1] == "always"
	if len(values) != 1 && !always {
		return errors.New("want: suite NAME, or: suite NAME always")
	}
	s := &Suite{Name: values[0], always: always}
	if t.Suite(s.Name) != nil {
		return fmt.Errorf("suite %s exists already", s.Name)
	}
	t.Suites = append(t.Suites, s)
	return nil
}

var testFunction = regexp.MustCompile(`(?m)^func ((?:Test|Fuzz|Example)\w*)\(`)

// assign gives a suite to each test of real processes, and to each test in another file that a pattern names.
func (t *Table) assign(tree fs.FS) error {
	patterns := []string{"test/integration/*_test.go", "test/integration/internal/fullsize/*_test.go", "test/integration/internal/harddisk/*_test.go",
		"test/integration/internal/powercut/*_test.go"}
	for _, s := range t.Suites {
		for _, pattern := range s.patterns {
			patterns = append(patterns, filePattern(pattern))
		}
	}
	var files []string
	for _, pattern := range patterns {
		found, err := fs.Glob(tree, pattern)
		if err != nil {
			return fmt.Errorf("%s: %w", pattern, err)
		}
		files = append(files, found...)
	}
	slices.Sort(files)

	var problems []error
	for _, file := range slices.Compact(files) {
		source, err := fs.ReadFile(tree, file)
		if err != nil {
			return err
		}
		for _, match := range testFunction.FindAllSubmatch(source, -1) {
			test := Test{File: file, Name: string(match[1])}
			if test.Name == "TestMain" {
				continue
			}
			s := t.suiteOf(test)
			if s == nil {
				problems = append(problems, fmt.Errorf("%s in %s belongs to no suite: add its file to a line \"tests\"", test.Name, file))
				continue
			}
			s.Tests = append(s.Tests, test)
		}
	}
	return errors.Join(problems...)
}

// suiteOf returns the first suite that has the test's name, or else the first that has its file, or nil.
func (t *Table) suiteOf(test Test) *Suite {
	for _, s := range t.Suites {
		if slices.ContainsFunc(s.patterns, func(pattern string) bool { return matches(pattern, test.Name) }) {
			return s
		}
	}
	for _, s := range t.Suites {
		if s.namesFile(test.File) {
			return s
		}
	}
	return nil
}

func (s *Suite) namesFile(file string) bool {
	return slices.ContainsFunc(s.patterns, func(pattern string) bool { return matches(filePattern(pattern), file) })
}

func (t *Table) checkPatterns(tree fs.FS) error {
	var problems []error
	exists := func(pattern string) bool {
		found, err := fs.Glob(tree, pattern)
		return err == nil && len(found) > 0
	}
	areas := slices.Clone(t.shared)
	for _, s := range t.Suites {
		areas = append(areas, s.areas...)
		if len(s.Tests) == 0 && s.Command == "" {
			problems = append(problems, fmt.Errorf("suite %s runs nothing", s.Name))
		}
		for _, pattern := range s.patterns {
			namesTest := slices.ContainsFunc(s.Tests, func(test Test) bool { return matches(pattern, test.Name) })
			if !namesTest && !exists(filePattern(pattern)) {
				problems = append(problems, fmt.Errorf("suite %s: %s matches no test and no file", s.Name, pattern))
			}
		}
	}
	for _, area := range areas {
		if !exists(area) {
			problems = append(problems, fmt.Errorf("the area %s does not exist", area))
		}
	}
	return errors.Join(problems...)
}

// filePattern returns the pattern for the paths of test files that a word of a line "tests" stands for.
func filePattern(word string) string {
	if strings.Contains(word, "/") {
		return word + "_test.go"
	}
	return integrationFolder + word + "_test.go"
}

// matches treats a malformed pattern as one that matches nothing, which Load reports.
func matches(pattern, name string) bool {
	matched, err := path.Match(pattern, name)
	return err == nil && matched
}
