package tidy

import (
	"fmt"
	"path"
	"slices"
	"strings"
)

// grabBags are names that say nothing: what is in them belongs with its idea.
var grabBags = []string{"util", "utils", "common", "helper", "helpers", "base", "misc", "manager", "shared", "types"}

// CheckNames: no package and no file is a grab-bag.
func CheckNames(t *Tree) (found []Problem) {
	for _, f := range t.files() {
		stem := strings.TrimSuffix(strings.TrimSuffix(path.Base(f.Path), ".go"), "_test")
		for _, name := range append(strings.Split(f.Folder, "/"), f.Syntax.Name.Name, stem) {
			if slices.Contains(grabBags, name) {
				found = append(found, Problem{f.Path, fmt.Sprintf("the name %q says nothing: name the idea", name)})
				break
			}
		}
	}
	return found
}

// CheckDocs: every package says in doc.go what it is. A main may say it in any file.
func CheckDocs(t *Tree) (found []Problem) {
	for folder, files := range t.Packages {
		said := false
		for _, f := range files {
			doc := f.Syntax.Doc.Text()
			place := path.Base(f.Path) == "doc.go" || f.Syntax.Name.Name == "main"
			want := "Package " + f.Syntax.Name.Name + " "
			if f.Syntax.Name.Name == "main" {
				want = "Command "
			}
			said = said || place && strings.HasPrefix(doc, want)
		}
		if !said {
			found = append(found, Problem{folder, "has no doc.go whose comment begins \"Package <name> \" (a main: \"Command <name> \")"})
		}
	}
	return found
}
