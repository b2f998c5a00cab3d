package tidy

import (
	"fmt"
	"go/ast"
	"maps"
	"slices"
	"strings"
)

// internalFolders are the only folders of internal/. Each is a subsystem, or a package that a release had there.
var internalFolders = []string{"block", "cluster", "jobs", "program", "redundancy", "request", "storage", "testing",
	"faultfs", "mutants", "testport", "tidy"}

// largestTypes are the five types with the most methods. The numbers only go down: a new concern gets its own type.
var largestTypes = map[string]int{
	"volume.Store":  334,
	"target.Target": 247,
	"s3.request":    212,
	"api.Handler":   141,
	"control.View":  100,
}

// CheckFolders: a package in internal/ lies in one of the listed folders.
func CheckFolders(t *Tree, allowed []string) (found []Problem) {
	for folder := range t.Packages {
		below, ok := strings.CutPrefix(folder, "internal/")
		if first, _, _ := strings.Cut(below, "/"); ok && !slices.Contains(allowed, first) {
			found = append(found, Problem{folder, "is in no subsystem: put it below one of internal/" + strings.Join(allowed, ", ")})
		}
	}
	return found
}

// CheckMethods: the largest types have the listed number of methods, and no other type has more than any of them.
func CheckMethods(t *Tree, largest map[string]int) (found []Problem) {
	counts := map[string]int{}
	for name := range largest {
		counts[name] = 0
	}
	for _, f := range t.files() {
		for _, d := range f.Syntax.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok && fn.Recv != nil && !f.Test {
				counts[f.Folder+"."+receiverName(fn.Recv.List[0].Type)]++
			}
		}
	}
	least := slices.Min(slices.Collect(maps.Values(largest)))
	for name, count := range counts {
		most, listed := largest[name]
		switch {
		case count > max(most, least):
			found = append(found, Problem{name, fmt.Sprintf("has %d methods, more than %d: give the new concern its own type", count, max(most, least))})
		case listed && count < most:
			found = append(found, Problem{name, fmt.Sprintf("has only %d methods: lower its number in internal/tidy/size.go", count)})
		}
	}
	return found
}

// receiverName is the name of a receiver's type, without a star or type parameters.
func receiverName(e ast.Expr) (name string) {
	ast.Inspect(e, func(n ast.Node) bool {
		if id, ok := n.(*ast.Ident); ok && name == "" {
			name = id.Name
		}
		return name == ""
	})
	return name
}
