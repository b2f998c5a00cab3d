package tidy

import (
	"fmt"
	"path"
	"regexp"
)

// nodeDoc has the map of a node's packages, which newcomers read first.
const nodeDoc = "ais/node/doc.go"

var (
	// drawnList finds the packages in a line of the drawing. They follow a vertical line or the name of a port, and
	// end at a gap of two spaces:
	//
	//	│ target, ais/mapsync   a remark
	//	public port: internal/httpserver ─► proxy
	drawnList    = regexp.MustCompile(`(?m)^\t.*(?:│| port:) +(\S+(?: \S+)*)`)
	drawnPackage = regexp.MustCompile(`[\w/.]+`)
)

// CheckDrawing: each package in the drawing of a node exists, and is named by its folder.
func CheckDrawing(t *Tree) (found []Problem) {
	var drawn []string
	for _, f := range t.Packages[path.Dir(nodeDoc)] {
		if f.Path != nodeDoc {
			continue
		}
		for _, list := range drawnList.FindAllStringSubmatch(f.Syntax.Doc.Text(), -1) {
			drawn = append(drawn, drawnPackage.FindAllString(list[1], -1)...)
		}
	}
	if len(drawn) == 0 {
		return []Problem{{nodeDoc, "draws no package"}}
	}
	for _, folder := range drawn {
		if len(t.Packages[folder]) == 0 {
			found = append(found, Problem{nodeDoc, fmt.Sprintf("draws %s, which is not the folder of a package", folder)})
		}
	}
	return found
}
