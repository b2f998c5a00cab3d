package cli

import "github.com/spf13/cobra"

// The groups of commands in `ais --help`. Each is its heading.
const (
	groupSetup   = "Getting started"
	groupObjects = "Objects"
	groupBuckets = "Buckets, remotes and block devices"
	groupAccess  = "Users and access"
	groupCluster = "Running a cluster"
	groupJobs    = "Jobs"
	groupTesting = "Test tools"
)

// addGroup adds commands under one heading of the help. Groups are listed in the order in which they are added.
func addGroup(root *cobra.Command, heading string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: heading, Title: heading + ":"})
	for _, c := range commands {
		c.GroupID = heading
		root.AddCommand(c)
	}
}
