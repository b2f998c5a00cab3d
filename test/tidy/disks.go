package tidy

import (
	"go/ast"
	"slices"
	"strings"
)

const (
	diskOwner = "target/internal/diskset/claims.go"
	diskRules = "target/internal/claims"
)

// CheckDisks: one file writes claims and drops slots, and the package that decides on them is pure.
func CheckDisks(t *Tree) (found []Problem) {
	for _, f := range t.files() {
		if f.Test || f.Folder == "mountpath/volume" {
			continue
		}
		for _, spec := range f.Syntax.Imports {
			path := strings.Trim(spec.Path.Value, `"`)
			pure := slices.Contains([]string{"cmp", "encoding/binary", "iter", "maps", "math", "math/bits", "slices"}, path)
			if f.Folder == diskRules && !pure && !slices.ContainsFunc([]string{"/ais", "/ais/cmap", "/ais/target/replica"}, func(end string) bool { return strings.HasSuffix(path, end) }) {
				found = append(found, t.problem(spec.Pos(), "%s has no I/O, lock or clock: it must not import %s", diskRules, path))
			}
		}
		ast.Inspect(f.Syntax, func(n ast.Node) bool {
			if _, starts := n.(*ast.GoStmt); starts && f.Folder == diskRules {
				found = append(found, t.problem(n.Pos(), "%s starts no goroutine", diskRules))
			}
			if e, ok := n.(*ast.SelectorExpr); ok && changesClaims(e, f.Folder) {
				if p := t.problem(e.Pos(), "%s: only %s may do that", e.Sel.Name, diskOwner); !strings.HasPrefix(p.String(), diskOwner+":") {
					found = append(found, p)
				}
			}
			return true
		})
	}
	return found
}

func changesClaims(e *ast.SelectorExpr, folder string) bool {
	if call, ok := e.X.(*ast.CallExpr); ok && opensLedger(calledName(call)) {
		return e.Sel.Name == "Write"
	}
	return slices.Contains([]string{"GiveUp", "SetMarks", "SetSettled"}, e.Sel.Name) || opensLedger(e.Sel.Name) && !strings.HasPrefix(diskOwner, folder+"/claims")
}

// opensLedger reports whether a name is that of volume.Store.Ledger or of its deprecated wrapper.
func opensLedger(name string) bool { return name == "Ledger" || name == "LedgerOf" }
