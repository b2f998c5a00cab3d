// Package rebuild is the job that restores lost and damaged shards of coded sets.
package rebuild
