package tiers

import (
	"bytes"
	"context"
	"fmt"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"
)

// submissionMax is twice the time in which the commits of one submission are usually made.
const submissionMax = 6 * time.Hour

// Repository is the root directory of a git work tree.
type Repository string

// Base is the commit after which everything counts as changed.
type Base struct {
	Commit string // the empty tree if the history is too short
	Why    string
}

// Base returns the commit since, if that is given, and otherwise the merge base with the upstream branch. A clone of a
// branch that has been pushed has no commits of its own, so there it returns a commit older than any submission.
func (r Repository) Base(ctx context.Context, since string) (Base, error) {
	if since != "" {
		commit, err := r.git(ctx, "rev-parse", "--verify", "--end-of-options", since+"^{commit}")
		if err != nil {
			return Base{}, fmt.Errorf("SINCE=%s names no commit: %w", since, err)
		}
		return Base{commit, "given as SINCE"}, nil
	}
	head, err := r.git(ctx, "rev-parse", "HEAD")
	if err != nil {
		return Base{}, err
	}
	// The upstream of a feature branch is often a copy of that branch, so the default branch comes first.
	for _, upstream := range []string{"origin/HEAD", "@{upstream}"} {
		commit, err := r.git(ctx, "merge-base", "HEAD", upstream)
		if err == nil && commit != head { // an error means that there is no such branch
			return Base{commit, "the merge base with " + upstream}, nil
		}
	}
	return r.beforeSubmission(ctx)
}

func (r Repository) beforeSubmission(ctx context.Context) (Base, error) {
	text, err := r.git(ctx, "log", "-1", "--format=%ct")
	if err != nil {
		return Base{}, err
	}
	seconds, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return Base{}, fmt.Errorf("date of HEAD: %w", err)
	}
	before := time.Unix(seconds, 0).Add(-submissionMax).UTC().Format(time.RFC3339)
	commit, err := r.git(ctx, "rev-list", "-1", "--first-parent", "--before="+before, "HEAD")
	if err != nil {
		return Base{}, err
	}
	if commit != "" {
		return Base{commit, fmt.Sprintf("the last commit that is %.0f hours older than HEAD", submissionMax.Hours())}, nil
	}
	empty, err := r.git(ctx, "hash-object", "-t", "tree", "--stdin")
	return Base{empty, "the empty tree, because the history is too short"}, err
}

// Changes returns the sorted paths of the files that differ between a commit and the work tree, untracked ones included.
func (r Repository) Changes(ctx context.Context, commit string) ([]string, error) {
	tracked, err := r.git(ctx, "diff", "-z", "--name-only", "--no-renames", commit, "--")
	if err != nil {
		return nil, err
	}
	untracked, err := r.git(ctx, "ls-files", "-z", "--others", "--exclude-standard")
	if err != nil {
		return nil, err
	}
	files := strings.FieldsFunc(tracked+untracked, func(c rune) bool { return c == 0 })
	slices.Sort(files)
	return files, nil
}

// Diff returns the changes to the tracked files below a folder since a commit.
func (r Repository) Diff(ctx context.Context, commit, folder string) (string, error) {
	return r.git(ctx, "diff", "--unified=0", commit, "--", folder)
}

func (r Repository) git(ctx context.Context, args ...string) (string, error) {
	return r.output(ctx, "git", args...)
}

func (r Repository) output(ctx context.Context, program string, args ...string) (string, error) {
	var complaint bytes.Buffer
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = string(r)
	cmd.Stderr = &complaint
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w: %s", program, args[0], err, bytes.TrimSpace(complaint.Bytes()))
	}
	return strings.TrimSuffix(string(out), "\n"), nil
}
