package tidy

import (
	"go/ast"
	"path"
	"regexp"
	"slices"
	"strings"
)

// realMachine matches the names that reach the files, sockets or boot clock of the real machine. Those of this module
// begin with a slash.
var realMachine = regexp.MustCompile(`^(` + strings.Join([]string{
	`os\.(Open|Create|Read|Write|Stat|Lstat|Mkdir|Remove|Rename|Link|Symlink|Truncate|Ch|Lchown|DirFS|CopyFS|TempDir|Pipe|NewFile)\w*`,
	`os/exec\.\w+`,
	`path/filepath\.(EvalSymlinks|Glob|Walk|WalkDir)`,
	`net\.(Dial|Listen)(TCP|UDP|IP|Unix|Packet|Timeout)?`,
	`net\.(Lookup\w+|Resolve\w+|DefaultResolver)`,
	`crypto/tls\.(Dial\w*|Listen|LoadX509KeyPair)`,
	`(syscall|golang.org/x/sys/unix)\.(Open\w*|Stat|Statx|Statfs|Socket|ClockGettime)`,
	`github.com/cockroachdb/pebble/v2/vfs\.Default`,
	`/internal/(disk|sockets)\.OS`,
	`/cmap/consensus\.(BootClock|LeaseClock)`,
	`/mountpath\.LockFile`,
}, "|") + `)$`)

const (
	isTheMachine  = "it implements the real machine"
	overridden    = "it is a default, which a node overrides"
	operatorsFile = "it reads a file that the operator supplies"
	kernelFigure  = "it reads a figure of the kernel"
)

// machineExceptions are the files and folders of a node that may reach the real machine, with the reason.
var machineExceptions = map[string]string{
	"ais/node/machine.go":                isTheMachine,
	"internal/disk":                      isTheMachine,
	"internal/sockets":                   isTheMachine,
	"cmap/consensus/clock.go":            isTheMachine,
	"mountpath/lock.go":                  isTheMachine,
	"api/client/client.go":               "it is the client library, which a node uses only for its types",
	"internal/httpserver/listen.go":      overridden,
	"cmap/gossip/config.go":              overridden,
	"internal/transport/tls.go":          overridden,
	"internal/httpserver/certificate.go": operatorsFile,
	"xact/remote/webidentity.go":         operatorsFile,
	"internal/textfile":                  operatorsFile,
	"internal/userinput":                 operatorsFile,
	"internal/resources/memory.go":       kernelFigure,
	"ais/nodedir/owner.go":               "it changes the user of an offline command",
}

// CheckMachine: package node and all that it imports get their disks, network and clocks from a machine.Machine.
func CheckMachine(t *Tree, exceptions map[string]string) (found []Problem) {
	needed := map[string]bool{}
	for _, f := range t.sourceBelow("ais/node") {
		problems := t.waysAround(f)
		switch {
		case len(problems) == 0:
		case exceptions[f.Path] != "":
			needed[f.Path] = true
		case exceptions[f.Folder] != "":
			needed[f.Folder] = true
		default:
			found = append(found, problems...)
		}
	}
	for name := range exceptions {
		if !needed[name] {
			found = append(found, Problem{name, "no longer reaches the real machine: drop its exception"})
		}
	}
	return found
}

// sourceBelow returns the files, without tests, of a package and of all that it imports from this module.
func (t *Tree) sourceBelow(top string) (files []*File) {
	folders := []string{top}
	for i := 0; i < len(folders); i++ {
		for _, f := range t.Packages[folders[i]] {
			if f.Test {
				continue
			}
			files = append(files, f)
			for _, importPath := range f.imports() {
				rest, own := strings.CutPrefix(importPath+"/", t.Module+"/")
				if folder := path.Clean(rest); own && !slices.Contains(folders, folder) {
					folders = append(folders, folder)
				}
			}
		}
	}
	return files
}

// waysAround returns the places at which a file reaches the real machine.
func (t *Tree) waysAround(f *File) (found []Problem) {
	imports := f.imports()
	nameOf := func(e ast.Expr) string { return strings.TrimPrefix(imported(imports, e), t.Module) }
	ast.Inspect(f.Syntax, func(n ast.Node) bool {
		what := ""
		switch n := n.(type) {
		case *ast.SelectorExpr:
			if realMachine.MatchString(nameOf(n)) || n.Sel.Name == "DialContext" {
				what = n.Sel.Name
			}
		case *ast.CallExpr:
			if opensSocket(n) {
				what = calledName(n)
			}
		case *ast.CompositeLit:
			if field := networkField(nameOf(n.Type)); field != "" && !setsField(n, field) {
				what = "a value without " + field
			}
		}
		if what != "" {
			found = append(found, t.problem(n.Pos(), "%s reaches the real machine: use the node's machine.Machine", what))
		}
		return true
	})
	return found
}

// opensSocket recognizes the methods of net.Dialer and net.ListenConfig by the place of their protocol argument.
func opensSocket(call *ast.CallExpr) bool {
	place, ok := map[string]int{"Dial": 0, "Listen": 1, "ListenPacket": 1}[calledName(call)]
	if !ok || len(call.Args) != place+2 {
		return false
	}
	_, literal := call.Args[place].(*ast.BasicLit)
	return literal
}

// networkField returns the field without which a value of a type uses the real network, if there is one.
func networkField(typeName string) string {
	switch typeName {
	case "net/http.Client":
		return "Transport"
	case "net/http.Transport":
		return "DialContext"
	case "/internal/transport.Options", "/cmap/gossip.Config":
		return "Sockets"
	}
	return ""
}

func setsField(value *ast.CompositeLit, field string) bool {
	return slices.ContainsFunc(value.Elts, func(e ast.Expr) bool {
		pair, ok := e.(*ast.KeyValueExpr)
		if !ok {
			return false
		}
		key, ok := pair.Key.(*ast.Ident)
		return ok && key.Name == field
	})
}
