package tiers

import (
	"context"
	"errors"
	"os/exec"
	"path"
	"slices"
	"strconv"
	"strings"
)

// WithImporters adds to the changed files those that import a changed package that is in no area, and so on. Such a
// package thus selects the suites of the code that uses it.
func (r Repository) WithImporters(ctx context.Context, t *Table, changed []string) ([]string, error) {
	module, err := r.output(ctx, "go", "list", "-m")
	if err != nil {
		return nil, err
	}
	all := slices.Clone(changed)
	followed := map[string]bool{}
	for i := 0; i < len(all); i++ {
		file := all[i]
		folder := path.Dir(file)
		compiled := path.Ext(file) == ".go" && !strings.HasSuffix(file, "_test.go")
		if !compiled || followed[folder] || t.claims(file) || t.concernsAll(file) {
			continue
		}
		followed[folder] = true
		importers, err := r.importers(ctx, path.Join(module, folder))
		if err != nil {
			return nil, err
		}
		all = append(all, importers...)
	}
	slices.Sort(all)
	return slices.Compact(all), nil
}

// importers returns the Go files that quote an import path.
func (r Repository) importers(ctx context.Context, importPath string) ([]string, error) {
	files, err := r.git(ctx, "grep", "-z", "-l", "--untracked", "-F", strconv.Quote(importPath), "--", "*.go")
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() == 1 { // no match
		return nil, nil
	}
	return strings.FieldsFunc(files, func(c rune) bool { return c == 0 }), err
}
