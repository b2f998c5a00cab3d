package tiers

import (
	"context"
	"path"
	"slices"
	"strings"
)

// Distance says how near a change is to a check.
type Distance int

// The distances, nearest first.
const (
	InFile Distance = iota
	InPackage
	InImport
	Unchanged
)

func (d Distance) String() string {
	return [...]string{"its file changed", "its package changed", "an import changed", "unchanged"}[d]
}

// Reach knows which packages a set of changed files can affect. Packages are named by their folders.
type Reach struct {
	files    []string
	packages map[string]Distance // lacks those that are Unchanged
}

// Reach follows the changed files through the imports of all packages and of their tests.
func (r Repository) Reach(ctx context.Context, files []string) (Reach, error) {
	module, err := r.output(ctx, "go", "list", "-m")
	if err != nil {
		return Reach{}, err
	}
	const format = `{{.ImportPath}};{{join .Deps " "}};{{join .TestImports " "}} {{join .XTestImports " "}}`
	list, err := r.output(ctx, "go", "list", "-e", "-f", format, "./...")
	if err != nil {
		return Reach{}, err
	}
	folders := func(paths string) (own []string) {
		for imported := range strings.FieldsSeq(paths) {
			below, ok := strings.CutPrefix(imported+"/", module+"/")
			if ok {
				own = append(own, path.Clean(below))
			}
		}
		return own
	}
	graph := map[string]imports{}
	for line := range strings.Lines(list) {
		columns := strings.Split(line, ";")
		graph[folders(columns[0])[0]] = imports{all: folders(columns[1]), ofTests: folders(columns[2])}
	}
	return reach(graph, files), nil
}

type imports struct {
	all     []string // direct and indirect
	ofTests []string // direct
}

func reach(graph map[string]imports, files []string) Reach {
	r := Reach{files: files, packages: map[string]Distance{}}
	compiled := map[string]bool{} // the packages whose change their importers get
	for _, file := range files {
		outer, _, inTestdata := strings.Cut(file, "/testdata/")
		folder := path.Dir(file)
		if inTestdata {
			folder = outer
		} else if folder == "." && path.Ext(file) != ".go" {
			continue // nothing embeds the README or the Makefile
		}
		r.packages[folder] = InPackage
		if !inTestdata && !strings.HasSuffix(file, "_test.go") {
			compiled[folder] = true
		}
	}
	isCompiled := func(folder string) bool { return compiled[folder] }
	affected := func(folder string) bool {
		return compiled[folder] || slices.ContainsFunc(graph[folder].all, isCompiled)
	}
	newModules := slices.Contains(files, "go.mod")
	for folder, imported := range graph {
		_, changed := r.packages[folder]
		if !changed && (newModules || affected(folder) || slices.ContainsFunc(imported.ofTests, affected)) {
			r.packages[folder] = InImport
		}
	}
	return r
}

// Package returns the distance of the changes from the tests in a folder.
func (r Reach) Package(folder string) Distance {
	distance, affected := r.packages[folder]
	if !affected {
		return Unchanged
	}
	return distance
}

// File returns the distance of the changes from a file.
func (r Reach) File(file string) Distance {
	if slices.Contains(r.files, file) {
		return InFile
	}
	return r.Package(path.Dir(file))
}
