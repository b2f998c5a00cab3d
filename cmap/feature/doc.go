// Package feature lists the command levels that features wait for.
//
// Every node announces the highest level that it supports. The cluster has a level of its own, which only rises and is
// never higher than that of a node in service. Most features compare their entry with the cluster's level. A call
// between two nodes that stores nothing new can compare it with the level of the other node instead.
//
// After an upgrade the cluster's level rises by itself only up to Automatic. Higher levels wait until the upgrade is
// finalized, so that nodes can return to the previous release. Whatever that release cannot read, in the control state
// or on a disk, must therefore wait for the cluster's level. An addition that it ignores needs no entry here.
//
// A feature up to the level Automatic needs no entry either, because a node serves nothing below that level. The old levels
// that the replay of a log depends on are in package control.
package feature
