package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/ais/ais/cli/internal/minio/minioargs"
)

// Surroundings is what a command sees of the process it runs in: its streams and its environment.
type Surroundings struct {
	Stdin  io.Reader
	Stdout io.Writer
	Stderr io.Writer
	Getenv func(string) string
	// Environ lists the variables as NAME=VALUE. Only 'ais server' needs it; nil lists none.
	Environ func() []string
}

// System is the surroundings of this process.
func System() Surroundings {
	return Surroundings{Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr, Getenv: os.Getenv, Environ: os.Environ}
}

// Exit codes, for scripts.
const (
	exitOK     = 0
	exitFailed = 1 // the command was understood and did not succeed
	exitUsage  = 2 // the command line is wrong
)

// usageError marks a mistake in the command line itself.
type usageError struct{ err error }

func (e usageError) Error() string { return e.err.Error() }
func (e usageError) Unwrap() error { return e.err }

func usagef(format string, args ...any) error {
	return usageError{fmt.Errorf(format, args...)}
}

// Run executes one command line and returns the exit code of the process. Canceling ctx is the
// user's Ctrl-C: servers drain, transfers stop.
func Run(ctx context.Context, s Surroundings, args []string) int {
	root, g := newRoot(s)
	root.SetArgs(minioargs.Normalize(args))
	root.SetIn(s.Stdin)
	root.SetOut(s.Stdout)
	root.SetErr(s.Stderr)
	err := root.ExecuteContext(ctx)
	if err == nil {
		return exitOK
	}
	fmt.Fprintf(s.Stderr, "ais: %s\n", escapeMessage(g.hosts.annotate(explain(err, g))))
	if _, ok := errors.AsType[usageError](err); ok {
		return exitUsage
	}
	return exitFailed
}

func newRoot(s Surroundings) (*cobra.Command, *globals) {
	root := &cobra.Command{
		Use:           "ais",
		Version:       thisBuild().Version,
		Short:         "S3-compatible object storage: the server, client and tools in one program",
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          cobra.NoArgs,
		RunE:          func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	root.SetFlagErrorFunc(flagError)
	g := newGlobals(s, root.PersistentFlags())
	addGroup(root, groupSetup, newServer(s), newDev(s), newProfile(s, g), newLogin(s, g), newWhoAmI(s, g), newVersion(s, g))
	addGroup(root, groupObjects,
		newList(s, g), newPut(s, g), newGet(s, g), newCopy(s, g), newMove(s, g), newRemove(s, g),
		newStat(s, g), newCat(s, g), newFind(s, g), newPresign(s, g), newSync(s, g))
	addGroup(root, groupBuckets,
		newBucket(s, g), shortForm("mb", "bucket create", newBucketCreate(s, g)), shortForm("rb", "bucket rm", newBucketRemove(s, g)),
		newDiskUsage(s, g), newChanges(s, g), newArchive(s, g), newRemotes(s, g), newImport(s, g), newBlock(s, g))
	addGroup(root, groupAccess, newUser(s, g), newKey(s, g), newPolicy(s, g), newIdentity(s, g))
	addGroup(root, groupCluster,
		newNode(s), newShow(s, g), newTop(s, g), newConfig(s, g), newApply(s, g), newExportManifest(s, g),
		newCluster(s, g), newStorage(s, g), newVolume(s, g), newExtract(s, g), newAudit(s, g),
		shortForm("status", "show cluster", newShowCluster(s, g)))
	addGroup(root, groupJobs, newStart(s, g), newStop(s, g), newWait(s, g), newAdvanced(s, g))
	addGroup(root, groupTesting, newBench(s, g), newSim(s), newThrash(s, g))
	root.SetHelpCommandGroupID(groupSetup)
	root.SetCompletionCommandGroupID(groupSetup)
	root.AddCommand(newManual())
	completeProfileFlag(root, g)
	// cobra's own completion command, which writes to where root does.
	root.InitDefaultCompletionCmd()
	markUsage(root)
	acceptTypedValues(root)
	return root, g
}
