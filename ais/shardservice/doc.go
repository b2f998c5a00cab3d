// Package shardservice connects the coded sets of a node to its mountpaths and stores: it opens a folder of shards on each
// mountpath that serves, and lets the stores read what is packed. Package erasure does the work, and package reclaim decides
// when a set may be given up. On a node with a capacity pool it also says when coding must hurry, and makes writes wait for it.
package shardservice
