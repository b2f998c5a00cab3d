package tidy

import (
	"fmt"
	"go/ast"
	"go/types"
	"strings"
)

// MethodLimit is the most methods that a type may have outside tests.
type MethodLimit struct {
	Folder  string
	Type    string
	Methods int
}

// methodLimits has the types that are too large already, and have no worthwhile cut. A limit may only fall.
func methodLimits() []MethodLimit {
	return []MethodLimit{
		{Folder: "mountpath/volume", Type: "Store", Methods: 544},
		{Folder: "target", Type: "Target", Methods: 249},
	}
}

// CheckMethods: the largest types do not grow.
func CheckMethods(t *Tree, limits []MethodLimit) (found []Problem) {
	for _, limit := range limits {
		count := countMethods(t.Packages[limit.Folder], limit.Type)
		switch {
		case count == 0:
			found = append(found, Problem{limit.Folder, fmt.Sprintf("%s has no methods here: move or remove its limit", limit.Type)})
		case count > limit.Methods:
			what := fmt.Sprintf("%s has %d methods, and may have %d: give the new concern a type of its own", limit.Type, count, limit.Methods)
			found = append(found, Problem{limit.Folder, what})
		}
	}
	return found
}

func countMethods(files []*File, typeName string) (count int) {
	for _, f := range files {
		if f.Test {
			continue
		}
		for _, declaration := range f.Syntax.Decls {
			function, ok := declaration.(*ast.FuncDecl)
			if !ok || function.Recv == nil {
				continue
			}
			receiver := types.ExprString(function.Recv.List[0].Type)
			if strings.TrimPrefix(receiver, "*") == typeName {
				count++
			}
		}
	}
	return count
}
