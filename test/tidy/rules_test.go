package tidy

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/rogpeppe/go-internal/txtar"
)

// TestRulesFire shows for every rule what it finds and what it lets pass. Each case is a repository;
// want is one line per problem: where, and a word of the message.
func TestRulesFire(t *testing.T) {
	cases := []struct {
		name, repository string
		check            func(*Tree) []Problem
		want             []string
	}{
		{"machine", `-- ais/node/a.go --
package node
import ("m/low"; "m/internal/disk"; "net/http")
var a = disk.OS()
var b = http.Transport{}
var c = http.Transport{DialContext: dial}
-- low/a.go --
package low
import "os"
var a, _ = os.ReadFile("x")
var b, _ = config.Listen(ctx, "tcp", address)
var c, _ = network.Listen(ctx, config, address)
var d = dialer.DialContext
-- internal/disk/a.go --
package disk
import "os"
var a = os.Open
-- high/a.go --
package high
import "os"
var a = os.Open
`, func(t *Tree) []Problem {
			return CheckMachine(t, map[string]string{"internal/disk": "it is", "old.go": "it was"})
		}, []string{
			"low/a.go:3 ReadFile", "low/a.go:4 Listen", "low/a.go:6 DialContext", "ais/node/a.go:3 OS", "ais/node/a.go:4 DialContext", "old.go no longer"}},
		{"imports", `-- a.go --
package ais
import _ "example.org/x"
-- low/a.go --
package low
import _ "m"
import _ "m/mid"
import _ "C"
-- mid/deep/a.go --
package deep
import _ "m/low"
import _ "m/mid"
import _ "m/high/deep"
-- mid/a_test.go --
package mid_test
import _ "m/high"
-- stray/a.go --
package stray
-- high/a.go --
package high
import _ "m/low"
import _ "m/mid/deep"
`, func(t *Tree) []Problem {
			return CheckImports(t, Layout{Order: []string{".", "low", "mid", "high"}, Apart: map[string][]string{"high": {"mid"}}})
		}, []string{"a.go:2 standard library", "high/a.go:3 apart from mid", "low/a.go:3 mid comes later", "low/a.go:4 no C",
			"mid/deep/a.go:4 high comes later", "stray no subsystem"}},
		{"imports of the REST server", `-- rules/a.go --
package rules
import _ "net/http"
import _ "m/server"
-- rules/a_test.go --
package rules
import _ "net/http/httptest"
-- node/a.go --
package node
import _ "net/http"
import _ "m/server"
`, func(t *Tree) []Problem {
			return CheckImports(t, Layout{Order: []string{"server", "rules", "node"}, WithoutHTTP: []string{"rules"}, OnlyFor: map[string]string{"server": "node"}})
		}, []string{"rules/a.go:2 no HTTP", "rules/a.go:3 only node"}},
		{"methods", `-- low/a.go --
package low
func (*Grown) a() {}
func (g Grown) b() {}
func (f *Full) a() {}
func b(f *Full) {}
-- low/a_test.go --
package low
func (f *Full) b() {}
`, func(t *Tree) []Problem {
			return CheckMethods(t, []MethodLimit{{"low", "Grown", 1}, {"low", "Full", 1}, {"low", "Gone", 1}})
		}, []string{"low Grown has 2 methods", "low Gone has no methods"}},
		{"drawing", `-- ais/node/doc.go --
// Package node has a public port: prose.
//
//	flags ─► Run
//	          │ low, standing  a remark
//	          ▼
//	public port: front ─► low ─► ais/node, node
package node
-- low/a.go --
package low
`, CheckDrawing, []string{"ais/node/doc.go draws standing", "ais/node/doc.go draws front", "ais/node/doc.go draws node"}},
		{"no drawing", "-- ais/node/doc.go --\npackage node\n", CheckDrawing, []string{"ais/node/doc.go no package"}},
		{"names", "-- util/a.go --\npackage util\n-- low/helpers.go --\npackage low\n-- low/ok.go --\npackage low\n",
			CheckNames, []string{"low/helpers.go helpers", "util/a.go util"}},
		{"docs", `-- low/doc.go --
// Package low is documented.
package low
-- mid/mid.go --
// Package mid says it in the wrong file.
package mid
-- cmd/ais/main.go --
// Command ais is documented.
package main
`, CheckDocs, []string{"mid doc.go"}},
		{"bans", `-- low/a.go --
package low
import "time"
import "context"
import _ "log"
import http "net/http"
func f() { time.Sleep(1); _ = context.Background(); _ = http.DefaultClient }
func g(time interface{ Sleep(int) }) { time.Sleep(1) }
-- low/a_test.go --
package low
import "time"
import "context"
func h() { time.Sleep(1); _ = context.Background(); _ = context.TODO() }
-- cmd/ais/main.go --
package main
import "os"
func main() { os.Exit(1) }
-- mid/a.go --
package mid
import "os"
func f() { os.Exit(1) }
`, CheckBans, []string{"low/a.go:4 slog", "low/a.go:6 ctx.Done", "low/a.go:6 caller's ctx", "low/a.go:6 DefaultClient",
			"low/a_test.go:4 ctx.Done", "low/a_test.go:4 caller's ctx", "mid/a.go:3 only main exits"}},
		{"unscheduled waits", `-- low/a.go --
package low
import ("syscall"; "golang.org/x/sys/unix")
func f() { syscall.RawSyscall6(); unix.Syscall6() }
func g() { unix.Mmap() }
-- internal/rawtcp/a.go --
package rawtcp
import "syscall"
func f() { syscall.RawSyscall6() }
`, CheckBans, []string{"low/a.go:3 raw call", "low/a.go:4 page fault"}},
		{"skips", "-- low/a_test.go --\npackage low\nfunc f() { t.Skip(); b.Skipf(``); list.Skip() }\n", CheckSkips,
			[]string{"low/a_test.go:2 proves nothing", "low/a_test.go:2 proves nothing"}},
		{"causes", `-- low/a.go --
package low
func f() {
	fmt.Errorf("%s: %w", name, err)
	fmt.Errorf("%5.1f %%: %v", x, err)
	ais.Errorf(ais.Invalid, "a: %s", err.Error())
	ais.NounErrorf(ais.Invalid, ais.NounBody, "%d %w: %v", 1, err, closeErr)
}
`, CheckCauses, []string{"low/a.go:4 cause err", "low/a.go:5 cause err.Error()", "low/a.go:6 cause closeErr"}},
		{"state", `-- low/a.go --
package low
import ("errors"; "sync"; "sync/atomic"; _ "embed")
var errGone = errors.New("gone")
var names = map[string]int{"a": 1}
var counted = map[string]int{}
var zeros [64]byte
var written [64]byte
var lock sync.Mutex
var count atomic.Int64
var pool = sync.Pool{}
var later string
var pointer = &struct{}{}
var made = build()
var version = "dev"
var _ = build()
var computed = func() [4]int { return [4]int{} }()
var remote = 1
//go:embed a.go
var text string
func f() { names := map[string]int{}; names["b"] = 1; counted["b"]++ }
-- low/b.go --
package low
func g() { copy(written[:], "x"); var zeros [2]int; zeros[0] = 1; delete(counted, "a") }
-- mid/a.go --
package mid
import "m/low"
func f() { low.remote = 2 }
`, func(t *Tree) []Problem {
			return CheckState(t, map[string]string{"low.pool": "buffers", "low.version": "not needed"})
		}, []string{"low.version drop the row",
			"low/a.go:11 no value", "low/a.go:12 pointer", "low/a.go:13 call", "low/a.go:17 changed", "low/a.go:5 changed",
			"low/a.go:7 changed", "low/a.go:8 made to change", "low/a.go:9 made to change"}},
		{"starts", `-- low/a.go --
package low
func init() {}
func New() { go func() {}() }
func NewLater() { _ = func() { go f() } }
func Run() { go f() }
`, CheckStarts, []string{"low/a.go:2 init", "low/a.go:3 constructor"}},
		{"disks", `-- target/internal/diskset/claims.go --
package diskset
func f() { volume.LedgerOf(s).Write(); s.Ledger().Write(); s.GiveUp() }
-- target/internal/diskset/state.go --
package diskset
func g() { volume.LedgerOf(s).Entry(); s.Ledger().Entry() }
func h() { volume.LedgerOf(s).Write() }
func i() { s.Ledger().Write() }
-- target/a.go --
package target
func f() { s.GiveUp() }
func g() { l := volume.LedgerOf(s) }
func h() { l := s.Ledger() }
-- target/internal/claims/a.go --
package claims
import _ "slices"
import _ "time"
func f() { go f() }
`, CheckDisks, []string{"target/a.go:2 GiveUp", "target/a.go:3 LedgerOf", "target/a.go:4 Ledger",
			"target/internal/diskset/state.go:3 Write", "target/internal/diskset/state.go:4 Write",
			"target/internal/claims/a.go:3 time", "target/internal/claims/a.go:4 goroutine"}},
		{"routes", `-- low/a.go --
package low
import ("m/internal/transport"; "m/internal/rpc")
func f() { m.HandleStream(stream, transport.Rule{}, h) }
func g() { m.Handle("/raw", transport.Rule{}, h) }
var rule transport.Rule
var route = rpc.Route{Path: "/raw"}
var routes = []rpc.Route{fine.Handle(h)}
var fine = rpc.Method[Q, R]{Path: "/fine", Rule: rpc.Rule{InFlight: 1}}
var old = rpc.Method[Q, R]{Path: oldPath, Codec: rpc.JSON}
var json = rpc.Method[Q, R]{Path: "/json", Codec: rpc.JSON}
var bytes = rpc.Method[Q, []byte]{Path: "/bytes", Reply: rpc.Bytes()}
-- low/b.go --
package low
const stream, oldPath = "/stream", "/old"
`, func(t *Tree) []Problem {
			return CheckRoutes(t, map[string]string{"low stream": "a stream", "gone": "a stream"}, []string{"/old", "/fine"})
		}, []string{"low/a.go:4 raw route", "low/a.go:5 raw route", "low/a.go:6 raw route", "low/a.go:10 /json is new",
			"low/a.go:11 /bytes is new", "gone drop the row", "/fine drop the row"}},
		{"postponed", "-- low/a.go --\npackage low\n\n// TO" + "DO: later\nvar a = \"FIX" + "ME\"\n", CheckPostponed,
			[]string{"low/a.go:3 not-doing"}},
		{"references", `-- low/a.go --
package low

// see ..` + `/shared/design.md
var a = 1
-- README.md --
[a](docs/a.md) [b](docs/b.md#x) [c](https://example.org/d.md) and iss` + `ue 7
-- docs/a.md --
[up](../README.md) [list](a.md)
`, CheckReferences, []string{"README.md b.md", "README.md reader", "low/a.go:3 reader"}},
		{"anchors", "-- README.md --\n# A\n[a](#a) [b](a.md#the-b_c) [c](a.md#x-1) [d](a.md#code) [e](#gone)\n" +
			"-- a.md --\n## The `b_c`?\n## X\n## X\n```sh\n# code\n```\n", CheckAnchors, []string{"README.md #code", "README.md #gone"}},
		{"make", "-- Makefile --\nbuild: x ## builds\nV := 1\nx:\n-- README.md --\n    make build\n`make gone` make sure\n",
			CheckMake, []string{"Makefile x has no line", "README.md gone"}},
		{"dependencies", `-- go.mod --
module m
require (
	a.org/a v1.0.0
	a.org/b v1.0.0 // indirect
)
require a.org/c v1.0.0
-- low/a.go --
package low
import _ "a.org/a/deep"
import _ "a.org/b"
-- docs/dependencies.md --
| ` + "`a.org/a` | because |\n| `a.org/b` | because |\n", CheckDependencies,
			[]string{"docs/dependencies.md a.org/b", "docs/dependencies.md a.org/c", "low/a.go:3 calls indirect"}},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			files := fstest.MapFS{"go.mod": {Data: []byte("module m\n")}}
			for _, f := range txtar.Parse([]byte(c.repository)).Files {
				files[f.Name] = &fstest.MapFile{Data: f.Data}
			}
			tree, err := Load(files)
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, p := range c.check(tree) {
				got = append(got, p.String())
			}
			slices.Sort(got)
			left := slices.Clone(got)
			for _, line := range c.want {
				i := slices.IndexFunc(left, func(p string) bool { return matches(p, line) })
				if i < 0 {
					t.Fatalf("got\n  %s\nwant a problem like\n  %s", strings.Join(got, "\n  "), line)
				}
				left = slices.Delete(left, i, i+1)
			}
			if len(left) > 0 {
				t.Fatalf("got more problems than wanted:\n  %s", strings.Join(left, "\n  "))
			}
		})
	}
}

// matches reports whether a problem is at the place and has the words of a line "where words".
func matches(problem, line string) bool {
	where, words, _ := strings.Cut(line, " ")
	return strings.HasPrefix(problem, where+": ") && strings.Contains(problem, words)
}
