package tidy

import (
	"bytes"
	"cmp"
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The ais command must keep compiling as a client for macOS and Windows. A type check finds what the compiler would,
// without compiling the standard library for each system.
func TestCommandIsPortable(t *testing.T) {
	sources := &sourceCache{positions: token.NewFileSet(), files: map[string]*ast.File{}}
	for _, platform := range []string{"darwin/arm64", "darwin/amd64", "windows/amd64"} {
		system, arch, _ := strings.Cut(platform, "/")
		list := exec.CommandContext(t.Context(), "go", "list", "-deps", "-json=ImportPath,ImportMap,Dir,GoFiles,Module", "../../cmd/ais")
		list.Env, list.Stderr = append(os.Environ(), "GOOS="+system, "GOARCH="+arch, "CGO_ENABLED=0"), t.Output()
		out, err := list.Output()
		if err != nil {
			t.Fatalf("%s: go list: %v", platform, err)
		}
		checked := map[string]*types.Package{"unsafe": types.Unsafe}
		last := ""
		for d := json.NewDecoder(bytes.NewReader(out)); d.More(); { // dependencies come first
			p := &listedPackage{checked: checked}
			if err := d.Decode(p); err != nil {
				t.Fatal(err)
			}
			if last = p.ImportPath; last == "unsafe" {
				continue
			}
			config := types.Config{Importer: p, IgnoreFuncBodies: !p.Module.Main, Sizes: types.SizesFor("gc", arch)}
			if checked[last], err = config.Check(last, sources.positions, sources.parse(t, p), nil); err != nil {
				t.Fatalf("%s: %v\nCode that imports the server needs the build tag linux: see cli/clientonly.go.", platform, err)
			}
		}
		if !strings.HasSuffix(last, "/cmd/ais") {
			t.Errorf("%s: the check ended at package %q", platform, last)
		}
	}
}

// listedPackage is a record of `go list`, and the importer for that package.
type listedPackage struct {
	ImportPath, Dir string
	ImportMap       map[string]string
	GoFiles         []string
	Module          struct{ Main bool }

	checked map[string]*types.Package
}

func (p *listedPackage) Import(path string) (*types.Package, error) {
	return p.checked[cmp.Or(p.ImportMap[path], path)], nil
}

// sourceCache parses each file once for all platforms.
type sourceCache struct {
	positions *token.FileSet
	files     map[string]*ast.File
}

func (c *sourceCache) parse(t *testing.T, p *listedPackage) (files []*ast.File) {
	for _, name := range p.GoFiles {
		path := filepath.Join(p.Dir, name)
		if c.files[path] == nil {
			file, err := parser.ParseFile(c.positions, path, nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			c.files[path] = file
		}
		files = append(files, c.files[path])
	}
	return files
}
