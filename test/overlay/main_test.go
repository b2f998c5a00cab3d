package main

import (
	"strings"
	"testing"
	"testing/fstest"
)

func TestAnotherGoRunsWithoutReplayAndSaysWhy(t *testing.T) {
	var warnings strings.Builder
	flags, err := flagsFor(t.Context(), t.TempDir(), t.TempDir(), "simulation", &warnings)
	if err != nil || flags != "-tags=simulation" {
		t.Errorf("got the flags %q and the error %v, want only the tag", flags, err)
	}
	for _, want := range []string{"without exact replay", "runtime/proc.go has no"} {
		if !strings.Contains(warnings.String(), want) {
			t.Errorf("the warning lacks %q: %s", want, &warnings)
		}
	}
}

func TestEditsMoveNoLine(t *testing.T) {
	before := map[string]string{}
	for _, e := range edits() {
		if !strings.Contains(before[e.file], e.text) {
			before[e.file] += e.text + "\n"
		}
	}
	library := fstest.MapFS{}
	for name, text := range before {
		library[name] = &fstest.MapFile{Data: []byte(text)}
	}
	after, err := editLibrary(library)
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range before {
		if after[name] == text || strings.Count(after[name], "\n") != strings.Count(text, "\n") {
			t.Errorf("%s: want other text on the same lines, got\n%s\nfor\n%s", name, after[name], text)
		}
	}
}
