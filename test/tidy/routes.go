package tidy

import (
	"go/ast"
	"go/types"
	"maps"
	"slices"
	"strings"
)

// rawRoutes are the routes that are no rpc.Method, by folder and path expression, each with its reason.
var rawRoutes = map[string]string{
	"cmap/nodenet r.Path":              "it serves the methods",
	"ais/node consensus.RouteMessages": "a stream: Raft messages and lease renewals",
	`ais/node "/"`:                     "forwarded client requests are HTTP",
	"target/peers RouteParcels":        "a stream: the replication hot path",
	"target/erasure routeWrite":        "a stream: the body of a shard",
	"target/erasure routeArrive":       "a stream: the body of a shard that a client is sending",
	"proxy/clusterstore routeOpen":     "a stream: the bytes of an object",
	"proxy/clusterstore routePut":      "a stream: the bytes of a member of a bulk upload",
	"proxy/clusterstore routeCopyFor":  "a stream: the progress of a copy",
}

// olderEncodings are the methods whose bytes were fixed before msgp became the rule. The list only shrinks.
const olderEncodings = `
/cluster/generation /cluster/join /consensus/propose /control/index /control/reach
/coded/have /coded/hurt /coded/planned /coded/read /coded/refers
/courier/fetch /courier/fetch-extent /courier/list /courier/list-raw /courier/list-uploads /courier/look /courier/packed
/courier/scan /courier/scan-slots /courier/seal /courier/states /courier/where-packed /courier/words
/node/jobs /node/map /node/mountpath /node/rebalances /node/recall /node/report /node/stores
/objects/abort /objects/abort-for /objects/delete /objects/delete-for
/primary/beat /primary/fence /primary/handover /primary/report
/target/commit /target/commit-pack /target/empty /target/fence-job /target/pack`

// CheckRoutes: a call between nodes is an rpc.Method, and uses msgp. Adding a route to a mux takes a transport.Rule,
// so the rule looks for that name.
func CheckRoutes(t *Tree, raw map[string]string, older []string) (found []Problem) {
	const rpc = "/internal/rpc."
	used := map[string]bool{}
	for _, f := range t.files() {
		if f.Test {
			continue
		}
		imports := f.imports()
		is := func(e ast.Expr, name string) bool { return imported(imports, e) == t.Module+name }
		ast.Inspect(f.Syntax, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.CallExpr:
				if len(n.Args) == 3 && strings.HasPrefix(calledName(n), "Handle") {
					key := f.Folder + " " + types.ExprString(n.Args[0])
					used[key] = true
					return raw[key] == ""
				}
			case *ast.SelectorExpr:
				if is(n, "/internal/transport.Rule") {
					found = append(found, t.problem(n.Pos(), "a raw route: declare an rpc.Method"))
				}
			case *ast.CompositeLit:
				if is(n.Type, rpc+"Route") {
					found = append(found, t.problem(n.Pos(), "a raw route: declare an rpc.Method"))
				}
				if generic, ok := n.Type.(*ast.IndexListExpr); ok && is(generic.X, rpc+"Method") {
					if path, msgp := t.method(f.Folder, n); !msgp {
						if used[path] = true; !slices.Contains(older, path) {
							found = append(found, t.problem(n.Pos(), "route %s is new, so it uses msgp: set no Codec, Request or Reply", path))
						}
					}
				}
			}
			return true
		})
	}
	for _, row := range slices.AppendSeq(slices.Clone(older), maps.Keys(raw)) {
		if !used[row] {
			found = append(found, Problem{row, "is excused as a route without need: drop the row"})
		}
	}
	return found
}

// method returns the path of an rpc.Method literal, and whether it has the default encoding.
func (t *Tree) method(folder string, literal *ast.CompositeLit) (path string, msgp bool) {
	msgp = true
	for _, e := range literal.Elts {
		field, ok := e.(*ast.KeyValueExpr)
		if !ok {
			return path, false
		}
		switch types.ExprString(field.Key) {
		case "Path":
			path = strings.Trim(types.ExprString(t.constant(folder, field.Value)), `"`)
		case "Codec", "Request", "Reply":
			msgp = false
		}
	}
	return path, msgp
}

// constant returns the value of e if it names a constant of the package, and e otherwise.
func (t *Tree) constant(folder string, e ast.Expr) ast.Expr {
	name := types.ExprString(e)
	for _, f := range t.Packages[folder] {
		if o := f.Syntax.Scope.Lookup(name); o != nil && o.Kind == ast.Con {
			spec := o.Decl.(*ast.ValueSpec)
			if i := slices.IndexFunc(spec.Names, func(id *ast.Ident) bool { return id.Name == name }); i < len(spec.Values) {
				return spec.Values[i]
			}
		}
	}
	return e
}
