// Package removebucket is the job that deletes a bucket with all its versions and uploads.
//
// The runner has all targets work at once, and handles no key itself. On each call a target lists one page of the keys
// of which it is the home, authorizes them and deletes them. These are ordinary deletes, so locks, events, absent replicas
// and coded sets need no rule of their own. If a policy could deny some key, a pass that only authorizes comes first, so
// that a Deny leaves the bucket as it was. If clients have written meanwhile, the bucket is not empty and another round
// follows.
//
// A pass covers all keys only under one cluster map, so it begins again under the next, as it does with a new runner.
// Deleted keys are not listed again. The checkpoint therefore holds the round and the pass, but no position.
package removebucket
