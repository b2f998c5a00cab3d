package cli

// The compatibility tests add this file to package cli with go build -overlay.
// It must compile in the previous release and in the working tree. The tests adapt the import path of node.

import (
	"encoding/json"
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ais/ais/ais/node"
)

// compatFacts holds sets of facts by category.
type compatFacts map[string]map[string]bool

// init implements "ais compat-inventory". Unlike --help, it includes hidden and deprecated names.
func init() {
	if len(os.Args) != 2 || os.Args[1] != "compat-inventory" {
		return
	}
	facts := compatFacts{"commands": {}, "flags": {}, "environment": {}, "node config": {}}
	s := System()
	s.Getenv = func(name string) string {
		facts["environment"][name] = true
		return ""
	}
	root, g := newRoot(s)
	_, _ = g.connect() // sends nothing; called only to record the variables that it reads
	facts.addCommand("ais", root)
	_, _ = readNodeConfig(root, s) // called only to record the variables that it reads
	for _, setting := range node.Settings() {
		facts["node config"][setting.Name] = true
		if setting.Repeated {
			facts["node config"][setting.Name+" accepts a list"] = true
		}
	}
	if err := json.NewEncoder(os.Stdout).Encode(facts); err != nil {
		panic(err)
	}
	os.Exit(0)
}

func (facts compatFacts) addCommand(path string, c *cobra.Command) {
	facts["commands"][path] = true
	addFlag := func(f *pflag.Flag) {
		value := ""
		if f.NoOptDefVal == "" {
			value = " VALUE"
		}
		facts["flags"][path+" --"+f.Name+value] = true
		if f.Shorthand != "" {
			facts["flags"][path+" -"+f.Shorthand+value] = true
		}
	}
	c.LocalFlags().VisitAll(addFlag)
	c.InheritedFlags().VisitAll(addFlag)
	for _, sub := range c.Commands() {
		for _, name := range append([]string{sub.Name()}, sub.Aliases...) {
			facts.addCommand(path+" "+name, sub)
		}
	}
}
