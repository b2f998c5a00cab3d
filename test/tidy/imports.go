package tidy

import (
	"path"
	"slices"
	"strings"
)

// Layout says which way imports point.
type Layout struct {
	// Order lists the folders at the top level. Each may import itself and those before it. "." is the root package.
	Order []string
	// Apart has, by package, the folders that it must not import although the order allows it.
	Apart map[string][]string
	// WithoutHTTP are the packages that hold rules for several front ends, and import no HTTP library.
	WithoutHTTP []string
	// OnlyFor has, by package, the one package that may import it.
	OnlyFor map[string]string
}

// layout is that of this repository. CONTRIBUTING.md says what each folder is for.
var layout = Layout{
	Order: []string{".", "internal", "api", "cmap", "mountpath", "target", "xact", "proxy", "ais", "cli", "cmd", "test"},
	Apart: map[string][]string{
		"proxy":    {"mountpath", "target"}, // a proxy may have no disks
		"proxy/s3": {"mountpath", "target"}, // it reaches the store through the gate
	},
	WithoutHTTP: []string{"proxy/accounts", "proxy/clusterstatus"},
	OnlyFor:     map[string]string{"proxy/restapi": "ais/node"},
}

// httpLibraries begin the import paths of the packages that speak HTTP.
var httpLibraries = []string{"net/http", "github.com/valyala/fasthttp", "github.com/go-chi/"}

// CheckImports: imports follow the layout. Tests may import any package, and the root imports only the standard library.
func CheckImports(t *Tree, l Layout) (found []Problem) {
	for folder := range t.Packages {
		if !slices.Contains(l.Order, topOf(folder)) {
			found = append(found, Problem{folder, "is in no subsystem: put it below one of " + strings.Join(l.Order[1:], ", ")})
		}
	}
	for _, f := range t.files() {
		for _, spec := range f.Syntax.Imports {
			to := strings.Trim(spec.Path.Value, `"`)
			if why := l.refusal(t.Module, f, to); why != "" {
				found = append(found, t.problem(spec.Pos(), "%s imports %s: %s", f.Folder, to, why))
			}
		}
	}
	return found
}

// refusal says why a file must not have an import, or returns "".
func (l Layout) refusal(module string, f *File, to string) string {
	below, own := strings.CutPrefix(to+"/", module+"/")
	top := topOf(path.Clean(below))
	speaksHTTP := slices.ContainsFunc(httpLibraries, func(library string) bool { return strings.HasPrefix(to, library) })
	user, reserved := l.OnlyFor[path.Clean(below)]
	switch {
	case to == "C":
		return "the binary is static and has no C in it"
	case f.Test:
		return ""
	case f.Folder == "." && strings.Contains(topOf(to), "."):
		return "the root imports only the standard library"
	case speaksHTTP && slices.Contains(l.WithoutHTTP, f.Folder):
		return "its rules serve all front ends, so it knows no HTTP"
	case !own:
		return ""
	case reserved && f.Folder != user:
		return "only " + user + " imports it"
	case slices.Index(l.Order, top) > slices.Index(l.Order, topOf(f.Folder)):
		return top + " comes later in the order of the folders"
	case slices.Contains(l.Apart[f.Folder], top):
		return "it is kept apart from " + top
	}
	return ""
}

func topOf(folder string) string {
	top, _, _ := strings.Cut(folder, "/")
	return top
}
