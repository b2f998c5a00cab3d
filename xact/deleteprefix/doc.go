// Package deleteprefix is the job that deletes the objects under a prefix.
package deleteprefix
