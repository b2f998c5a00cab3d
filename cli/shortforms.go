package cli

import (
	"strings"

	"github.com/spf13/cobra"
)

// shortForm turns a new instance of a command into one at the top level, under the name that other S3 tools have for it.
func shortForm(name, path string, c *cobra.Command) *cobra.Command {
	c.Use = name + strings.TrimPrefix(c.Use, c.Name())
	c.Short = "The same as 'ais " + path + "'"
	c.Long = ""
	c.Example = ""
	return c
}
