package tiers

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// runPatterns describes the only command that builds with a tag: its -run pattern, its package and the file that has it.
var runPatterns = map[string]struct{ pattern, folder, file string }{
	"simulation": {"^TestSimulat", "cli/thrash", "Makefile"},
	"kubernetes": {"^TestKubernetes", "test/integration", ".ci/kubernetes"},
	"ais_next":   {"^TestNote$", "cmap/control", ".ci/release-check"},
}

// usualConstraints are met by the run of the unit tests.
var usualConstraints = []string{"", "linux", "!miniature", "!race", "!ais_next"}

var buildTag = regexp.MustCompile(`(?m)^//go:build (.*)`)

// eachTest passes the build constraint of the test's file, or "".
func eachTest(t *testing.T, tree fs.FS, visit func(test Test, tag string)) {
	err := fs.WalkDir(tree, ".", func(file string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if name := entry.Name(); entry.IsDir() && (name == ".git" || name == "bin" || name == "node_modules" || name == "testdata") {
			return fs.SkipDir
		}
		if !strings.HasSuffix(file, "_test.go") {
			return nil
		}
		source, err := fs.ReadFile(tree, file)
		tag := ""
		if match := buildTag.FindSubmatch(source); match != nil {
			tag = string(match[1])
		}
		for _, match := range testFunction.FindAllSubmatch(source, -1) {
			visit(Test{File: file, Name: string(match[1])}, tag)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestEveryTaggedTestHasACommand(t *testing.T) {
	tree := os.DirFS("../..")
	for tag, run := range runPatterns {
		text, err := fs.ReadFile(tree, run.file)
		if err != nil || !strings.Contains(string(text), run.pattern) {
			t.Errorf("%s does not run %s for the tag %s: %v", run.file, run.pattern, tag, err)
		}
	}
	eachTest(t, tree, func(test Test, tag string) {
		if slices.Contains(usualConstraints, tag) {
			return
		}
		run, known := runPatterns[tag]
		if !known || path.Dir(test.File) != run.folder || !regexp.MustCompile(run.pattern).MatchString(test.Name) {
			t.Errorf("no command runs %s in %s with the constraint %q; there are: %v", test.Name, test.File, tag, runPatterns)
		}
	})
}

// The run of the unit tests skips a suite's tests by their names, in every package.
func TestNoUnitTestHasTheNameOfOneInASuite(t *testing.T) {
	tree := os.DirFS("../..")
	table, err := Load(tree)
	if err != nil {
		t.Fatal(err)
	}
	skipped := map[string]string{}
	for _, s := range table.Suites {
		for _, test := range s.Tests {
			if !strings.HasPrefix(test.File, "test/integration/") {
				skipped[test.Name] = test.File
			}
		}
	}
	eachTest(t, tree, func(test Test, _ string) {
		if file, claimed := skipped[test.Name]; claimed && file != test.File && path.Dir(test.File) != "test/integration" {
			t.Errorf("%s in %s would never run: a suite has a test of that name in %s", test.Name, test.File, file)
		}
	})
}
