// Package shardservice connects the coded sets of a node to its mountpaths and stores: it opens a folder of shards on each
// mountpath that serves, and lets the stores read what is packed. Package erasure does the work, and package reclaim decides
// when a set may be given up. It also says when coding must hurry, and makes writes wait for space that is returning: loans.go has
// the rule, and mainpool.go that of a node with a capacity pool.
package shardservice
