// Package handover carries the commit of an upload to the key's new home.
//
// A body can take hours to arrive. If its slot has moved by then, the target that received it sends the extents to the
// new replica set (target/forward.go), and then asks the new home to commit them through this package.
package handover
